import type { CliDependencies, CommandArguments, CommandContext } from './command.js';
import { CLI_COMMANDS } from './commands/index.js';
import { addNameSuggestionToError } from './did-you-mean.js';
import { commandFailureJson, commandFailureText, toCommandFailure } from './failure.js';
import type { ProcessIo } from './io.js';
import { resolveLogicalIds } from './named-members.js';
import {
  checkOutputFormat,
  isMachineReadableFormat,
  type OutputFormat,
  outputFormatOf,
  printResult,
} from './options/output-format.js';
import { readCommandLine } from './program.js';
import { colorizerFor } from './render/paint.js';
import { wrapIoWithTerminalEscaping } from './render/terminal-text.js';
import { controlPlaneClientOverRpc } from './target/rpc-target.js';
import { combineControlPlaneClients } from './target/several-targets.js';
import { chooseTargets, type TargetChoice, targetLabelsOf } from './target/target.js';

/** The width of the output, unless a terminal reports another. */
const WIDTH = 80;

/** Runs one command line: everything that it prints goes to `io`, and the exit code is returned. */
export async function runCli(
  argv: readonly string[],
  given: ProcessIo,
  world: CliDependencies,
): Promise<number> {
  const io = wrapIoWithTerminalEscaping(given);
  return runCommandLine(argv, io, world, given);
}

/** Parses and runs a command line. `exact` writes bytes unescaped, and is only for documents that go into a file or another program. */
async function runCommandLine(
  argv: readonly string[],
  io: ProcessIo,
  world: CliDependencies,
  exact: ProcessIo,
): Promise<number> {
  const format = outputFormatOf(argv);
  const json = isMachineReadableFormat(format);
  const width = (io.stdout.isTTY && io.stdout.columns) || WIDTH;
  try {
    const reading = readCommandLine(argv, CLI_COMMANDS, { version: world.version, width });
    if (reading.kind === 'show') {
      await printResult(io.stdout, format, { text: reading.text, json: { text: reading.text } });
      return 0;
    }
    const { command, given } = reading;
    checkOutputFormat(given.text('output'));
    const context = contextOf(io, world, format, width, command.readsAccount ? besides(given) : given);
    const result = await resolveLogicalIds(command, context, given)
      .then((resolved) => command.run(context, resolved))
      .catch(async (error: unknown) => {
        throw given.words.length === 0 ? error : await addNameSuggestionToError(error, context.target, given);
      });
    await printResult((result.isDocument && !io.stdout.isTTY ? exact : io).stdout, format, result);
    return result.exitCode ?? 0;
  } catch (error) {
    const failure = toCommandFailure(error);
    if (json && format !== 'name') {
      io.stdout.write(`${JSON.stringify(commandFailureJson(failure), undefined, 2)}\n`);
    } else {
      io.stderr.write(`${colorizerFor(io.stderr, io.env)('bad', commandFailureText(failure))}\n`);
    }
    return failure.exitCode;
  }
}

function contextOf(
  io: ProcessIo,
  world: CliDependencies,
  format: OutputFormat,
  width: number,
  given: CommandArguments,
): CommandContext {
  const json = isMachineReadableFormat(format);
  const choices = lazily(() => choicesOf(given, io));
  const members = lazily(() => {
    const labels = targetLabelsOf(choices());
    return Promise.all(
      choices().map(async (choice, index) => ({
        label: labels[index] ?? '',
        target: controlPlaneClientOverRpc(await world.connect(choice), { ...world, signal: io.signal }),
      })),
    );
  });
  const connected = lazily(async () => {
    const all = await members();
    const [only] = all;
    return only !== undefined && all.length === 1 ? only.target : combineControlPlaneClients(all);
  });
  const quiet = given.flag('quiet');
  const announced = lazily(async () => {
    const opened = await connected();
    if (!quiet) io.stderr.write(`${colorizerFor(io.stderr, io.env)('faint', `target: ${opened.name}`)}\n`);
    return opened;
  });
  // A command that only reads names its target only to a person, because a script may treat any error output as a failure.
  const target = io.stderr.isTTY && !json ? announced : connected;
  return {
    io,
    world,
    json,
    wide: format === 'wide',
    quiet,
    width,
    piped: !io.stdout.isTTY,
    paint: json ? (_, text) => text : colorizerFor(io.stdout, io.env),
    get choice() {
      const [first] = choices();
      if (first === undefined) throw new Error('no target was chosen');
      return first;
    },
    get choices() {
      return choices();
    },
    get stacks() {
      return targetLabelsOf(choices());
    },
    members: () => target().then(members),
    target,
    targetToChange: announced,
    emit: (result) => {
      io.stdout.write(`${json ? JSON.stringify(result.json) : result.text}\n`);
    },
  };
}

/**
 * Returns the arguments without `--profile` and `--region`, for a command in which these select an AWS account to read and not the
 * control plane.
 */
const besides = (given: CommandArguments): CommandArguments => ({
  ...given,
  text: (name) => (name === 'profile' || name === 'region' ? undefined : given.text(name)),
});

const choicesOf = (given: CommandArguments, io: ProcessIo): readonly TargetChoice[] => {
  const named: Record<string, string> = {};
  for (const name of ['url', 'stack', 'profile', 'region']) {
    const value = given.text(name);
    if (value !== undefined) named[name] = value;
  }
  return chooseTargets(named, io.env);
};

function lazily<T>(make: () => T): () => T {
  let made: { readonly value: T } | undefined;
  return () => {
    made ??= { value: make() };
    return made.value;
  };
}

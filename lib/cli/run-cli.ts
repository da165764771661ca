import type { CliWorld, Context, Given } from './command.js';
import { COMMANDS } from './commands/index.js';
import { withMeantName } from './did-you-mean.js';
import { asFailure, failureDocument, failureText } from './failure.js';
import type { Io } from './io.js';
import {
  checkFormat,
  type Format,
  formatOf,
  isDocumentFormat,
  printResult,
} from './options/output-format.js';
import { readCommandLine } from './program.js';
import { paintFor } from './render/paint.js';
import { textOnly } from './render/terminal-text.js';
import { rpcTarget } from './target/rpc-target.js';
import { severalTargets } from './target/several-targets.js';
import { chooseTargets, labelsOf, type Target, type TargetChoice } from './target/target.js';

/** Tables fit into this, unless a terminal is known to be of another width. */
const WIDTH = 80;

/** Runs one command line: everything that it prints goes to `io`, and the exit code is returned. */
export async function runCli(argv: readonly string[], given: Io, world: CliWorld): Promise<number> {
  const io = textOnly(given);
  return runCommandLine(argv, io, world, given);
}

/** `exact` writes bytes as they are: only for documents that go into a file or another program. */
async function runCommandLine(argv: readonly string[], io: Io, world: CliWorld, exact: Io): Promise<number> {
  const format = formatOf(argv);
  const json = isDocumentFormat(format);
  const width = (io.stdout.isTTY && io.stdout.columns) || WIDTH;
  try {
    const reading = readCommandLine(argv, COMMANDS, { version: world.version, width });
    if (reading.kind === 'show') {
      await printResult(io.stdout, format, { text: reading.text, json: { text: reading.text } });
      return 0;
    }
    const { command, given } = reading;
    checkFormat(given.text('output'));
    const context = contextOf(io, world, format, width, command.readsAccount ? besides(given) : given);
    const result = await command.run(context, given).catch(async (error: unknown) => {
      throw given.words.length === 0 ? error : await withMeantName(error, context.target, given);
    });
    await printResult((result.isDocument && !io.stdout.isTTY ? exact : io).stdout, format, result);
    return result.exitCode ?? 0;
  } catch (error) {
    const failure = asFailure(error);
    if (json && format !== 'name') {
      io.stdout.write(`${JSON.stringify(failureDocument(failure), undefined, 2)}\n`);
    } else {
      io.stderr.write(`${paintFor(io.stderr, io.env)('bad', failureText(failure))}\n`);
    }
    return failure.exitCode;
  }
}

function contextOf(io: Io, world: CliWorld, format: Format, width: number, given: Given): Context {
  const json = isDocumentFormat(format);
  const choices = lazily(() => choicesOf(given, io));
  const members = lazily(() => {
    const labels = labelsOf(choices());
    return Promise.all(
      choices().map(async (choice, index) => ({
        label: labels[index] ?? '',
        target: rpcTarget(await world.connect(choice), { ...world, signal: io.signal }),
      })),
    );
  });
  const target = lazily(async () => {
    const all = await members();
    const [only] = all;
    return only !== undefined && all.length === 1 ? only.target : severalTargets(all);
  });
  const quiet = given.flag('quiet');
  return {
    io,
    world,
    json,
    wide: format === 'wide',
    quiet,
    width,
    piped: !io.stdout.isTTY,
    paint: json ? (_, text) => text : paintFor(io.stdout, io.env),
    get choice() {
      const [first] = choices();
      if (first === undefined) throw new Error('no target was chosen');
      return first;
    },
    get choices() {
      return choices();
    },
    get stacks() {
      return labelsOf(choices());
    },
    members,
    target,
    targetToChange: async (): Promise<Target> => {
      const opened = await target();
      if (!quiet) io.stderr.write(`${paintFor(io.stderr, io.env)('faint', `target: ${opened.name}`)}\n`);
      return opened;
    },
    emit: (result) => {
      io.stdout.write(`${json ? JSON.stringify(result.json) : result.text}\n`);
    },
  };
}

/** Hides `--profile` and `--region`, which select the account that a command reads and not its target. */
const besides = (given: Given): Given => ({
  ...given,
  text: (name) => (name === 'profile' || name === 'region' ? undefined : given.text(name)),
});

const choicesOf = (given: Given, io: Io): readonly TargetChoice[] => {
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

import { type Argument, Command as Commander, CommanderError, type Help, Option } from 'commander';
import { type Command, type CommandArguments, type CommandOrFamily, isCommandFamily } from './command.js';
import type { ExitCode } from './exit-code.js';
import { usageError } from './failure.js';
import { EXIT_CODES, GLOBAL_FLAGS } from './options/global-options.js';
import { wrapText } from './render/wrap.js';
import { failureFromCommanderError } from './usage-failure.js';

/** A command line, read but not yet run. */
export type ParsedCommandLine =
  | { readonly kind: 'run'; readonly command: Command; readonly given: CommandArguments }
  /** Help or the version was asked for. */
  | { readonly kind: 'show'; readonly text: string };

/**
 * Parses a command line.
 * @throws {CommandFailure} that says what is wrong with it.
 */
export function readCommandLine(
  argv: readonly string[],
  entries: readonly CommandOrFamily[],
  { version, width }: { readonly version: string; readonly width: number },
): ParsedCommandLine {
  let picked: ParsedCommandLine | undefined;
  let shown = '';
  let complained = '';
  const program = buildProgram(entries, version, (command, given) => {
    const afterDashes = argv.includes('--') ? argv.slice(argv.indexOf('--') + 1) : undefined;
    picked = { kind: 'run', command, given: { ...given, afterDashes } };
  });
  eachOf(program, (command) => {
    command.configureOutput({
      writeOut: (text) => {
        shown += text;
      },
      writeErr: (text) => {
        complained += text;
      },
      // Commander prints no error itself, because the CLI reports the `CommandFailure` that is thrown.
      outputError: () => undefined,
      getOutHelpWidth: () => width,
      getErrHelpWidth: () => width,
      getOutHasColors: () => false,
      getErrHasColors: () => false,
    });
    command.exitOverride((error) => {
      throw error.exitCode === 0
        ? error
        : failureFromCommanderError(error, command, entries, complained.trimEnd());
    });
  });
  try {
    program.parse(argv[0] === 'version' ? argv.with(0, '--version') : [...argv], { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return { kind: 'show', text: shown.trimEnd() };
  }
  return picked ?? { kind: 'show', text: program.helpInformation().trimEnd() };
}

/** Builds commander's tree of commands, for parsing, help, completion and the tests that walk it. */
export function buildProgram(
  entries: readonly CommandOrFamily[],
  version: string,
  pick: (command: Command, given: CommandArguments) => void,
): Commander {
  const program = new Commander('holdfast');
  program
    .description('keeps groups of EC2 instances in the state that you declared')
    .version(version, '--version', 'print the version')
    .helpOption('-h, --help', 'print help')
    .configureHelp({ showGlobalOptions: true, minWidthToWrap: 20, subcommandTerm: commandTerm, formatItem })
    .helpCommand('help [command]', 'print help of a command');
  for (const { flags, help } of GLOBAL_FLAGS) {
    const option = new Option(flags, help);
    program.addOption(option.required ? option.argParser(optionParser(option, {})) : option);
  }
  exampleText(program, ['holdfast up', 'holdfast group commit web.json', 'holdfast group describe web']);
  exitText(program, EXIT_CODES);
  for (const entry of entries) {
    if (isCommandFamily(entry)) {
      const family = program.command(entry.name).description(entry.summary);
      exampleText(family, entry.examples);
      for (const command of entry.commands) addCommand(family, command, pick);
      // The subcommands have already inherited the help settings above. The help of their parent, such as `holdfast group`, only
      // lists them, without the global options.
      family.configureHelp({ ...family.configureHelp(), showGlobalOptions: false });
      if (entry.commands.some(({ heading }) => heading !== undefined))
        family.commandsGroup('Help:').helpCommand('help [command]', 'print help of a command');
    } else {
      addCommand(program, entry, pick);
    }
  }
  return program;
}

/**
 * Returns the parser of an option's value. An empty value, as from a variable that is not set, would select the default, such as the
 * production server. Only a `<text>` selects nothing, and may be empty.
 */
const optionParser =
  ({ flags, long }: Option, { several }: { readonly several?: boolean | undefined }) =>
  (value: string, before: unknown): unknown => {
    if (value.trim() === '' && !flags.endsWith('<text>'))
      throw usageError(`${long} is empty; give it a value, or leave the option out`);
    return several ? [before ?? [], value].flat() : value;
  };

function addCommand(
  parent: Commander,
  command: Command,
  pick: (command: Command, given: CommandArguments) => void,
): void {
  const aliases = command.aliases ?? [];
  const also = aliases.length === 0 ? '' : ` (also ${aliases.join(', ')})`;
  const added = parent
    .command(command.name)
    .description(command.summary + also)
    .aliases([...aliases]);
  if (command.heading !== undefined) added.helpGroup(`${command.heading}:`);
  for (const { name, help, optional, several } of command.words ?? []) {
    const shape = several ? `${name}...` : name;
    added.argument(optional ? `[${shape}]` : `<${shape}>`, help);
  }
  for (const { flags, help, required, several, fallback } of command.flags ?? []) {
    const option = new Option(flags, help);
    if (required) option.makeOptionMandatory();
    if (fallback !== undefined) option.default(fallback);
    if (option.required) option.argParser(optionParser(option, { several }));
    added.addOption(option);
  }
  exampleText(added, command.examples);
  exitText(added, command.exits ?? {});
  added.action(() => pick(command, givenBy(added)));
}

/**
 * The least number of columns that a help description needs beside its option or command. With fewer, the description goes on the
 * next line.
 */
const ROOM = 30;

/** Formats one option or command with its description for a list in the help, in commander's layout if the terminal is wide enough. */
function formatItem(this: Help, term: string, termWidth: number, words: string): string {
  const width = this.helpWidth ?? 80;
  const left = width - termWidth - 4;
  if (left >= ROOM || words === '') {
    const lines = words === '' ? [''] : wrapText(words, left);
    return lines
      .map((line, index) => `  ${(index === 0 ? term : '').padEnd(termWidth)}  ${line}`.trimEnd())
      .join('\n');
  }
  return [`  ${term}`, ...wrapText(words, Math.max(1, width - 6)).map((line) => `      ${line}`)].join('\n');
}

/** Formats a command for a list in the help. It omits the options, so that the descriptions fit beside the commands. */
const commandTerm = (command: Commander): string =>
  [command.name(), ...command.registeredArguments.map(wordText)].join(' ');

const wordText = (argument: Argument): string => {
  const name = argument.variadic ? `${argument.name()}...` : argument.name();
  return argument.required ? `<${name}>` : `[${name}]`;
};

/** Adds the exit codes at the end of the help, after the examples. */
const exitText = (command: Commander, exits: Partial<Record<ExitCode, string>>): void => {
  const codes = Object.entries(exits).map(
    ([code, means]) => `  ${code.padEnd(4)}${means.replaceAll('`', '')}`,
  );
  if (codes.length > 0) command.addHelpText('after', ['', 'Exit codes:', ...codes].join('\n'));
};

const exampleText = (command: Commander, examples: readonly string[]): void => {
  const title = examples.length === 1 ? 'Example:' : 'Examples:';
  command.addHelpText('after', ['', title, ...examples.map((example) => `  $ ${example}`)].join('\n'));
};

function givenBy(command: Commander): CommandArguments {
  const options = command.optsWithGlobals<Record<string, unknown>>();
  return {
    calledAs: command.parent?.args[0],
    words: [...command.args],
    word: (index) => command.args[index] ?? '',
    flag: (name) => options[name] === true,
    text: (name) => {
      const value = options[name];
      return typeof value === 'string' ? value : undefined;
    },
    texts: (name) => {
      const value = options[name];
      return Array.isArray(value) ? value.map(String) : [];
    },
  };
}

function eachOf(command: Commander, visit: (command: Commander) => void): void {
  visit(command);
  for (const child of command.commands) eachOf(child, visit);
}

import { type Command, type CommandFlag, type CommandOrFamily, isCommandFamily } from './command.js';
import { EXIT_CODES, GLOBAL_FLAGS } from './options/global-options.js';

const HEAD = `# Command line

\`--help\` after a command explains its arguments, options and exit codes, with examples.

Commands go to the local cloud unless \`--stack\` or \`HOLDFAST_STACK\` names a stack on AWS. A command that changes something prints its target first.

## Output

Results go to standard output. Progress, prompts, the target and errors go to standard error.

- With \`--json\`, a failure is JSON too: \`{"error": {"code", "message", "issues"?: [{"path", "message", "file"?, "line"?, "column"?}]}}\`.
  \`group events --follow\` prints one document per line.
- In a pipe, progress is plain text, each table row is one line, and there are no colours. \`FORCE_COLOR\` turns colours on; \`NO_COLOR\` or \`FORCE_COLOR=0\` turns them off.
- Without a terminal, a command that needs confirmation fails, and names the option that confirms it.`;

/** An exit code or an option, with its help. */
type Term = readonly [name: string, help: string];

const code = (text: string): string => `\`${text}\``;
const sentence = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
const item = ([name, help]: Term): string => `- ${code(name)}: ${help}`;
const list = (terms: Iterable<Term>): string => [...terms].map(item).join('\n');

const flagTerm = ({ flags, help, required, fallback }: CommandFlag): Term => [
  flags,
  `${help}${required ? ' (required)' : ''}${fallback === undefined ? '' : ` (default: ${fallback})`}`,
];

const usageOf = ({ name, words = [] }: Command): string =>
  [
    name,
    ...words.map((word) => {
      const shape = word.several ? `${word.name}...` : word.name;
      return word.optional ? `[${shape}]` : shape;
    }),
  ].join(' ');

const commandRow = (command: Command, prefix: string): string => {
  const { aliases = [], flags = [], summary } = command;
  const options = flags.map((flag) => flag.flags.split(' ').find((word) => word.startsWith('--'))).join(' ');
  const others = aliases.map((alias) => code(`${prefix}${alias}`)).join(' and ');
  const cells = [
    code(`${prefix}${usageOf(command)}`),
    `${sentence(summary)}${others && ` Also ${others}.`}`,
    options && code(options),
  ];
  return `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
};

const commandTable = (commands: readonly Command[], prefix: string): string =>
  ['| Command | Does | Options |', '|---|---|---|', ...commands.map((it) => commandRow(it, prefix))].join(
    '\n',
  );

/** Generates docs/reference/cli.md, which lists every command with its arguments and options. */
export const cliReferencePage = (entries: readonly CommandOrFamily[]): string =>
  `${[
    HEAD,
    '## Exit codes',
    list(Object.entries(EXIT_CODES)),
    '## Options of every command',
    list(GLOBAL_FLAGS.map(flagTerm)),
    '## holdfast',
    commandTable(
      entries.flatMap((entry) => (isCommandFamily(entry) ? [] : [entry])),
      '',
    ),
    ...entries
      .filter(isCommandFamily)
      .flatMap(({ name, commands }) => [`## holdfast ${name}`, commandTable(commands, `${name} `)]),
  ].join('\n\n')}\n`;

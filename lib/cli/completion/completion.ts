import {
  type Command,
  type CommandFlag,
  type CommandOrFamily,
  isCommandFamily,
  type PositionalArgument,
} from '../command.js';
import { GLOBAL_FLAGS } from '../options/global-options.js';
import { bashCompletionScript } from './completion-bash.js';
import { fishCompletionScript } from './completion-fish.js';
import type {
  ArgumentCandidates,
  CommandCompletions,
  CompletionCandidate,
  CompletionModel,
} from './completion-model.js';
import { zshCompletionScript } from './completion-zsh.js';

export const COMPLETION_SHELLS = ['bash', 'zsh', 'fish'] as const;
export type CompletionShell = (typeof COMPLETION_SHELLS)[number];

export const isCompletionShell = (word: string): word is CompletionShell =>
  COMPLETION_SHELLS.some((shell) => shell === word);

const SCRIPTS = { bash: bashCompletionScript, zsh: zshCompletionScript, fish: fishCompletionScript } as const;

/** A script for the shell to load: it completes commands, options and arguments from the tree. */
export const completionScript = (shell: CompletionShell, entries: readonly CommandOrFamily[]): string =>
  SCRIPTS[shell](knownOf(entries));

const HELP: CompletionCandidate = { word: '--help', help: 'print help' };
const VERSION: CompletionCandidate = { word: '--version', help: 'print the version' };

const namesOf = ({ name, aliases }: Command): readonly string[] => [name, ...(aliases ?? [])];

const longOf = ({ flags }: CommandFlag): string => /--[a-z-]+/.exec(flags)?.[0] ?? '';

const candidateOf = (flag: CommandFlag): CompletionCandidate => ({ word: longOf(flag), help: flag.help });

const GLOBAL: readonly CompletionCandidate[] = [...GLOBAL_FLAGS.map(candidateOf), HELP];

const slotOf = ({ name, choices, help }: PositionalArgument): ArgumentCandidates => {
  if (choices !== undefined) return choices;
  if (/^FILE/.test(name)) return 'file';
  if (name === 'INSTANCE') return 'instance';
  return name === 'ID' && help.includes('group') ? 'group' : 'unknown';
};

const placeOf = (paths: readonly string[], command: Command): CommandCompletions => ({
  paths,
  words: [],
  flags: [...(command.flags ?? []).map(candidateOf), ...GLOBAL],
  slots: (command.words ?? []).map(slotOf),
  several: command.words?.at(-1)?.several === true,
});

function knownOf(entries: readonly CommandOrFamily[]): CompletionModel {
  const commands = entries.flatMap((entry) => (isCommandFamily(entry) ? entry.commands : [entry]));
  const flags = [...GLOBAL_FLAGS, ...commands.flatMap((command) => command.flags ?? [])];
  const valued = flags.filter((flag) => flag.flags.includes('<'));
  const files = valued.filter((flag) => /<(?:file|path)>/.test(flag.flags));
  const spelt = (given: readonly CommandFlag[]) => [
    ...new Set(given.flatMap(({ flags: text }) => text.split(/[, ]/).filter((word) => word.startsWith('-')))),
  ];
  return { places: placesOf(entries), valued: spelt(valued), files: spelt(files) };
}

function placesOf(entries: readonly CommandOrFamily[]): readonly CommandCompletions[] {
  const inside = { flags: GLOBAL, slots: [], several: false };
  const first = entries.map(({ name, summary }) => ({ word: name, help: summary }));
  return [
    { ...inside, paths: [''], words: first, flags: [...GLOBAL, VERSION] },
    ...entries.flatMap((entry): readonly CommandCompletions[] => {
      if (!isCommandFamily(entry)) return [placeOf([entry.name], entry)];
      const words = entry.commands.flatMap((command) =>
        namesOf(command).map((word) => ({ word, help: command.summary })),
      );
      return [
        { ...inside, paths: [entry.name], words },
        ...entry.commands.map((command) =>
          placeOf(
            namesOf(command).map((name) => `${entry.name} ${name}`),
            command,
          ),
        ),
      ];
    }),
  ];
}

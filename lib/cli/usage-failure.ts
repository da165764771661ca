import type { Command as Commander, CommanderError } from 'commander';
import { nearestSpelling } from '../core/text/nearest.js';
import { type CommandOrFamily, isCommandFamily } from './command.js';
import { CommandFailure, usageError } from './failure.js';

/** Rewords commander's error to name the mistake and its fix. */
export function failureFromCommanderError(
  error: CommanderError,
  command: Commander,
  entries: readonly CommandOrFamily[],
  help: string,
): CommandFailure {
  const path = pathOf(command);
  const see = `see ${path} --help`;
  if (error.code === 'commander.help') {
    return new CommandFailure('Usage', `say what to do; ${see}`, { exitCode: 2, text: help });
  }
  const message = error.message
    .replace(/^error: /, '')
    .replace(/\s?\(Did you mean (.{1,500})\?\)$/s, '; did you mean $1?');
  const unknown = error.code === 'commander.unknownCommand' ? /'([^'\n]*)'/.exec(message)?.[1] : undefined;
  if (unknown === undefined)
    return usageError(`${lowerFirst(message)}; ${see}`.replace(/\.;/, ';').replace('?;', '?'));
  const meant = didYouMean(unknown, command, entries);
  const hint = meant === undefined ? see : `did you mean "${meant}"?`;
  return usageError(`no command "${`${path} ${unknown}`.replace(/^holdfast /, '')}"; ${hint}`);
}

/** Verbs of kubectl, docker and terraform, and the commands that do the same here. */
const OTHER_VERBS: ReadonlyMap<string, string> = new Map([
  ['get', 'describe'],
  ['show', 'describe'],
  ['list', 'ls'],
  ['logs', 'events'],
  ['log', 'events'],
  ['create', 'commit'],
  ['plan', 'diff'],
  ['delete', 'destroy'],
  ['remove', 'destroy'],
  ['rm', 'destroy'],
  ['pause', 'stop-update'],
  ['undo', 'rollback'],
]);

/** The command that was meant: misspelt, named as in another tool, or given in the wrong family or without one. */
function didYouMean(
  word: string,
  parent: Commander,
  entries: readonly CommandOrFamily[],
): string | undefined {
  const path = pathOf(parent);
  const here = parent.commands.flatMap((child) => [child.name(), ...child.aliases()]);
  // This suggests `holdfast freeze` for `holdfast group freeze`.
  if (entries.some((entry) => !isCommandFamily(entry) && entry.name === word)) return `holdfast ${word}`;
  const verb = OTHER_VERBS.get(word) ?? word;
  if (here.includes(verb)) return `${path} ${verb}`;
  for (const family of entries.filter(isCommandFamily)) {
    const exact = family.commands.find(({ name, aliases }) => name === verb || aliases?.includes(verb));
    // `destroy` is suggested only if the user typed no other subcommand before it, because a wrong guess could destroy a group.
    if (exact && (path === 'holdfast' || exact.name !== 'destroy'))
      return `holdfast ${family.name} ${exact.name}`;
  }
  const near = nearestSpelling(word, here);
  if (near !== undefined) return `${path} ${near}`;
  if (path !== 'holdfast') return undefined;
  const all = entries
    .filter(isCommandFamily)
    .flatMap((family) =>
      family.commands.map(({ name }) => ({ name, full: `holdfast ${family.name} ${name}` })),
    );
  const elsewhere = nearestSpelling(
    word,
    all.map(({ name }) => name),
  );
  return all.find(({ name }) => name === elsewhere)?.full;
}

const pathOf = (command: Commander): string =>
  command.parent ? `${pathOf(command.parent)} ${command.name()}` : command.name();

const lowerFirst = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);

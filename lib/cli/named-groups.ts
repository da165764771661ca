import { matchesIdPattern } from '../core/base/id-pattern.js';
import { CommandFailure } from './failure.js';
import type { ControlPlaneClient } from './target/target.js';

/** Whether an argument has a wildcard, which no group ID can contain. A user must quote a pattern, or the shell expands it. */
export const isGroupPattern = (word: string): boolean => /[*?]/.test(word);

/** The help text of an argument that names groups. */
export const GROUP_PATTERN_HELP = "the group, several, or a pattern in quotes such as 'web-*'";

/**
 * Returns the IDs of the groups that these arguments name, each once. A pattern is expanded to all groups that it matches.
 * @throws {CommandFailure} when a pattern matches no group.
 */
export async function resolveGroupIds(
  target: ControlPlaneClient,
  words: readonly string[],
): Promise<readonly string[]> {
  const known = words.some(isGroupPattern) ? (await target.call('Group.List', {})).Groups : [];
  const named = words.flatMap((word) => {
    if (!isGroupPattern(word)) return [word];
    const matching = known.map(({ ID }) => ID).filter((id) => patternMatchesGroup(word, id));
    if (matching.length === 0) throw new CommandFailure('NotFound', `no group matches "${word}"`);
    return matching;
  });
  return [...new Set(named)];
}

/**
 * Whether a pattern matches a group. With several stacks a group is called `STACK/GROUP`, and the pattern may match the group's
 * name alone.
 */
export const patternMatchesGroup = (pattern: string, id: string): boolean =>
  matchesIdPattern(pattern, id) || matchesIdPattern(pattern, id.slice(id.lastIndexOf('/') + 1));

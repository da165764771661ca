import { matchesIdPattern } from '../core/base/id-pattern.js';
import { CommandFailure } from './failure.js';
import type { ControlPlaneClient } from './target/target.js';

/** IDs contain neither wildcard. A user must quote a pattern, or the shell expands it. */
export const isGroupPattern = (word: string): boolean => /[*?]/.test(word);

/** The help text of an argument that names groups. */
export const GROUP_PATTERN_HELP = "the group, several, or a pattern in quotes such as 'web-*'";

/** The groups that these words name, each once: ids as they are, patterns by all that match. @throws {Failure} when one matches none. */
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

/** With several stacks a group is called `STACK/GROUP`, and a pattern may match the group's name alone. */
export const patternMatchesGroup = (pattern: string, id: string): boolean =>
  matchesIdPattern(pattern, id) || matchesIdPattern(pattern, id.slice(id.lastIndexOf('/') + 1));

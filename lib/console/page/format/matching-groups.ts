import type { GroupSummary } from '../../protocol.js';

/** The groups whose name, state, cause, tags or instance IDs contain every word of the filter, ignoring case. */
export const matchingGroups = (groups: readonly GroupSummary[], filter: string): readonly GroupSummary[] => {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return groups;
  return groups.filter((group) => {
    const { name, condition, cause = '' } = group.state;
    const text = [
      group.id,
      name,
      condition,
      cause,
      group.frozen ? 'frozen' : '',
      group.unchecked ? 'unchecked' : '',
    ]
      .join(' ')
      .toLowerCase();
    const keywords = group.keywords?.toLowerCase().split(' ') ?? [];
    // A short word such as "db" occurs in many IDs by chance, so an ID matches only from its start.
    const isKeyword = (word: string) =>
      keywords.some((it) => (it.includes('=') ? it.includes(word) : it.startsWith(word)));
    return words.every((word) => text.includes(word) || isKeyword(word));
  });
};

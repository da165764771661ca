import type { GroupRecord } from '../../../core/group/group-record.js';
import { STACK_TAG } from '../../../core/member/tags.js';
import { truncatedListText } from '../../../core/text/first-of.js';
import { plural } from '../../../core/text/plural.js';
import { quotedValue } from '../../../core/text/schema-issues.js';

interface TaggedAwsResource {
  readonly id: string;
  readonly tags: Readonly<Record<string, string>>;
}

const MAX_LISTED = 5;

export const isOfAnotherControlPlane = ({ tags }: TaggedAwsResource, stack: string): boolean =>
  (tags[STACK_TAG] ?? stack) !== stack;

/**
 * Returns plan lines that list the instances or volumes which other control planes have under a new group's ID. If the user has
 * renamed the control plane's stack, these belong to their running group.
 */
export const explainSameIdElsewhere = (
  record: GroupRecord | undefined,
  noun: 'instance' | 'volume',
  theirs: readonly TaggedAwsResource[],
): readonly string[] => {
  if (record !== undefined && record.watch !== 'destroyed') return [];
  const names = [...new Set(theirs.map(({ tags }) => tags[STACK_TAG] ?? ''))].sort();
  return names.slice(0, MAX_LISTED).map((name) => {
    const ids = theirs.filter(({ tags }) => tags[STACK_TAG] === name).map(({ id }) => id);
    return `Not adopting ${plural(ids.length, noun)} of this group ID under control plane ${quotedValue(name)}: ${truncatedListText(ids.sort(), MAX_LISTED)}; if this control plane was renamed, restore its name first`;
  });
};

import type { ClockOrInstant } from '../../base/plan-clock.js';
import type { GroupRecord } from '../../group/group-record.js';
import type { Observation } from '../../group/observation.js';
import { type InstanceDescription, type InstanceRecord, providerNameOf } from '../../member/instance.js';
import { isNeverListed } from '../../member/standing.js';
import { truncatedListText } from '../../text/first-of.js';
import { blockerNeedingOperator, type WorkBlocker } from '../../wait.js';

/**
 * Returns why the group may launch nothing: EC2 has never listed an instance launched over five minutes ago, so further instances
 * would probably run unseen too (docs/internals/protocol/health.md#observation). An instance that a user has asked to destroy is
 * ignored.
 */
export const whyLaunchesAreBlocked = (
  { id, destroying }: Pick<GroupRecord, 'id' | 'destroying'>,
  members: readonly InstanceRecord[],
  now: ClockOrInstant,
): string | undefined => {
  const named = new Set(destroying.map(({ instance }) => instance));
  const ids = members
    .filter((member) => isNeverListed(member, now) && !named.has(member.id))
    .map((member) => member.id)
    .sort();
  if (ids.length === 0) return undefined;
  const remedy = `holdfast group destroy-instance ${id} ${ids[0]}`;
  const provider = providerNameOf(members[0] ?? {});
  return `${provider} has never listed ${truncatedListText(ids, 3)}, launched over five minutes ago: nothing is launched until ${provider} lists each or reports its termination, or you give it up by ${remedy}`;
};

/** A plugin's instances that share a member's identity. */
export const duplicateInstancesIn = ({
  duplicates,
}: Pick<Observation, 'duplicates'>): readonly InstanceDescription[] =>
  duplicates === undefined ? [] : [...duplicates.twins, ...duplicates.returned];

/** Why the group may launch nothing: its plugin creates more instances than were ordered, or does not destroy them. */
export const whyDuplicatesBlockLaunches = (observed: Observation): string | undefined => {
  const all = duplicateInstancesIn(observed);
  if (all.length === 0) return undefined;
  const ids = all.map(({ provider }) => provider?.id ?? '');
  const what = all.length === 1 ? 'a duplicate of a member' : 'duplicates of members';
  return `${providerNameOf(all[0] ?? {})} lists ${truncatedListText(ids, 3)}, ${what}: nothing is launched until you have deleted each at the provider`;
};

const whyBlockedBriefly = (observed: Observation): string =>
  duplicateInstancesIn(observed).length > 0
    ? 'a member has a duplicate'
    : 'an earlier instance has never been listed';

export const blockerOfAllLaunches = (observed: Observation): WorkBlocker =>
  blockerNeedingOperator('unlisted', whyBlockedBriefly(observed), {
    kind: duplicateInstancesIn(observed).length > 0 ? 'duplicate-instance' : 'instance-missing',
  });

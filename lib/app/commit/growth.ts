import type { InputIssue } from '../../core/base/issue.js';
import {
  declaredSize,
  type GroupSpec,
  type Revision,
  scalesOnLoadOrAlarms,
} from '../../core/spec/group-spec.js';
import { formatThousands } from '../../core/text/in-figures.js';
import type { GroupSummary } from '../../ports/group-store.js';
import type { Runtime } from '../runtime.js';

/** Growth by more than this many instances, and to more than twice the size, may be a typo. */
const SUSPICIOUS_GROWTH = 20;

/** The prompt or warning for growth so large that it may be a typo. */
export const suspiciousGrowthText = (before: Revision | undefined, after: Revision): string | undefined => {
  if (before === undefined) return undefined;
  const [from, to] = [declaredSize(before.spec.allocation), declaredSize(after.spec.allocation)];
  return to > 2 * from && to - from > SUSPICIOUS_GROWTH
    ? `grows from ${formatThousands(from)} to ${formatThousands(to)} instances: check that the size is not a typo`
    : undefined;
};

interface RevisionPair {
  readonly before: Revision | undefined;
  readonly revision: Revision;
}

/**
 * Refuses a commit whose growth exceeds the control plane's limit for one group, or for all instances. A group that is already over
 * a limit may keep its size or shrink. The table is read only if `limits.instances` is set.
 */
export const fleetLimitIssues = async (
  { limits, store }: Pick<Runtime, 'limits' | 'store'>,
  proposals: readonly RevisionPair[],
): Promise<readonly InputIssue[]> => {
  const growing = proposals.filter((proposal) => maxSizeIncrease(proposal) > 0);
  if (limits === undefined || growing.length === 0) return [];
  const { perGroup = Number.POSITIVE_INFINITY, instances } = limits;
  const tooLarge = growing.flatMap(({ revision: { spec } }) => {
    const size = maxSizeOf(spec);
    if (size <= perGroup) return [];
    const message = `${formatThousands(size)} instances are more than this control plane allows a group: ${formatThousands(perGroup)} (limits.perGroup)`;
    return [{ path: `groups.${spec.id}.Properties.Allocation`, message }];
  });
  if (instances === undefined) return tooLarge;
  const total = totalWith(await store.list(), proposals);
  if (total <= instances) return tooLarge;
  const message = `all groups would have ${formatThousands(total)} instances, and this control plane allows ${formatThousands(instances)} (limits.instances)`;
  const [only] = growing;
  const path = only && growing.length === 1 ? `groups.${only.revision.spec.id}.Properties.Allocation` : '';
  return [...tooLarge, { path, message }];
};

/** The largest size that the allocation, a schedule or the load can require. */
const maxSizeOf = ({ allocation, scaling }: GroupSpec): number => {
  const limits = scaling === undefined ? [] : [scaling, ...scaling.schedules];
  const follows = scalesOnLoadOrAlarms(scaling);
  return Math.max(declaredSize(allocation), ...limits.map(({ min = 0, max = 0 }) => (follows ? max : min)));
};

const maxSizeIncrease = ({ before, revision }: RevisionPair): number =>
  maxSizeOf(revision.spec) - (before === undefined ? 0 : maxSizeOf(before.spec));

const totalWith = (groups: readonly GroupSummary[], proposals: readonly RevisionPair[]): number => {
  const sizes = new Map<string, number>();
  for (const { id, watch, declared } of groups) if (watch === 'watched') sizes.set(id, declared);
  for (const { revision } of proposals) sizes.set(revision.spec.id, maxSizeOf(revision.spec));
  return [...sizes.values()].reduce((sum, size) => sum + size, 0);
};

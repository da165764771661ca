import { parseDuration } from '../../../lib/core/base/duration.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { InstanceHistory } from '../../../lib/local/ec2/ground-truth.js';
import { allowanceOf, highestCeiling, propertiesOf } from './budget.js';
import { type Described, NOTICED_MS } from './described.js';
import type { OrderWitnessParts } from './order-witness.js';
import { SKEW_MS } from './trouble.js';

/** A repaired member counts for ten minutes, and a plan may be a minute old. */
const REPAIRED_MS = 11 * 60_000 + 5_000;

/**
 * The cattle that may have a stand-in beyond the maximum size: those of one zone in which at least two have failed or are silent, while a
 * member elsewhere is healthy (docs/internals/protocol/replacement.md#failing-zones).
 */
export const inFailingZone = (
  { stack, table, truth, health, now, blindMs }: OrderWitnessParts,
  group: GroupRecord,
): ReadonlySet<string> => {
  const properties = propertiesOf(table, group);
  const { Flavor, Repair, Updating } = Object(properties);
  const isCluster = /etcd|zookeeper|swarm\/manager/.test(Flavor?.Plugin ?? '');
  if (allowanceOf(properties).places !== undefined || isCluster || Repair?.Enabled === false)
    return new Set();
  const graceMs =
    Math.min(
      ...[Repair?.Grace ?? '10m', Updating?.HealthTimeout ?? '15m'].map((it) => parseDuration(it) ?? 0),
    ) - SKEW_MS;
  const isSilent = ({ id, launchedAt }: InstanceHistory) =>
    health.unknown.has(id) && now() - launchedAt >= Math.min(graceMs, SILENT_MS - SKEW_MS);
  // The control plane may not know yet that a member has recovered.
  const failed = truth
    .shown(stack, group.id, REPAIRED_MS + blindMs)
    .filter((it) => isSilent(it) || truth.failedAt(it, graceMs) > (it.endedAt ?? now()) - blindMs);
  const members = truth.members(stack, group.id);
  const fails = (zone: string) =>
    failed.filter((it) => it.zone === zone).length >= 2 &&
    members.some(
      (it) => it.zone !== zone && (truth.isAvailable(it.id) || truth.unchangedFor(it.id) <= blindMs),
    );
  const live = failed.filter(({ endedAt }) => endedAt === undefined);
  const [most = []] = [...new Set(live.map(({ zone }) => zone))]
    .filter(fails)
    .map((zone) => live.filter((it) => it.zone === zone))
    .sort((a, b) => b.length - a.length);
  return new Set(most.slice(0, highestCeiling(properties)).map(({ id }) => id));
};

/** Silent members count after two minutes. */
const SILENT_MS = 120_000;

/** While all failed cattle are in one zone, and nothing else is under way, the declared number is soon in service or booting elsewhere. */
export const checkStandIns = (described: Described, hasFaults: boolean): void => {
  const { name, properties, group, view, members, truth, isCalm, lasted, check } = described;
  const { Repair, Instance } = Object(properties);
  if (Instance.Properties.Subnets === undefined || allowanceOf(properties).places !== undefined) return;
  const failed = members.filter(
    ({ id, state, checks }) => state === 'running' && checks.instance !== 'ok' && truth.wasAvailable(id),
  );
  const others = members.filter(({ zone }) => zone !== failed[0]?.zone);
  if (
    failed.length < 2 ||
    members.length - others.length < failed.length ||
    truth.clusterOf(failed[0]?.id ?? '')
  )
    return;
  // A member that was repaired in another zone still counts as a failure there.
  const hasFailedElsewhere = truth
    .shown(described.plane.stack, group.id, REPAIRED_MS)
    .some(({ zone, endedBy }) => endedBy === 'api' && zone !== failed[0]?.zone);
  const isFree =
    isCalm &&
    !hasFailedElsewhere &&
    !hasFaults &&
    Repair?.Enabled !== false &&
    view.Freeze === undefined &&
    view.Instances.every(({ UpToDate }) => UpToDate) &&
    [group.destroying, group.aside, group.evacuations].every((list) => !list?.length);
  const isShort =
    // Only a member that ran when these failed shows that their config works.
    others.some((it) =>
      failed.every(({ id }) => it.launchedAt < described.now - truth.unchangedFor(id) - 2 * SKEW_MS),
    ) &&
    others.every(({ id }) => truth.isAvailable(id)) &&
    members.length - failed.length < view.Declared;
  check(
    'outage',
    lasted('lacks stand-ins', isFree && isShort) < NOTICED_MS + SILENT_MS,
    () =>
      `${name}: ${failed.length} of ${members.length} fail in ${failed[0]?.zone}; ${JSON.stringify(view.Reasons)}`,
  );
};

import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { allowanceOf, highestCeiling, propertiesOf } from './budget.js';
import { type Described, NOTICED_MS } from './described.js';
import type { OrderWitnessParts } from './order-witness.js';

/** A repaired member counts for ten minutes, and a plan may be a minute old. */
const REPAIRED_MS = 11 * 60_000 + 5_000;

/**
 * The cattle that may have a stand-in beyond the maximum size: at least two members have failed or are silent, all in their zone, and a
 * member elsewhere is healthy (docs/internals/protocol/replacement.md#failing-zones).
 */
export const inFailingZone = ({ table, now }: OrderWitnessParts, group: GroupRecord): ReadonlySet<string> => {
  const properties = propertiesOf(table, group);
  const { Flavor, Repair } = Object(properties);
  const isCluster = /etcd|zookeeper|swarm\/manager/.test(Flavor?.Plugin ?? '');
  if (allowanceOf(properties).places !== undefined || isCluster || Repair?.Enabled === false)
    return new Set();
  const records = [...(table.instances.get(group.id)?.values() ?? [])]
    .map(({ value }) => value)
    .filter(({ warm, goneAt = now() }) => warm === undefined && now() - goneAt < REPAIRED_MS);
  const live = records.filter(({ state, goneAt }) => state === 'running' && goneAt === undefined);
  const failed = records.filter(({ health }) => health !== 'healthy');
  const hasServed = (it: (typeof records)[number]) =>
    it.everHealthy && !it.excused && !it.standby && !it.destroyedByUs;
  const isEvacuated = (zone: string | undefined) => group.evacuations?.some((it) => it.zone === zone);
  const isOut = ({ id }: { id: string }) =>
    group.orders.some((it) => 'instance' in it && it.instance === id) ||
    group.aside?.some((it) => it.instance === id);
  const fails = (zone: string | undefined) => {
    const others = live.filter((it) => it.zone !== zone && !isEvacuated(it.zone));
    return (
      failed.filter((it) => it.zone === zone).length >= 2 &&
      others.some(({ health }) => health === 'healthy') &&
      !others.some(
        (it) =>
          it.health === 'unhealthy' &&
          hasServed(it) &&
          !isOut(it) &&
          !it.proving &&
          !it.leavingBy &&
          !it.absentSince,
      )
    );
  };
  const members = failed.filter((it) => it.goneAt === undefined && fails(it.zone));
  return new Set(members.slice(0, highestCeiling(properties)).map(({ id }) => id));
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
    others.length > 0 &&
    others.every(({ id }) => truth.isAvailable(id)) &&
    members.length - failed.length < view.Declared;
  check(
    'outage',
    lasted('lacks stand-ins', isFree && isShort) < NOTICED_MS + SILENT_MS,
    () =>
      `${name}: ${failed.length} of ${members.length} fail in ${failed[0]?.zone}; ${JSON.stringify(view.Reasons)}`,
  );
};

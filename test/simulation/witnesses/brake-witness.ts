import type { InstanceId } from '../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { type LedgerOrder, terminatesInstance } from '../../../lib/core/order.js';
import { isRolloutRunning } from '../../../lib/core/rollout.js';
import { allowanceOf, propertiesOf } from './budget.js';
import { PLANNED_MS } from './evacuation-witness.js';
import type { OrderWitnessParts } from './order-witness.js';

const MINUTE_MS = 60_000;

/** Orders that feed a loop are not written (docs/internals/protocol/health.md#observation, docs/internals/protocol/replacement.md#spot-interruptions). */
export const checkBrakes = (
  parts: OrderWitnessParts,
  group: GroupRecord,
  added: readonly LedgerOrder[],
): void => {
  const { stack, check } = parts;
  const what = () => `${stack} "${group.id}": ${added.map(({ reason }) => reason).join('; ')}`;
  if (added.some(({ kind }) => kind === 'launch')) {
    const unlisted = neverListed(parts, group);
    check('brake', unlisted === undefined, () => `${what()}; EC2 has never listed ${unlisted}`);
  }
  checkBreaker(parts, group, added, what);
  if (isAdvicePaused(parts, group))
    check('brake', !needsNothing(parts, group), () => `${what()}; the stand-ins got advice, too`);
};

/** While too many members of any revision have failed, one at most is terminated before a new member works. */
const checkBreaker = (
  { stack, table, truth, now, blindMs, check }: OrderWitnessParts,
  group: GroupRecord,
  added: readonly LedgerOrder[],
  what: () => string,
): void => {
  const properties = Object(propertiesOf(table, group));
  const isOverridden = now() < (group.breakerOverrideUntil ?? 0) + PLANNED_MS;
  const hasOtherCauses = [group.destroying, group.aside, group.evacuations].some((list) => list?.length);
  if (group.watch !== 'watched' || isOverridden || hasOtherCauses || !added.some(terminatesInstance)) return;
  const { size, places } = allowanceOf(properties);
  const members = truth.members(stack, group.id);
  const isResized =
    properties.Scaling ||
    places?.some((it) => !members.some(({ tags }) => tags['infrakit.logical_id'] === it));
  const hasProbe = members.some(({ id }) => truth.launchedBeyondSize.has(id) && !truth.wasAvailable(id));
  if (isResized || properties.Ephemeral || members.length > size + Number(hasProbe)) return;
  const earlier = instancesOf(group.orders);
  const failed = members.filter(({ id, state }) => {
    const { health, everHealthy, excused, proving } = table.instances.get(group.id)?.get(id)?.value ?? {};
    const isKnown = health === 'unhealthy' && everHealthy && !excused && proving === undefined;
    return isKnown && state === 'running' && !truth.isAvailable(id) && !truth.taken.has(id);
  });
  if (failed.length <= mostUnhealthy(properties, size)) return;
  const since = Math.min(
    group.breaker.openSince ?? now(),
    ...failed.map(({ id }) => now() - truth.unchangedFor(id)),
  );
  const isProved = members.some(
    ({ id }) =>
      truth.wasAvailable(id) &&
      now() - truth.unchangedFor(id) > since - blindMs &&
      !failed.some((it) => it.id === id),
  );
  const ended = instancesOf(added);
  const count = failed.filter(
    ({ id }) => ended.has(id as InstanceId) && !earlier.has(id as InstanceId),
  ).length;
  check('brake', isProved || count <= 1, () => `${what()}; ${failed.length} of ${size} have failed`);
};

const mostUnhealthy = ({ Repair }: { Repair?: { MaxUnhealthy?: string | number } }, size: number): number => {
  const { MaxUnhealthy: most = '20%' } = Repair ?? {};
  return Math.max(1, typeof most === 'number' ? most : Math.ceil((Number.parseFloat(most) * size) / 100));
};

/** A member that was launched over five minutes ago, after the newest state that any read has shown. */
const neverListed = ({ stack, truth, trouble, now }: OrderWitnessParts, group: GroupRecord) => {
  const givenUp = [...group.destroying, ...group.orders.filter(terminatesInstance)].map((it) => it.instance);
  return truth.members(stack, group.id).find((sight) => {
    const launchedAt = truth.launchedAt(sight);
    return (
      launchedAt > trouble.newestRead &&
      now() - launchedAt > 5 * MINUTE_MS + PLANNED_MS &&
      truth.exceptions.isOnRecord(stack, group.id, sight.id) &&
      !truth.taken.has(sight.id) &&
      !givenUp.some((id) => id === sight.id)
    );
  })?.id;
};

/** Two instances that were launched after a recommendation have got one within half an hour, and none of the events was lost. */
const isAdvicePaused = ({ stack, truth, trouble, now }: OrderWitnessParts, group: GroupRecord): boolean => {
  if (truth.advised.size < 3) return false;
  const advised = truth.shown(stack, group.id, 60 * MINUTE_MS).flatMap(({ id, launchedAt }) => {
    const at = truth.advised.get(id);
    return at === undefined || truth.taken.has(id) || truth.exceptions.freed.has(id)
      ? []
      : [{ at, launchedAt }];
  });
  const first = Math.min(...advised.map(({ at }) => at));
  const standIns = advised
    .filter(({ at, launchedAt }) => launchedAt > first && at - launchedAt < 29 * MINUTE_MS)
    .filter(({ at }) => now() - at > 10_000 && now() - at < 59 * MINUTE_MS);
  return standIns.length >= 2 && trouble.lastAt < first;
};

/** Only a rebalance recommendation could make this group launch or terminate an instance. */
const needsNothing = ({ stack, table, truth, blindMs }: OrderWitnessParts, group: GroupRecord): boolean => {
  const properties = propertiesOf(table, group);
  const members = truth.members(stack, group.id);
  const { spot } = group.status;
  const others = [group.orders, group.destroying, group.aside, group.evacuations];
  return (
    group.watch === 'watched' &&
    !['Scaling', 'Lifetime', 'Warm'].some((key) => key in Object(properties)) &&
    others.every((list = []) => list.length === 0) &&
    !isRolloutRunning(group.rollout) &&
    spot?.instances === spot?.wanted &&
    group.status.revision === group.revision &&
    members.length === allowanceOf(properties).size &&
    truth.endedUnheard(stack, group.id, blindMs).length === 0 &&
    members.every(({ id }) => truth.isAvailable(id) && !truth.taken.has(id))
  );
};

const instancesOf = (orders: readonly LedgerOrder[]): ReadonlySet<InstanceId> =>
  new Set(orders.filter(terminatesInstance).map(({ instance }) => instance));

import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { LaunchOrder } from '../../../lib/core/order.js';
import { terminatesInstance } from '../../../lib/core/order.js';
import type { RuleBasedFaultInjector } from '../../../lib/local/faults/faults.js';
import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import type { MemoryTable } from '../../support/memory-store.js';
import type { PlaneName, Story } from '../generators/story.js';
import type { Plane } from '../runner/plane.js';
import { allowanceInForce, propertiesOf } from './budget.js';
import type { Checks } from './checks.js';
import type { Trouble } from './trouble.js';
import type { Truth } from './truth.js';

interface Ledger extends Checks {
  readonly stack: string;
  readonly table: MemoryTable;
  readonly truth: Truth;
  readonly now: () => number;
  /** How long a failure may stay unnoticed. */
  readonly blindMs: number;
}

/** No Spot instance is ordered before the on-demand base is complete, unless EC2 has reported insufficient capacity for it. */
export const checkBase = (
  { stack, table, truth, now, blindMs, check }: Ledger,
  group: GroupRecord,
  added: readonly LaunchOrder[],
  open: readonly LaunchOrder[],
): void => {
  const properties = propertiesOf(table, group);
  const { Spot } = Object(properties);
  if (Spot === undefined || !added.some(({ market }) => market === 'spot')) return;
  if (group.noRoom.some(({ market, until }) => market === 'on-demand' && now() < until + 5_000)) return;
  const there = truth.shown(stack, group.id, blindMs).filter(({ id }) => !truth.isSpot(id)).length;
  const ordered = open.reduce((sum, { market, count }) => sum + (market === 'spot' ? 0 : count), 0);
  const base = Math.min(Spot.OnDemandBase ?? 0, allowanceInForce(properties, group, now()).size);
  check(
    'base',
    there + ordered >= base,
    () => `${stack} "${group.id}": Spot is ordered with ${there + ordered} of ${base} on-demand`,
  );
};

/** With a limit on `Fallback`, on-demand instances are ordered only up to their own share plus that limit. */
export const checkFallback = (
  { stack, table, truth, now, check }: Ledger,
  group: GroupRecord,
  added: readonly LaunchOrder[],
): void => {
  const properties = propertiesOf(table, group);
  const { Fallback = true, OnDemandBase = 0 } = Object(Object(properties).Spot);
  const ordered = added.reduce((sum, { market, count }) => sum + (market === 'spot' ? 0 : count), 0);
  if (Fallback === true || ordered === 0) return;
  const { size, ceiling } = allowanceInForce(properties, group, now());
  const limit =
    typeof Fallback === 'string' ? Math.ceil((Number.parseFloat(Fallback) * size) / 100) : Number(Fallback);
  const leaving = [...group.destroying, ...group.orders].map((it) => Object(it).instance);
  // The others may be about to be replaced.
  const staying = truth
    .members(stack, group.id)
    .filter(({ id, tags }) => tags['infrakit.config.hash'] === group.configHash && !leaving.includes(id))
    .filter((it) => !truth.isSpot(it.id) && truth.isAvailable(it.id))
    .filter((it) => truth.launchedAt(it) >= (group.restartBefore ?? 0) + 5_000);
  check(
    'fallback',
    staying.length + ordered <= Math.min(ceiling, OnDemandBase + limit),
    () =>
      `${stack} "${group.id}": ${staying.length} on-demand stay and ${ordered} are ordered, with Fallback ${Fallback}`,
  );
};

/** After three rounds of Spot instances that were reclaimed during boot, Spot is left alone for three minutes. */
export const checkReclaimedBoots = (
  { stack, truth, trouble, now, check, skip }: Ledger & { readonly trouble: Trouble },
  group: GroupRecord,
  added: readonly LaunchOrder[],
): void => {
  if (truth.reclaimedBoots.size === 0 || !added.some(({ market }) => market === 'spot')) return;
  const all = truth.shown(stack, group.id, 30 * 60_000).filter(({ id }) => !truth.exceptions.freed.has(id));
  const rounds: number[] = [];
  for (const { id, launchedAt } of all) {
    const at = truth.reclaimedBoots.get(id);
    if (at !== undefined && launchedAt > (rounds.at(-1) ?? 0)) rounds.push(at);
  }
  const [first = 0, last = 0] = [rounds[0], rounds.at(-1)];
  const works = all.some(
    ({ id, launchedAt }) => launchedAt > first && truth.isSpot(id) && truth.wasAvailable(id),
  );
  if (rounds.length < 3 || works) return;
  if (trouble.lastAt > first - 60_000) skip('brake');
  else
    check(
      'brake',
      now() - last > 170_000,
      () =>
        `${stack} "${group.id}": Spot is ordered ${(now() - last) / 1000} s after round ${rounds.length} of reclaims`,
    );
};

interface Parts extends Checks {
  readonly cloud: LocalCloud;
  readonly faults: RuleBasedFaultInjector;
  readonly story: Story;
  readonly startedAt: number;
  readonly planes: Readonly<Record<PlaneName, Plane>>;
  readonly truth: Truth;
}

/** The time for a warning, the work that was under way before it, and the stand-in. */
const CALM_MS = 300_000;
const OPERATIONS: ReadonlySet<string> = new Set([
  'freeze-process',
  'freeze-fleet',
  'thaw-fleet',
  'deploy',
  'deploy-machines',
]);

/**
 * Checks a group at the moment at which EC2 reclaims an instance after a warning. The returned function notes the active faults, and
 * has to be called often.
 */
export const witnessReclaims = (parts: Parts) => {
  const { cloud, faults, story, startedAt, planes, truth, check, skip } = parts;
  const operated = story.steps.filter((step) => OPERATIONS.has(step.do)).map(({ at }) => startedAt + at);
  let troubledAt = startedAt;
  let spotShortAt = startedAt;
  const frozenAt = new Map<string, number>();
  const look = () => {
    const isTrouble = faults.list().some(({ rule }) => !('market' in rule && rule.market === 'spot'));
    if (isTrouble) troubledAt = cloud.clock.now();
    else if (faults.list().length > 0) spotShortAt = cloud.clock.now();
    for (const { stack, table } of Object.values(planes))
      for (const { id, freeze, fleetFreeze } of table.groups.values())
        if (freeze ?? fleetFreeze) frozenAt.set(`${stack} ${id}`, cloud.clock.now());
  };
  /** For each warned instance, the members that its group can keep in service. A pet has no stand-in, and growth takes its own time. */
  const keepable = new Map<string, readonly string[]>();
  /** Neither Holdfast nor the reclaim has taken the member out of service, but a user, a failure or its own shutdown. */
  const isLostOtherwise = (id: string): boolean => {
    const endedBy = cloud.ec2.books.get(id)?.endedBy;
    return endedBy === undefined ? !truth.isAvailable(id) : endedBy !== 'api' && endedBy !== 'spot';
  };
  const noteWarning = (instance: string): void => {
    const tags = truth.tagsOf(instance) ?? {};
    const { 'holdfast.stack': stack = '', 'infrakit.group': id = '' } = tags;
    const { orders = [] } =
      Object.values(planes)
        .find((it) => it.stack === stack)
        ?.table.groups.get(id) ?? {};
    const ending = new Set<string>(orders.filter(terminatesInstance).map((order) => order.instance));
    const isLostPet = (member: string) => 'infrakit.logical_id' in tags && truth.taken.has(member);
    // A member that was warned while it booted is never put in service.
    const kept = truth
      .members(stack, id)
      .filter((it) => keepable.get(it.id)?.includes(it.id) ?? true)
      .filter(
        (it) =>
          truth.isAvailable(it.id) && !isLostPet(it.id) && (!ending.has(it.id) || truth.taken.has(it.id)),
      );
    if (!keepable.has(instance))
      keepable.set(
        instance,
        kept.map((it) => it.id),
      );
  };
  cloud.ec2.books.onChange(({ id: instance, endedBy, tagsAtLaunch }, before) => {
    if (endedBy === before?.endedBy || !truth.taken.has(instance)) return;
    look();
    const { 'holdfast.stack': stack = '', 'infrakit.group': id = '' } = tagsAtLaunch;
    const table = Object.values(planes).find((it) => it.stack === stack)?.table;
    const group = table?.groups.get(id);
    if (table === undefined || group?.watch !== 'watched') return;
    const now = cloud.clock.now();
    const properties = propertiesOf(table, group);
    const lately = [troubledAt, group.history[0]?.at ?? 0, ...operated.filter((at) => at <= now)];
    const { Spot } = Object(properties);
    if (Spot === undefined) return;
    // A shortage of Spot excuses only a group whose document limits its on-demand stand-ins.
    if ((Spot.Fallback ?? true) !== true) lately.push(spotShortAt, ...truth.reclaimedBoots.values());
    if (now - Math.max(...lately, frozenAt.get(`${stack} ${id}`) ?? 0) < CALM_MS) return skip('notice');
    const serving = truth.members(stack, id).filter((member) => truth.isAvailable(member.id)).length;
    const floor = Math.min(
      allowanceInForce(properties, group, now).floor,
      keepable.get(instance)?.filter((member) => !isLostOtherwise(member)).length ?? Infinity,
    );
    check(
      'notice',
      serving >= floor,
      () => `${stack} "${id}": ${serving} serve when ${instance} is taken, at least ${floor} should`,
    );
  });
  return { look, noteWarning };
};

import { parseDuration } from '../../../lib/core/base/duration.js';
import type { Json } from '../../../lib/core/base/json.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { isLiveState } from '../../../lib/core/member/instance.js';
import {
  type LaunchOrder,
  type LedgerOrder,
  type StartOrder,
  terminatesInstance,
} from '../../../lib/core/order.js';
import { declaredSize } from '../../../lib/core/spec/group-spec.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import { currentInvocation } from '../../../lib/local/lambda/invocation.js';
import type { GroupStore } from '../../../lib/ports/group-store.js';
import type { MemoryTable } from '../../support/memory-store.js';
import { checkBrakes } from './brake-witness.js';
import { type Allowance, allowanceInForce, hasShards, largestStep, propertiesOf } from './budget.js';
import type { Checks } from './checks.js';
import { checkCommit } from './commit-witness.js';
import { checkZones, isLeavingZone, isMoving, PLANNED_MS } from './evacuation-witness.js';
import { checkGates } from './gate-witness.js';
import type { HealthAnswers } from './health-answers.js';
import { checkDeadlines } from './hook-witness.js';
import { failedCattle, haltingOrUnreached, longUnanswered, stoppedPastGrace } from './idle-witness.js';
import { returnsWithData } from './kept-witness.js';
import { mayBeOutdated } from './outdated.js';
import { checkSilentEnd, namedSilent } from './silent-witness.js';
import { checkBase, checkFallback, checkReclaimedBoots } from './spot-witness.js';
import { checkTags } from './tag-witness.js';
import type { Trouble } from './trouble.js';
import { SKEW_MS } from './trouble.js';
import type { Truth } from './truth.js';
import { checkStarts, checkWarmEnds } from './warm-witness.js';
import { inFailingZone } from './zone-witness.js';

export interface OrderWitnessParts extends Checks {
  readonly stack: string;
  readonly table: MemoryTable;
  readonly truth: Truth;
  readonly trouble: Trouble;
  readonly now: () => number;
  readonly health: HealthAnswers;
  /** How old a read of EC2 may be. */
  readonly lagMs: number;
  /** How long a failure may stay unnoticed: a sweep, a health check and the story's lag. */
  readonly blindMs: number;
  readonly note: (line: string) => void;
}

interface Seen {
  fence?: number;
  intent: number;
}

type EndOrder = Exclude<LedgerOrder, LaunchOrder | StartOrder>;

/** Wraps a function's store, and checks every order that is written against the true state of the world. */
export const witnessOrders = (store: GroupStore, parts: OrderWitnessParts): GroupStore => {
  const { stack, table, truth, check } = parts;
  const { exceptions } = truth;
  const known = new Map<string, Seen>();
  const key = (id: string) => `${currentInvocation()?.requestId} ${id}`;
  const note = (record: GroupRecord | undefined, took = false) => {
    if (record === undefined) return;
    // A commit reads the record before it creates the group again, however soon that is.
    if (record.watch === 'destroyed') truth.hadGoodRevision.delete(`${stack} ${record.id}`);
    const before = known.get(key(record.id));
    const fence = took ? record.fence : before?.fence;
    known.set(key(record.id), { intent: record.intent, ...(fence === undefined ? {} : { fence }) });
  };

  const choose = (adopting: readonly string[] = [], { configHash }: GroupRecord) => {
    for (const id of adopting) {
      exceptions.adopted.set(id, configHash);
      // No hook runs for an adopted instance.
      exceptions.unprepared.delete(id);
    }
  };

  /** Their stand-ins may be launched after the evacuation has ended. */
  const noteLeaving = (group: GroupRecord) => {
    const isLeaving = isLeavingZone(group, parts.now());
    for (const sight of truth.members(stack, group.id))
      if (isLeaving(sight)) exceptions.stoodBy.set(sight.id, parts.now());
  };

  const checkOrders = (before: GroupRecord, orders: readonly LedgerOrder[]) => {
    const there = new Set(before.orders.map(({ id }) => id));
    const added = orders.filter(({ id }) => !there.has(id));
    if (added.length === 0) return;
    const name = `${stack} "${before.id}"`;
    for (const order of added)
      parts.note(
        `${name} orders: ${order.kind} ${order.kind === 'launch' ? order.count : order.instance}, ${order.reason}`,
      );
    const seen = known.get(key(before.id));
    check(
      'fence',
      seen?.fence === before.fence,
      () => `${name}: written under fence ${seen?.fence}, the lease is ${before.fence}`,
    );
    check(
      'intent',
      seen?.intent === before.intent,
      () => `${name}: decided under intent ${seen?.intent}, it is ${before.intent}`,
    );
    const freeze = [before.freeze, before.fleetFreeze].find(
      (it) => it !== undefined && (it.until === undefined || it.until > parts.now() + SKEW_MS),
    );
    check('freeze', freeze === undefined, () => `${name}: ordered while frozen`);
    const launches = added.filter((it) => it.kind === 'launch');
    checkStarts(
      parts,
      before,
      added.filter((it) => it.kind === 'start'),
    );
    checkLaunches(parts, before, launches, orders);
    checkBrakes(parts, before, added);
    checkZones(before, launches, parts.now(), parts);
    checkBase(
      parts,
      before,
      launches,
      orders.filter((it) => it.kind === 'launch'),
    );
    checkFallback(parts, before, launches);
    checkReclaimedBoots(parts, before, launches);
    // A drain that has become a destroy was decided when the drain was.
    const decided = new Set<string>(before.orders.filter(terminatesInstance).map(({ instance }) => instance));
    const ends = added.filter(terminatesInstance).filter(({ instance }) => !decided.has(instance));
    for (const { instance, reason } of [...ends, ...added.filter((it) => it.kind === 'start')])
      checkTags(parts, instance, `${name}: ${instance}, ${reason}`);
    checkWarmEnds(parts, before, ends);
    checkGates(parts, before, ends);
    const surplus = checkEnds(parts, before, ends, decided);
    checkStep(parts, before, surplus);
  };

  return {
    ...store,
    read: async (id) => {
      const record = await store.read(id);
      note(record);
      return record;
    },
    takeLease: async (id, lease, now) => {
      const record = await store.takeLease(id, lease, now);
      note(record, true);
      return record;
    },
    findInstance: async (id) => {
      const found = await store.findInstance(id);
      if (found !== undefined && !isLiveState(found.record.state)) exceptions.unheard.delete(id);
      return found;
    },
    setTold: async (group, id, told) => {
      await store.setTold(group, id, told);
      if (!isLiveState(told.state)) exceptions.unheard.delete(id);
    },
    putHook: async (group, id, field, value, before) => {
      if (field === 'serviceAnswer' && Object(value).result === 'done') exceptions.unprepared.delete(id);
      const isWritten = await store.putHook(group, id, field, value, before);
      // The wait begins here, also when EventBridge never accepts the hook's event.
      if (isWritten && field === 'serviceWait' && before === undefined) exceptions.unprepared.add(id);
      return isWritten;
    },
    putChecks: async (group, id, checks, before) => {
      const isWritten = await store.putChecks(group, id, checks, before);
      if (!isWritten) return false;
      if (checks.healthy > 0) exceptions.failedOwnCheck.delete(id);
      else if (checks.notHealthyAt !== undefined && !table.instances.get(group)?.get(id)?.value.everHealthy)
        exceptions.failedOwnCheck.add(id);
      return true;
    },
    putInstances: async (group, records, fence) => {
      for (const { id, passedChecks, waivedCheck, everHealthy, adoptedUnder } of records) {
        exceptions.passedOwnCheck[passedChecks && !waivedCheck ? 'add' : 'delete'](id);
        exceptions.neverHealthy[everHealthy || adoptedUnder !== undefined ? 'delete' : 'add'](id);
      }
      for (const { id } of records.filter(({ everHealthy }) => everHealthy)) {
        exceptions.failedOwnCheck.delete(id);
        truth.lookAt(id);
        for (const volume of truth.disksOf(id)) exceptions.servedWith.add(volume);
        if (hasTimedOut(parts, group, id)) exceptions.unprepared.delete(id);
        const isUnprepared = exceptions.unprepared.has(id);
        if (isUnprepared || hasHooks(table, group))
          check('unanswered', !isUnprepared, () => `${stack} "${group}": ${id} serves`);
      }
      return store.putInstances(group, records, fence);
    },
    create: async (record) => {
      await store.create(record);
      choose(record.adopting, record);
    },
    command: async (id, change, guard) => {
      const before = table.groups.get(id);
      const record = await store.command(id, change, guard);
      if (before !== undefined) checkCommit(parts, before, record);
      if (before?.configHash !== record.configHash)
        for (const member of longUnanswered(parts, id)) exceptions.failedOwnCheck.add(member);
      choose(change.revision === undefined ? change.adopting : record.adopting, record);
      note(record);
      return record;
    },
    update: async (id, change, guard) => {
      const before = table.groups.get(id);
      const after = await store.update(id, change, guard);
      if (before !== undefined) checkCommit(parts, before, after);
      // The write that begins a standby also orders its stand-in.
      const { aside = [] } = after;
      for (const { instance, since } of aside)
        if (since !== undefined) exceptions.stoodBy.set(instance, parts.now());
      if (after.evacuations !== undefined) noteLeaving(after);
      for (const id of namedSilent(parts, after)) exceptions.stoodBy.set(id, parts.now());
      if (before !== undefined && change.orders !== undefined)
        checkOrders({ ...before, aside }, after.orders);
      if (change.status !== undefined && guard.wake !== undefined) checkDeadlines(after, parts.now(), parts);
      if (change.watch === 'free') {
        for (const member of truth.members(stack, id)) exceptions.freed.add(member.id);
        for (const member of truth.shown(stack, id, 0)) exceptions.scaledIn.delete(member.id);
      }
      note(after);
      return after;
    },
  };
};

const hasHooks = (table: MemoryTable, id: string): boolean => {
  const group = table.groups.get(id);
  return group !== undefined && Object(propertiesOf(table, group)).Hooks !== undefined;
};

/** With `OnTimeout: continue`, a member is in service once its hook can have timed out. */
const hasTimedOut = ({ table, truth, now }: OrderWitnessParts, group: string, id: string): boolean => {
  const record = table.groups.get(group);
  const { OnTimeout, Timeout } = Object(record && Object(propertiesOf(table, record)).Hooks?.BeforeService);
  return OnTimeout === 'continue' && now() - truth.ranAt(id) >= (parseDuration(Timeout) ?? Number.NaN);
};

/** The member is out of service for as long as a user wants. */
const standingBy = ({ aside = [] }: GroupRecord, at: number): ReadonlySet<string> =>
  new Set(
    aside
      .filter(
        ({ as, since, until }) =>
          since !== undefined && (as === 'detached' || (as === 'standby' && at < until)),
      )
      .map(({ instance }) => instance),
  );

const allowanceNow = ({ table, now }: OrderWitnessParts, group: GroupRecord): Allowance =>
  allowanceInForce(propertiesOf(table, group), group, now());

/** While a rollout is held, a pet that was terminated for it may return with the config of its last instance. */
const isAsItLastRan = ({ table }: OrderWitnessParts, group: GroupRecord, order: LaunchOrder): boolean => {
  if (order.slot === undefined || !['paused', 'stopped', 'failed'].includes(group.rollout?.status ?? ''))
    return false;
  const [last] = [...(table.instances.get(group.id)?.values() ?? [])]
    .map(({ value }) => value)
    .filter(({ logicalId }) => logicalId === order.slot)
    .sort((a, b) => b.launchedAt - a.launchedAt);
  return last?.destroyedByUs === true && last.everHealthy && last.configHash === order.configHash;
};

/** An older version may be unable to join. So after a failed launch, and until its rollout is no longer held, a cluster may get the config of all its healthy members. */
const isAsClusterRuns = (
  { table, truth }: OrderWitnessParts,
  group: GroupRecord,
  order: LaunchOrder,
): boolean => {
  if (!['paused', 'stopped', 'failed'].includes(group.rollout?.status ?? '')) return false;
  const records = [...(table.instances.get(group.id)?.values() ?? [])].map(({ value }) => value);
  const healthy = records.filter(
    (it) => it.goneAt === undefined && isLiveState(it.state) && it.everHealthy && it.health === 'healthy',
  );
  return (
    (group.backoff.failures + (group.fallbackBackoff?.failures ?? 0) > 0 ||
      records.some((it) => !it.everHealthy)) &&
    healthy.some(({ id }) => truth.clusterOf(id)?.members.some((it) => it.instance === id && it.votes)) &&
    healthy.every(({ configHash }) => configHash === order.configHash)
  );
};

const checkLaunches = (
  parts: OrderWitnessParts,
  group: GroupRecord,
  added: readonly LaunchOrder[],
  orders: readonly LedgerOrder[],
): void => {
  if (added.length === 0) return;
  const { stack, truth, check } = parts;
  const name = `${stack} "${group.id}"`;
  check('watch', group.watch === 'watched', () => `${name}: a launch is ordered while ${group.watch}`);
  const hashes: unknown[] = [group.configHash, group.steady?.configHash];
  for (const order of added)
    check(
      'revision',
      hashes.includes(order.configHash) ||
        isAsItLastRan(parts, group, order) ||
        isAsClusterRuns(parts, group, order),
      () => `${name}: ordered ${order.configHash}, declared is ${group.configHash}`,
    );
  // An undeclared instance that EC2 refuses to terminate holds no slot.
  const stuck = new Set<string>(
    group.orders.flatMap((it) => (it.kind === 'destroy' && it.blocked ? [it.instance] : [])),
  );
  for (const id of stuck) truth.exceptions.refused.add(id);
  const { ceiling, places, largest } = allowanceNow(parts, group);
  const { TargetGroupARNs = [] } = Object(propertiesOf(parts.table, group)).Instance.Properties;
  for (const it of places === undefined ? group.orders : [])
    if (
      it.kind === 'drain' &&
      it.context === 'terminate' &&
      (it.deregisteredAt !== undefined || TargetGroupARNs.length === 0)
    )
      truth.exceptions.drained.add(it.instance);
  const standing = places === undefined ? standingBy(group, parts.now() - PLANNED_MS) : new Set<string>();
  const failing = new Set([
    ...inFailingZone(parts, group),
    ...haltingOrUnreached(parts, group),
    ...failedCattle(parts, group),
  ]);
  for (const id of failing) truth.exceptions.stoodBy.set(id, parts.now());
  const returns =
    hasShards(propertiesOf(parts.table, group)) ||
    added.every((order) => 'slot' in order && returnsWithData(group, order.slot));
  const live = truth
    .takingRoom(stack, group.id, places)
    .filter(({ tags }) => !returns || places?.includes(tags['infrakit.logical_id'] ?? ''))
    .filter(({ id }) => !stuck.has(id) && !standing.has(id) && !failing.has(id))
    .filter(({ id }) => places !== undefined || !namedSilent(parts, group).includes(id))
    .filter(({ id }) => places !== undefined || !truth.isBackWithin(id, parts.blindMs))
    .filter((sight) => places !== undefined || !isLeavingZone(group, parts.now())(sight));
  // An instance that could not be adopted may hold a pet's address. The order then waits, and adds no instance.
  const held = new Set(live.flatMap(({ tags }) => tags['infrakit.logical_id'] ?? []));
  const waiting = new Set<string>(
    truth
      .waiting(stack, group.id)
      .filter((sight) => !isLeavingZone(group, parts.now())(sight))
      .map(({ id }) => id),
  );
  const starting = orders.filter((it) => it.kind === 'start' && waiting.has(it.instance)).length;
  const launching = orders
    .filter((it) => it.kind === 'launch')
    .filter(({ warm }) => !warm)
    .filter(({ slot }) => slot === undefined || !held.has(slot))
    .reduce((sum, { id, count }) => sum + Math.max(0, count - truth.launchedBy(id)), 0);
  const outstanding = launching + starting;
  // A place may be refilled beside a spare, but a failed member gets no stand-in beside one.
  const standIns = live.filter(({ id }) => truth.exceptions.isStandIn(id, group.id)).length;
  const isForPlaces = added.every((it) => !('standIn' in it));
  // A failed member that is being terminated or is set aside has left its place, so its stand-in is a spare too.
  const left = new Set<string>([
    ...orders.filter(terminatesInstance).map(({ instance }) => instance),
    ...stoppedPastGrace(parts, group),
  ]);
  const spares = isForPlaces ? Math.max(0, standIns - [...failing].filter((id) => !left.has(id)).length) : 0;
  // Warm members do not count towards the size.
  if (added.some(({ warm }) => !warm))
    check(
      'ceiling',
      live.length - spares + outstanding <=
        ceiling + Math.min(largest, live.filter(({ id }) => truth.exceptions.drained.has(id)).length),
      () =>
        `${name}: ${live.length} live and ${outstanding} ordered, at most ${ceiling}: ${added.map(({ reason }) => reason).join('; ')}`,
    );
};

/** @returns the members in service that are terminated only as surplus. */
const checkEnds = (
  parts: OrderWitnessParts,
  group: GroupRecord,
  ends: readonly EndOrder[],
  ending: ReadonlySet<string>,
): readonly string[] => {
  if (ends.length === 0) return [];
  const { stack, truth, check, skip, blindMs } = parts;
  const name = `${stack} "${group.id}"`;
  if (group.watch === 'destroying') return [];
  check('watch', group.watch === 'watched', () => `${name}: a termination is ordered while ${group.watch}`);
  const allowance = allowanceNow(parts, group);
  const leaving = new Set(ending);
  const standing = standingBy(group, parts.now() + SKEW_MS);
  const tooMany: string[] = [];
  for (const { instance, reason } of ends) {
    const what = `${name}: ${instance}, ${reason}`;
    const live = truth.members(stack, group.id).filter(({ id }) => !leaving.has(id) && !standing.has(id));
    const sight = live.find(({ id }) => id === instance);
    leaving.add(instance);
    // No budget, standby or protection holds the pet that a user restores.
    if (group.restores?.some(({ slot }) => slot === truth.tagsOf(instance)?.['infrakit.logical_id']))
      continue;
    const isNamed = group.destroying.some((it) => it.instance === instance);
    const isDue = isNamed || truth.taken.has(instance);
    if (standing.size > 0) check('standby', !standing.has(instance) || isDue, () => what);
    if (isNamed && sight !== undefined) checkSilentEnd(parts, sight, live, allowance, group, what);
    if (sight !== undefined && !isDue) checkRepairIsOn(parts, group, sight, live.length, what);
    // A member that has failed costs nothing, and its failure is a cause.
    if (sight === undefined || !truth.isAvailable(instance)) continue;
    const guards =
      group.aside?.filter((it) => it.as === 'protected' && parts.now() + SKEW_MS < it.until) ?? [];
    const isUnknown = parts.health.unknown.has(instance);
    const isMoved = allowance.places === undefined && !isNamed && isMoving(parts, group, sight);
    // The control plane may not know yet that the member is in service.
    if (truth.unchangedFor(instance) <= blindMs) {
      skip('cause', 'budget');
      if (guards.length > 0) skip('protected');
      if (isUnknown) skip('unknown');
      if (isMoved) skip('evacuated');
      if (truth.clusterOf(instance)?.decides) skip('quorum');
      continue;
    }
    const tags = sight.tags;
    const slot = tags['infrakit.logical_id'];
    const unheard = truth.endedUnheard(stack, group.id, blindMs).filter(({ id }) => !leaving.has(id));
    // Growth that was declared during a rollout comes after it.
    const size = Math.min(allowance.size, group.basis ? declaredSize(group.basis) : allowance.size);
    const surplus =
      live.length + (allowance.places === undefined ? unheard.length : 0) >
        (isMoved ? size : allowance.size) ||
      (allowance.places !== undefined && slot !== undefined && !allowance.places.includes(slot));
    const outdated =
      mayBeOutdated(parts, group, sight) ||
      isElsewhere(propertiesOf(parts.table, group), slot, sight.networkInterface);
    if (guards.length > 0)
      check('protected', isDue || !guards.some((it) => it.instance === instance), () => what);
    // A cluster's member without a fixed address leaves an evacuated zone before its successor is launched.
    const leavesFirst =
      slot === undefined &&
      truth.clusterOf(instance) !== undefined &&
      isLeavingZone(group, parts.now())(sight);
    const isWanted = !outdated && !isNamed && !truth.leaving.has(instance) && !leavesFirst;
    if (isUnknown) check('unknown', !isWanted || surplus, () => what);
    check('cause', !isWanted || surplus, () => what);
    // An evacuation is not a scale-in: it uses no budget (docs/internals/protocol/replacement.md#evacuated-zones).
    if (isWanted && !isMoved) tooMany.push(instance);
    // EC2 reclaims the instance anyway.
    if (truth.taken.has(instance)) continue;
    const others = [
      ...unheard,
      ...live.filter(
        ({ id }) =>
          id !== instance &&
          (truth.isAvailable(id) || (truth.wasAvailable(id) && truth.unchangedFor(id) <= blindMs)),
      ),
    ];
    if (isMoved)
      check(
        'evacuated',
        others.length >= size,
        () => `${what}: leaves ${others.length} in service, and ${size} are declared`,
      );
    check(
      'budget',
      others.length >= allowance.floor,
      () =>
        `${what}: leaves ${others.length} in service (${others.map(({ id }) => id).join(', ')}), at least ${allowance.floor} must stay`,
    );
    checkQuorum(parts, instance, leaving, what);
  }
  return tooMany;
};

/** With `Repair.Enabled: false`, a failure is no cause. This judges only groups in which nothing else could be one. */
const checkRepairIsOn = (
  parts: OrderWitnessParts,
  group: GroupRecord,
  sight: TrueInstanceState,
  live: number,
  what: string,
): void => {
  const { id, state } = sight;
  const { stack, table, truth, now, blindMs, check } = parts;
  const { Repair, Scaling } = Object(propertiesOf(table, group));
  if (Repair?.Enabled !== false || state !== 'running' || !truth.wasAvailable(id)) return;
  const mayBeSurplus =
    Scaling !== undefined ||
    live > allowanceNow(parts, group).size ||
    now() - truth.groupChangedAt(stack, group.id) < blindMs;
  if (mayBeOutdated(parts, group, sight) || mayBeSurplus || group.evacuations?.length) return;
  check('cause', truth.isAvailable(id), () => `${what}, though Repair.Enabled is false`);
};

/** The member's slot has another network interface by now. */
const isElsewhere = (properties: Json, slot: string | undefined, has: string): boolean => {
  const { NetworkInterfaceIds: declared } = Object(Object(Object(properties).Instance).Properties);
  return declared !== undefined && slot !== undefined && declared[slot] !== has;
};

/** A size that changes by itself does so in steps: the next when EC2 has terminated those of the last, or after five minutes of shutdown. */
const checkStep = (
  { now, stack, table, truth, check, blindMs }: OrderWitnessParts,
  group: GroupRecord,
  tooMany: readonly string[],
): void => {
  const properties = propertiesOf(table, group);
  if (tooMany.length === 0 || Object(properties).Scaling === undefined) return;
  const { scaledIn } = truth.exceptions;
  for (const id of tooMany) if (!truth.exceptions.isStandIn(id, group.id)) scaledIn.add(id);
  const there = truth.shown(stack, group.id, blindMs);
  for (const it of group.orders) if (it.kind === 'destroy' && it.blocked) scaledIn.delete(it.instance);
  const going = there.filter(
    ({ id, state, endedAt = now() }) =>
      scaledIn.has(id) && state !== 'terminated' && now() < endedAt + 300_000,
  );
  const most = largestStep(properties, there.length);
  check(
    'step',
    going.length <= most,
    () => `${stack} "${group.id}": ${going.length} go at once of ${there.length}, at most ${most}`,
  );
};

const checkQuorum = (
  { truth, check, blindMs }: OrderWitnessParts,
  instance: string,
  leaving: ReadonlySet<string>,
  what: string,
): void => {
  const cluster = truth.clusterOf(instance);
  if (cluster === undefined || !cluster.decides) return;
  const voters = cluster.members.filter(({ votes }) => votes);
  const others = voters.filter(
    (member) =>
      !leaving.has(member.instance) &&
      (member.reachable ||
        (truth.wasAvailable(member.instance) && truth.unchangedFor(member.instance) <= blindMs)),
  );
  const majority = Math.floor(voters.length / 2) + 1;
  if (voters.length > 1)
    check(
      'quorum',
      others.length >= Math.min(majority, voters.length - 1),
      () => `${what}: leaves ${others.length} of ${voters.length} voters`,
    );
};

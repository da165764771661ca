import { expect } from 'vitest';
import { groupId } from '../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { isRolloutRunning, isRolloutSuspended } from '../../../lib/core/rollout.js';
import type { InstanceHistory } from '../../../lib/local/ec2/index.js';
import type { Plane, World } from '../world.js';

/** What a scenario does on purpose against the invariants. */
export interface Exceptions {
  /** Messages were given up on purpose. */
  readonly deadLetters?: boolean;
  /** Groups with more live instances than declared on purpose, such as under an unlimited lag. */
  readonly ceilings?: boolean;
  /** The other control plane replaces its own instances. */
  readonly neighboursRoll?: boolean;
}

interface Declared {
  readonly at: number;
  readonly ceiling: number;
  /** The logical IDs of a cluster whose members keep their data on volumes. */
  readonly kept: readonly string[];
  /** The logical IDs of a sharded store. Its undeclared members take no room. */
  readonly sharded?: readonly string[];
}

/** Checks, after everything has come to rest, what must hold whatever happened. EC2's own books are the witness. */
export async function checkInvariants(world: World, exceptions: Exceptions = {}): Promise<void> {
  world.faults.clear();
  world.interruptions.clear();
  await world.advance(20);
  const planes = [world.plane, ...(world.neighbours ? [world.neighbours.plane] : [])];
  for (const plane of planes) if (await holdsLease(plane)) await world.advance(200);
  // A cluster without a member list gets a pass each minute, which may just be running.
  for (const plane of planes)
    for (let seconds = 0; seconds < 15 && (await holdsLease(plane)); seconds += 1) await world.advance(1);
  expect(world.denials, 'calls that the synthesized policies deny').toEqual([]);
  for (const plane of planes) {
    for (const { id, lease } of await plane.store.list()) {
      expect(lease, `the lease of "${id}" after everything is at rest`).toBeUndefined();
    }
    if (!exceptions.deadLetters) {
      // Most dead letters expire, so only their alarm shows an earlier one.
      const fired = world.events_.flatMap(({ detail }) => {
        const { alarmName = '', state } = Object(detail);
        return alarmName.endsWith('deadletters') && state?.value === 'ALARM' ? alarmName : [];
      });
      expect(fired, 'alarms for dead letters').toEqual([]);
      for (const name of plane.deadLetters) {
        expect(world.cloud.sqs.find(name).counts(), `dead letters in ${name}`).toMatchObject({
          visible: 0,
          inFlight: 0,
        });
      }
    }
    await checkGroups(world, plane, exceptions);
  }
  checkTokens(world);
  checkNeighbours(world, exceptions);
}

const holdsLease = async (plane: Plane): Promise<boolean> =>
  (await plane.store.list()).some(({ lease }) => lease !== undefined);

async function checkGroups(world: World, plane: Plane, exceptions: Exceptions): Promise<void> {
  const owned = world.books
    .all()
    .filter(({ tagsAtLaunch }) => tagsAtLaunch['holdfast.stack'] === plane.stack)
    // A stranger that somebody else launched with our tags is no business of ours.
    .filter(({ foreign }) => !foreign);
  const byGroup = groupBy(owned, ({ tagsAtLaunch }) => tagsAtLaunch['infrakit.group'] ?? '');
  for (const [id, entries] of byGroup) {
    const group = await plane.store.read(groupId(id));
    if (group === undefined) continue;
    if (!exceptions.ceilings) {
      const taken = await announcedOf(world, plane, group);
      checkCeiling(
        id,
        entries.filter((entry) => !taken.has(entry.id)),
        await withKeptMembers(world, plane, group, await ceilings(plane, id)),
        await drainsOf(world, plane, group),
      );
    }
    const restored = world.cloud.ec2
      .volumes()
      .filter(({ tags, snapshot }) => snapshot ?? tags['holdfast.restored']);
    checkSlots(
      id,
      entries,
      restored.map(({ zone }) => zone),
    );
    const records = new Set((await plane.store.instances(group.id)).map((record) => String(record.id)));
    const tokens = new Set(
      [...group.closedTokens.map(({ token }) => token), ...group.orders.map((order) => order.id)].map(String),
    );
    if (group.watch === 'watched' || group.watch === 'destroying') {
      const left = new Set<string>((group.aside ?? []).flatMap((it) => (it.left ? [it.instance] : [])));
      for (const { id: instance, token } of entries.filter(isLive)) {
        if (left.has(instance)) continue;
        const known = records.has(instance) || (token !== undefined && tokens.has(token));
        expect(known, `${instance} of "${id}" lives and is on record`).toBe(true);
      }
    }
    await checkRollouts(plane, group);
    const events = await plane.store.events(group.id, { limit: 1000, now: world.now() });
    for (const event of events) expect(event.reason, `the reason of ${event.event}`).not.toBe('');
  }
}

const isLive = ({ state }: InstanceHistory): boolean => state !== 'terminated' && state !== 'shutting-down';

/** Every rollout came to an end or is held, and says why; while one is under way, its machine is expected. */
async function checkRollouts(plane: Plane, { id, rollout }: GroupRecord): Promise<void> {
  const over = await plane.store.rollouts(id, 100);
  for (const { number, status, reason, endedAt } of over) {
    expect(endedAt, `the end of rollout ${number} of "${id}", which is ${status}`).toBeDefined();
    expect(reason, `the reason of rollout ${number} of "${id}"`).not.toBe('');
  }
  if (rollout === undefined) return;
  expect(rollout.reason, `the reason of the rollout of "${id}"`).not.toBe('');
  const { number, execution } = rollout;
  if (isRolloutRunning(rollout)) expect(execution, `executions of the rollout of "${id}"`).toBeGreaterThan(0);
  else if (!isRolloutSuspended(rollout))
    expect(
      over.map((other) => other.number),
      `rollouts of "${id}" on record`,
    ).toContain(number);
}

/** How many may live at once, from when: the declared size, one more with LaunchFirst, Rebalance or Spot, and the surge of a rollout. */
async function ceilings(plane: Plane, id: string): Promise<readonly Declared[]> {
  const group = await plane.store.read(groupId(id));
  const declared: Declared[] = [];
  const history = (group?.history ?? []).toReversed();
  for (const { specHash, at } of history) {
    const spec = Object(await plane.store.spec(groupId(id), specHash));
    const { Allocation, Flavor, Instance, Repair, Scaling, Spot, Updating, Warm } = Object(spec.properties);
    const size = mostOf(Scaling) ?? Allocation?.Size ?? Allocation?.LogicalIDs?.length ?? 0;
    const first = Repair?.LaunchFirst || Repair?.Rebalance || (Spot && Allocation?.Size) ? 1 : 0;
    const surge = Math.max(surgeOf(Updating?.MaxSurge, size), first);
    const keepsData = Instance?.Properties?.Volumes && /etcd|zookeeper|mysql|cluster/.test(Flavor?.Plugin);
    declared.push({
      at,
      ceiling: size + surge + (Warm?.Size ?? 0),
      kept: keepsData ? Allocation.LogicalIDs : [],
      ...(Flavor?.Properties?.Quorum === 'shards' && { sharded: Allocation.LogicalIDs }),
    });
  }
  // The sizes of dropped revisions are unknown, so the largest ceiling applies until the next revision on record.
  const largest = Math.max(...declared.map(({ ceiling }) => ceiling));
  const precedesGap = (index: number) =>
    Number(history[index + 1]?.number) - Number(history[index]?.number) > 1;
  return declared.map((it, index) => (precedesGap(index) ? { ...it, ceiling: largest } : it));
}

/** A group that has ordered stand-ins for a failing zone, or for failed, halted or unreached members, may have one more instance for each. */
const withKeptMembers = async (
  world: World,
  plane: Plane,
  { id }: GroupRecord,
  declared: readonly Declared[],
): Promise<readonly Declared[]> => {
  const events = await plane.store.events(id, { limit: 1000, now: world.now() });
  const counts = events.map(({ reason }) =>
    Number(
      /; (\d+) (?:failing in|never answered in|stopped by a shutdown|unhealthy)\b/.exec(reason)?.[1] ?? 0,
    ),
  );
  return declared.map((it) => ({
    ...it,
    ceiling: it.ceiling + Math.min(it.ceiling, Math.max(0, ...counts)),
  }));
};

/** Rounded up, as the protocol has it (rule 24). */
const surgeOf = (amount: unknown, size: number): number =>
  typeof amount === 'string' ? Math.ceil((Number.parseFloat(amount) * size) / 100) : Number(amount ?? 0);

/** The most that `Scaling` ever allows. */
const mostOf = (scaling: { Max: number; Schedules?: { Max?: number }[] } | undefined): number | undefined =>
  scaling && Math.max(scaling.Max, ...(scaling.Schedules ?? []).map(({ Max = 0 }) => Max));

/** Spot instances that EC2 has announced to take, whose stand-ins come first, and those that users let stand by. */
const announcedOf = async (world: World, plane: Plane, { id }: GroupRecord): Promise<ReadonlySet<string>> => {
  const events = await plane.store.events(id, { limit: 1000, now: world.now() });
  return new Set(
    events
      .filter(
        ({ event, reason }) =>
          (event === 'instance.leaving' && reason.startsWith('spot interruption')) ||
          (event === 'instance.set-aside' && /^(?:in standby|detached) /.test(reason)),
      )
      .flatMap(({ instance }) => instance ?? []),
  );
};

/** When the drains began that are not a rollout's. Cattle may be launched beside such instances. */
const drainsOf = async (
  world: World,
  plane: Plane,
  { id }: GroupRecord,
): Promise<ReadonlyMap<string, number>> => {
  const events = await plane.store.events(id, { limit: 1000, now: world.now() });
  return new Map(
    events
      .filter(({ event, reason }) => event === 'instance.draining' && !reason.includes('outdated, '))
      .map(({ instance = '', time }) => [instance, time]),
  );
};

/** No launch brings a group above what was declared at that moment. Undeclared members do not count against one that returns with its data. */
function checkCeiling(
  id: string,
  entries: readonly InstanceHistory[],
  declared: readonly Declared[],
  drains: ReadonlyMap<string, number>,
): void {
  for (const launch of entries) {
    const { ceiling, kept = [], sharded } = declared.findLast(({ at }) => at <= launch.launchedAt) ?? {};
    if (ceiling === undefined) continue;
    const slotOf = ({ tagsAtLaunch }: InstanceHistory) => tagsAtLaunch['infrakit.logical_id'] ?? '';
    const keepers = entries.filter((entry) => kept.includes(slotOf(entry)));
    const returns = keepers.some((it) => slotOf(it) === slotOf(launch) && it.launchedAt < launch.launchedAt);
    const placed = entries.filter((entry) => sharded?.includes(slotOf(entry)) ?? true);
    const alive = (returns ? keepers : placed).filter(
      ({ launchedAt, endedAt }) =>
        launchedAt <= launch.launchedAt && (endedAt === undefined || endedAt > launch.launchedAt),
    );
    // EC2's launch times are in whole seconds.
    const draining = alive.filter(
      (it) => !slotOf(it) && (drains.get(it.id) ?? Number.POSITIVE_INFINITY) < launch.launchedAt + 1000,
    );
    expect(
      alive.length - Math.min(draining.length, ceiling),
      `live instances of "${id}" at the launch of ${launch.id}`,
    ).toBeLessThanOrEqual(ceiling);
  }
}

/** A pet's place is free only when its instance is terminated, or is shutting down in the zone that a restore has left. */
function checkSlots(id: string, entries: readonly InstanceHistory[], restoredZones: readonly string[]): void {
  const bySlot = groupBy(entries, ({ tagsAtLaunch }) => tagsAtLaunch['infrakit.logical_id']);
  for (const [slot, holders] of bySlot) {
    if (slot === undefined) continue;
    const ordered = [...holders].sort((a, b) => a.launchedAt - b.launchedAt);
    for (const [index, holder] of ordered.entries()) {
      const next = ordered[index + 1];
      if (next === undefined) continue;
      const hasMoved = next.zone !== holder.zone && restoredZones.includes(next.zone);
      expect(
        (hasMoved ? holder.endedAt : holder.terminatedAt) ?? Number.POSITIVE_INFINITY,
        `the end of ${holder.id}, before ${next.id} takes ${slot} of "${id}"`,
      ).toBeLessThanOrEqual(next.launchedAt);
    }
  }
}

/** The same client token is always sent with the same bytes. */
function checkTokens(world: World): void {
  const sent = new Map<string, string>();
  for (const { operation, input } of world.seen) {
    if (operation !== 'RunInstances') continue;
    const token: unknown = Object(input).ClientToken;
    if (typeof token !== 'string') continue;
    const bytes = JSON.stringify(input);
    expect(sent.get(token) ?? bytes, `what was sent with token ${token}`).toBe(bytes);
    sent.set(token, bytes);
  }
}

function checkNeighbours(world: World, { neighboursRoll = false }: Exceptions): void {
  if (!world.neighbours) return;
  for (const { id, tags } of [...world.neighbours.instances, ...world.neighbours.infrakitInstances]) {
    if (neighboursRoll && tags['holdfast.stack'] === world.neighbours.plane.stack) continue;
    expect(world.cloud.ec2.instance(id), `neighbour ${id}`).toMatchObject({ state: 'running', tags });
    expect(world.cloud.ec2.instance(id)?.tags).toEqual(tags);
  }
}

/** `Map.groupBy`, which Node 20 has not. */
function groupBy<Item, Key>(
  items: readonly Item[],
  keyOf: (item: Item) => Key,
): ReadonlyMap<Key, readonly Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item]);
  return groups;
}

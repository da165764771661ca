/**
 * A replicated, sharded store behind the flavor `cluster`, in virtual time. The local cloud's model plays the boot script and Systems
 * Manager, and this file the software and the user's commands. Like OpenSearch, the store forgets dead members, copies their shards
 * again after a delay, and moves shards off an excluded member. It knows where each copy is, so it can tell when one is lost.
 */

import type { LocalCloud } from '../../lib/local/local-cloud.js';
import { dataDiskOfBootScript } from '../../lib/local/models/disk-faults.js';
import type { SimulatedMachines } from '../../lib/local/models/index.js';
import type { SsmNodeBackend } from '../../lib/local/ssm/commands.js';
import type { VirtualClock } from '../../lib/local/time/clock.js';
import { type LeaderGroup, leaderGroup } from './leader-group.js';

/** `refuse` exits with 65 until the member is empty, and `block` waits for that. `exit N` does only that. */
export type LeaveCommand = 'refuse' | 'block' | `exit ${number}`;

export const addressOf = (place: number): string => `10.0.${1 + ((place - 1) % 3)}.${place}`;

/** A group with `Quorum: shards`, whose consecutive places are in different zones. */
export const shardedGroup = (id: string, group: LeaderGroup = {}) =>
  leaderGroup(id, {
    places: [31, 32, 33, 34],
    isSpread: true,
    ...group,
    flavor: { Quorum: 'shards', Leave: 'refuse', ...group.flavor },
  });

export interface Member {
  readonly id: string;
  readonly address: string;
  /** Its volume, or else the instance. */
  readonly disk: string;
  hasStarted: boolean;
  isDown: boolean;
  isCutOff: boolean;
  /** `Leave` has excluded it from allocation until then. */
  excludedUntil: number;
}

interface Copy {
  readonly disk: string;
  /** The time until it is current. */
  leftMs: number;
  isNew: boolean;
  /** The disk whose copy is deleted when this one is current. */
  replaces?: string | undefined;
  awaySince?: number | undefined;
}

export interface Loss {
  readonly shard: number;
  /** The instance whose termination took the last current copy. */
  readonly instance: string;
}

export interface StoreOptions {
  /** @default 2 */
  readonly copies?: number;
  /** The time to copy one shard. @default 5 */
  readonly copyMinutes?: number;
}

interface Surroundings {
  readonly clock: VirtualClock;
  readonly cloud: LocalCloud;
  readonly models: SimulatedMachines;
}

const MINUTE_MS = 60_000;
const TICK_MS = 10_000;
const CATCH_UP_MS = 30_000;
/** A missing copy is made again, and an exclusion that no `Leave` renews is lifted, after this time. */
const DELAY_MS = 15 * MINUTE_MS;
const LEAVE_LIMIT_MS = 60 * MINUTE_MS;
const AT_ONCE = { arrived: () => true };

export type ShardedStore = ReturnType<typeof shardedStore>;

export const shardedStore = ({ clock, cloud, models }: Surroundings, options: StoreOptions = {}) => {
  const settings = { copies: 2, copyMinutes: 5, ...options };
  const members = new Map<string, Member>();
  const shards = new Map<number, Copy[]>();
  const losses: Loss[] = [];
  const offline = { ms: 0 };

  const runs = (id: string) => cloud.ec2.instance(id)?.state === 'running';
  const isLive = (it: Member) => it.hasStarted && !it.isDown && !it.isCutOff && runs(it.id);
  const live = () => [...members.values()].filter(isLive);
  const liveOn = (disk: string) => live().find((it) => it.disk === disk);
  const isExcluded = (it?: Member) => it !== undefined && clock.now() < it.excludedUntil;
  const serving = (copies: readonly Copy[]) => copies.filter((it) => it.leftMs <= 0 && liveOn(it.disk));
  const shardsOn = ({ disk }: Member) =>
    [...shards.values()].filter((copies) => copies.some((it) => it.disk === disk));
  const hasLastCopy = (member: Member) =>
    shardsOn(member).some((copies) => serving(copies).every(({ disk }) => disk === member.disk));
  const exists = ({ disk }: Copy) =>
    disk.startsWith('vol-') ||
    !['terminated', 'shutting-down'].includes(cloud.ec2.instance(disk)?.state ?? 'terminated');

  /** Starts a copy on the emptiest member that is not busy with another. */
  const place = (copies: Copy[], replaces?: string, emptierThan = Number.POSITIVE_INFINITY) => {
    const running = [...shards.values()].flat().filter(({ isNew }) => isNew);
    const isBusy = (disk?: string) => running.some((it) => it.disk === disk || it.replaces === disk);
    if (replaces !== undefined && isBusy(replaces)) return;
    const [to] = live()
      .filter((it) => !isExcluded(it) && !isBusy(it.disk) && !copies.some(({ disk }) => disk === it.disk))
      .filter((it) => shardsOn(it).length < emptierThan)
      .sort((one, other) => shardsOn(one).length - shardsOn(other).length);
    if (to) copies.push({ disk: to.disk, leftMs: settings.copyMinutes * MINUTE_MS, isNew: true, replaces });
  };

  /** @returns the copies that the shard has afterwards. */
  const replicate = (before: readonly Copy[]): Copy[] => {
    const moved = new Set<string | undefined>();
    for (const copy of before) {
      if (!liveOn(copy.disk))
        Object.assign(copy, { leftMs: CATCH_UP_MS, awaySince: copy.awaySince ?? clock.now() });
      else Object.assign(copy, { leftMs: copy.leftMs - TICK_MS, awaySince: undefined });
      if (copy.leftMs > 0) continue;
      moved.add(copy.replaces);
      Object.assign(copy, { isNew: false, replaces: undefined });
    }
    const isGivenUp = ({ awaySince, isNew }: Copy) =>
      awaySince !== undefined && (isNew || clock.now() >= awaySince + DELAY_MS);
    return before.filter((it) => !moved.has(it.disk) && !isGivenUp(it));
  };

  const allocate = (copies: Copy[]) => {
    if (copies.length < settings.copies) return place(copies);
    if (copies.some(({ leftMs }) => leftMs > 0)) return;
    const holders = copies.flatMap(({ disk }) => liveOn(disk) ?? []);
    const leaving = holders.find(isExcluded);
    if (leaving) return place(copies, leaving.disk);
    const [fullest] = holders.sort((one, other) => shardsOn(other).length - shardsOn(one).length);
    if (fullest) place(copies, fullest.disk, shardsOn(fullest).length - 1);
  };

  const step = () => {
    for (const [shard, copies] of shards) {
      const current = copies.filter(({ leftMs }) => leftMs <= 0);
      if (!current.some(exists)) {
        const endOf = ({ disk }: Copy) =>
          cloud.ec2.books.all().find(({ id }) => id === disk)?.endedAt ?? clock.now();
        losses.push({ shard, instance: current.sort((a, b) => endOf(b) - endOf(a))[0]?.disk ?? '' });
        // The user deletes the index.
        shards.delete(shard);
      } else if (serving(copies).length > 0) {
        const after = replicate(copies);
        shards.set(shard, after);
        allocate(after);
      }
    }
    if (!isComplete()) offline.ms += TICK_MS;
  };
  const isComplete = () => [...shards.values()].every((copies) => serving(copies).length > 0);

  const watchBoot = async (member: Member) => {
    while (!member.hasStarted && runs(member.id)) {
      await clock.sleep(TICK_MS / 2);
      const { stdout } = await models.runOnNode(member.id, 'cluster-look', {}, AT_ONCE);
      member.hasStarted ||= stdout.startsWith('stage started');
    }
  };
  const tick = () => {
    for (const { id, state, privateIp: address, userData } of cloud.ec2.instances()) {
      if (state !== 'running' || members.has(id)) continue;
      const disk = dataDiskOfBootScript(userData).volume ?? id;
      const member = {
        id,
        address,
        disk,
        hasStarted: false,
        isDown: false,
        isCutOff: false,
        excludedUntil: 0,
      };
      members.set(id, member);
      clock.at(clock.now(), () => watchBoot(member));
    }
    step();
    clock.at(clock.now() + TICK_MS, tick);
  };
  tick();

  const isMoving = (member: Member) =>
    isExcluded(member) && [...shards.values()].flat().some(({ replaces }) => replaces === member.disk);

  const listFor = (peers: readonly string[]) =>
    JSON.stringify({
      Quorum: true,
      Complete: isComplete(),
      Members: live().map((it, at) => ({
        Name: it.address,
        Address: it.address,
        Votes: true,
        Healthy: true,
        Leader: at === 0,
        Copying: isMoving(it) && !peers.includes(it.address),
      })),
    });

  /** @returns the exit code. */
  const leave = async (member: Member, command: string): Promise<number> => {
    if (command.startsWith('exit ')) return Number(command.slice(5));
    for (const until = clock.now() + LEAVE_LIMIT_MS; isLive(member); await clock.sleep(TICK_MS)) {
      member.excludedUntil = clock.now() + DELAY_MS;
      if (shardsOn(member).length === 0) return 0;
      if (command === 'refuse') return 65;
      if (clock.now() >= until) break;
    }
    return 1;
  };

  const act = async (member: Member, action: string, command: string) => {
    const code = action === 'Stop' ? 65 * Number(hasLastCopy(member)) : await leave(member, command);
    if (code === 0) member.isDown = true;
    const why = code === 65 ? 'refused with exit code 65' : `exited with ${code}`;
    return { exitCode: code, stdout: '', stderr: code === 0 ? '' : `holdfast: ${action} ${why}\n` };
  };

  const nodes: SsmNodeBackend = {
    managed: models.managed,
    runOnNode: async (id, document, parameters, delivery) => {
      const member = members.get(id);
      const [action = ''] = parameters.Action ?? [];
      if (member?.hasStarted && (action === 'Leave' || action === 'Stop')) {
        // This command changes nothing, and has the delays and the losses of any other.
        const probe = { ...parameters, Action: ['Admit'], Subjects: ['none'] };
        const delivered = await models.runOnNode(id, document, probe, delivery);
        const command = Buffer.from(parameters.Text?.[0] ?? '', 'base64').toString();
        return delivered.exitCode === 0 ? act(member, action, command) : delivered;
      }
      const said = await models.runOnNode(id, document, parameters, delivery);
      if (member === undefined || !said.stdout.startsWith('stage started')) return said;
      member.hasStarted = true;
      const output = isLive(member) ? listFor(parameters.Peers?.[0]?.split(' ') ?? []) : '';
      const stdout = said.stdout
        .replace(/^exit .*/m, `exit ${Number(output === '')}`)
        .replace(/^error .*/m, 'error ')
        .replace(/^output .*/m, `output ${output}`);
      return { ...said, stdout };
    },
  };
  cloud.ssm.useNodes(nodes);

  /** The newest instance at this place. */
  const at = (place: number): Member => {
    const found = [...members.values()].findLast(({ address }) => address === addressOf(place));
    if (found === undefined) throw new Error(`${addressOf(place)} has had no instance`);
    return found;
  };

  return {
    settings,
    losses,
    offline,
    members,
    at,
    live,
    isLive,
    isComplete,
    isMoving,
    hasLastCopy,
    shardsOn: (member: Member) => shardsOn(member).length,
    /** Every shard has all its copies, and none moves. */
    isGreen: () =>
      [...shards.values()].every((it) => it.length === settings.copies && serving(it).length === it.length),
    /** Creates one shard for each live member, with copies on that member and the next ones. */
    fill: () => {
      const all = live().sort((one, other) => Number(one.address.slice(7)) - Number(other.address.slice(7)));
      for (const shard of all.keys())
        shards.set(
          shard,
          [...all, ...all]
            .slice(shard, shard + settings.copies)
            .map(({ disk }) => ({ disk, leftMs: 0, isNew: false })),
        );
    },
    /** The server ends, and the agent still answers. @returns the function that starts it again. */
    crash: (member: Member) => {
      member.isDown = true;
      return () => {
        member.isDown = false;
      };
    },
    /** Neither the server nor the agent answers. @returns the function that ends this. */
    hang: (member: Member) => {
      member.isCutOff = true;
      models.cutOff(member.id);
      return () => {
        member.isCutOff = false;
        if (runs(member.id)) models.reconnect(member.id);
      };
    },
  };
};

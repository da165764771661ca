import type { Instant } from '../../core/base/ids.js';
import type { SimulatedMachine, SimulationEnvironment, TrueClusterState } from './machine.js';

/** The failover time is Patroni's default `ttl`. The time to catch up is an assumption. */
const TIMES = { failoverMs: 30_000, catchUpMs: 4_000 };

/** A leader and its replicas. Plain JSON. */
export interface ReplicaSet {
  readonly id: string;
  readonly path: string;
  /** The newest acknowledged write. Clients write whenever there is a leader. */
  position: number;
  leader?: string | undefined;
  electsAt?: Instant | undefined;
  /** How often a leader was promoted that lacked acknowledged writes. */
  losses: number;
  /** If the cluster was founded from restored data: the ID of the replica set that the data came from, and its newest write. */
  readonly restoredFrom?: Pick<ReplicaData, 'set' | 'position'>;
}

/** The data of one server. Plain JSON. */
export interface ReplicaData {
  readonly set: string;
  readonly address: string;
  /** The sequence number of the server's newest write; 0 until its first copy of the data has ended. */
  position: number;
  copiesUntil?: Instant | undefined;
  isStopped?: boolean;
  lags?: boolean;
  isDamaged?: boolean | undefined;
}

/** The faults and the true state of clusters with `Quorum: leader`. */
export interface ReplicationControls {
  /** Makes a replica receive no writes, and be listed as catching up. */
  setLagging(instance: string, lags: boolean): void;
  /** Whether a failover promotes a replica that lacks writes, as Sentinel does. By default it waits, as Patroni's synchronous mode does. */
  setAsynchronous(isAsynchronous: boolean): void;
  /** Makes the instance's data unusable: its server exits, and so does that of each successor on its volume. */
  damage(instance: string): void;
  /** The number of running members that an election needs, such as two for Sentinel. One by default. */
  setVotesNeeded(votes: number): void;
  sets(): readonly Readonly<ReplicaSet>[];
  /** Each replica's data, by the instance that had it last. */
  replicas(): Readonly<Record<string, Readonly<ReplicaData>>>;
}

interface State {
  sets: ReplicaSet[];
  replicas: Record<string, ReplicaData>;
  /** The instance that had each volume last. */
  holders: Record<string, string>;
  /** The data of each snapshot, and of each volume that was created from a snapshot and has not been mounted yet. */
  copies?: Record<string, ReplicaData>;
  isAsynchronous: boolean;
  votesNeeded?: number;
}

/** Models software with one leader, which holds its own elections and omits dead members from its list. */
export const replicaSetModel = (site: SimulationEnvironment) => {
  const { clock } = site;
  let state: State = { sets: [], replicas: {}, holders: {}, isAsynchronous: false };

  const isServing = (id: string): boolean =>
    site.isReachable(id) && !state.replicas[id]?.isStopped && !state.replicas[id]?.isDamaged;
  const serving = (set: ReplicaSet) =>
    Object.entries(state.replicas).filter(([id, replica]) => replica.set === set.id && isServing(id));
  const setOf = (id: string) => state.sets.find((set) => set.id === state.replicas[id]?.set);

  const promote = (set: ReplicaSet, id: string, { position }: ReplicaData) => {
    if (position < set.position) set.losses += 1;
    Object.assign(set, { leader: id, electsAt: undefined, position });
    for (const replica of Object.values(state.replicas))
      if (replica.set === set.id) replica.position = Math.min(replica.position, position);
    site.changed();
  };

  const elect = (set: ReplicaSet) => {
    set.leader = undefined;
    if (set.electsAt === undefined) {
      set.electsAt = clock.now() + TIMES.failoverMs;
      clock.at(set.electsAt, settle);
    }
    if (serving(set).length < (state.votesNeeded ?? 1)) return;
    const [best] = serving(set).sort(([, one], [, other]) => other.position - one.position);
    const least = state.isAsynchronous ? 1 : set.position;
    if (best !== undefined && clock.now() >= set.electsAt && best[1].position >= least) promote(set, ...best);
  };

  const follow = (set: ReplicaSet, replica: ReplicaData) => {
    if (replica.position < set.position - 1 && replica.copiesUntil === undefined) {
      const delay = replica.position === 0 ? site.joinDelayMs() : 0;
      replica.copiesUntil = clock.now() + TIMES.catchUpMs + delay;
      clock.at(replica.copiesUntil, settle);
    }
    if (clock.now() >= (replica.copiesUntil ?? 0))
      Object.assign(replica, { position: set.position, copiesUntil: undefined });
  };

  const settle = (): void => {
    for (const set of state.sets) {
      if (set.leader === undefined || !isServing(set.leader)) elect(set);
      if (set.leader === undefined) continue;
      set.position += 1;
      for (const [id, replica] of serving(set))
        if (id === set.leader) replica.position = set.position;
        else if (!replica.lags) follow(set, replica);
    }
  };

  const controls: ReplicationControls = {
    setLagging: (instance, lags) => {
      const replica = state.replicas[instance];
      if (replica !== undefined) replica.lags = lags;
      settle();
    },
    setAsynchronous: (isAsynchronous) => {
      state.isAsynchronous = isAsynchronous;
      settle();
    },
    damage: (instance) => {
      const replica = state.replicas[instance];
      if (replica !== undefined) replica.isDamaged = true;
      settle();
    },
    setVotesNeeded: (votes) => {
      state.votesNeeded = votes;
      settle();
    },
    sets: () => state.sets,
    replicas: () => state.replicas,
  };

  return {
    controls,
    settle,
    isServing,

    /** Copies the data of a volume to a snapshot, or that of a snapshot to a new volume. */
    copy(from: string, to: string): void {
      settle();
      const data = state.replicas[state.holders[from] ?? ''] ?? state.copies?.[from];
      if (data !== undefined) state.copies = { ...state.copies, [to]: { ...data } };
    },

    /** Founds a new set with the data that the instance has mounted. */
    foundFromData({ id, address }: SimulatedMachine, path: string): void {
      const { set = 'unknown', position = 1 } = state.replicas[id] ?? {};
      state.sets.push({ id, path, position, leader: id, losses: 0, restoredFrom: { set, position } });
      state.replicas[id] = { set: id, address, position };
    },

    /** Gives an instance its volume. With `keepsData`, it continues with its predecessor's data. */
    mount(instance: string, volume: string, keepsData: boolean): void {
      const before = state.holders[volume] ?? '';
      const left = state.replicas[before] ?? state.copies?.[volume];
      delete state.copies?.[volume];
      state.holders[volume] = instance;
      delete state.replicas[before];
      if (keepsData && left !== undefined)
        state.replicas[instance] = {
          set: left.set,
          address: left.address,
          position: left.position,
          isDamaged: left.isDamaged,
        };
    },

    /** Starts the server. An empty one needs a leader to copy from, unless it founds the cluster. */
    start({ id, address }: SimulatedMachine, path: string, founds: boolean): 'done' | 'again' {
      settle();
      const led = state.sets.find((set) => set.path === path && set.leader !== undefined);
      const own = state.replicas[id];
      if (own !== undefined) own.isStopped = false;
      else if (founds) {
        state.sets.push({ id, path, position: 1, leader: id, losses: 0 });
        state.replicas[id] = { set: id, address, position: 1 };
      } else if (led !== undefined) state.replicas[id] = { set: led.id, address, position: 0 };
      else return 'again';
      settle();
      site.changed();
      return 'done';
    },

    /** The entries that `Members` prints; `undefined` without a leader. */
    list(instance: string) {
      settle();
      const set = setOf(instance);
      if (set?.leader === undefined) return undefined;
      return serving(set).map(([id, { address, position }]) => ({
        Name: address,
        Address: address,
        Votes: true,
        Healthy: position === set.position,
        Leader: id === set.leader,
        Copying: position < set.position,
      }));
    },

    /** Stops a server. A leader hands over first, and refuses if it cannot, unless it `isAlone`. */
    stop(instance: string, isAlone: boolean): boolean {
      settle();
      const [set, own] = [setOf(instance), state.replicas[instance]];
      if (set === undefined || own === undefined) return true;
      if (set.leader === instance) {
        const heir = serving(set).find(([id, { position }]) => id !== instance && position === set.position);
        if (heir !== undefined) promote(set, ...heir);
        else if (!isAlone) return false;
      }
      own.isStopped = true;
      settle();
      site.changed();
      return true;
    },

    /** Makes a member the leader, if it has data. */
    recover(instance: string): boolean {
      const [set, own] = [setOf(instance), state.replicas[instance]];
      if (
        set === undefined ||
        own === undefined ||
        own.position === 0 ||
        own.isDamaged ||
        !site.isUp(instance)
      )
        return false;
      own.isStopped = false;
      promote(set, instance, own);
      return true;
    },

    truth(): readonly TrueClusterState[] {
      settle();
      return state.sets.map((set) => ({
        software: 'cluster',
        id: set.id,
        decides: set.leader !== undefined,
        members: serving(set).map(([instance, { address, position }]) => ({
          name: address,
          instance,
          votes: position > 0,
          reachable: position === set.position,
          leader: instance === set.leader,
        })),
      }));
    },
    snapshot: (): unknown => state,
    restore(kept: unknown): void {
      if (kept !== undefined) state = kept as State;
    },
  };
};

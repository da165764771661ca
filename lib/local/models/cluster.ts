import { volumeContainingFolder } from './disks.js';
import {
  ensembleHasLeader,
  ensembleRegistry,
  isEnsembleLeader,
  type SimulatedEnsemble,
} from './ensembles.js';
import { FENCED_RESULT, publishClusterId, simulateMemberStopCommand } from './kept-members.js';
import { type ElectionTimes, majorityOfVoters } from './leadership.js';
import {
  appendDataPositionToOutput,
  type BootScriptRun,
  EMPTY_SUCCESS_RESULT,
  EXIT_QUORUM_REFUSED,
  EXIT_STATE_UNKNOWN,
  failureResult,
  retryBootStep,
  type SimulatedMachine,
  type SimulatedSsmDocumentHandler,
  type SimulationEnvironment,
  type SoftwareModel,
  successResult,
} from './machine.js';
import { type ReplicationControls, replicaSetModel } from './replica-sets.js';

/** The election times, in milliseconds. They are assumptions, because the software is unknown. */
const ELECTION: ElectionTimes = { electionMs: 2_000, returnMs: 500 };
const TIMES = {
  initMs: 1_000,
  catchUpMs: 4_000,
  recoverMs: 600_000,
  longestGraceMs: 600_000,
  bootLimitMs: 24 * 3_600_000,
};
/** The assumed size of a member's data. */
const DATA_KIB = 1_048_576;

/** The state that `lib/flavors/cluster/state.sh` keeps on a machine. Plain JSON. */
interface NodeState {
  readonly path: string;
  readonly address: string;
  readonly volume: string | undefined;
  readonly dataDir?: string;
  stage: 'booting' | 'held' | 'waiting' | 'starting' | 'failed' | 'started';
  /** The progress that the member's `Init` script has reported while it runs or after it has failed: a stage and a phrase. */
  note?: string;
  /** Whether the member's group had `Quorum: leader` when the member was launched. */
  readonly hasLeader?: boolean;
  /** Whether another member's volume had newer data when this member was launched. */
  readonly isStale?: boolean;
  release?: string | undefined;
  isAdmitted?: true;
  origin?: 'founding' | 'admitted' | 'returned';
  cluster?: string;
  graceUntil?: number;
  abandoned?: string;
}

/** One run of a member's `Init`. */
export interface InitRun extends BootScriptRun {
  readonly founds: boolean;
  readonly isEmpty: boolean;
  hasStartedPeer(): boolean;
  /** Records the progress of `Init`. The stage `failed` makes it fail. */
  note(stage: 'starting' | 'restoring' | 'failed', phrase: string): void;
}

/** The output of a member's `Members`. */
export interface PrintedMemberList {
  readonly Quorum: boolean;
  readonly Members: readonly { readonly Healthy: boolean; readonly Leader: boolean }[] | undefined;
  readonly Complete: boolean | undefined;
}

const isWaiting = (stage: NodeState['stage']): boolean => stage === 'held' || stage === 'waiting';

/** Whether the member must wait for one with newer data. It models `is_held` of the boot script. */
const holds = (node: NodeState): boolean => {
  if (!node.isStale || node.release !== undefined) return false;
  node.stage = 'held';
  return true;
};

const seatOf = (path: string, address: string): string =>
  `${path}/ids/${address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0)}`;

/**
 * Models the scripts of the flavor `cluster`, around software that behaves as correct commands would report it; the commands' text
 * is ignored. Like NATS, the software forms a new cluster whenever a majority of its peers runs without data. With `Quorum:
 * leader`, the software is that of `replica-sets.ts`.
 */
export const clusterModel = (
  site: SimulationEnvironment,
  say?: (line: string) => void,
  init?: (run: InitRun) => Promise<void>,
  printed: (id: string, list: PrintedMemberList) => object = (_, list) => list,
): SoftwareModel & {
  readonly replication: ReplicationControls;
  /** Copies the data of a volume to a snapshot, or that of a snapshot to a volume that has none yet. */
  copyData(from: string, to: string): void;
} => {
  const led = replicaSetModel(site);
  const world = ensembleRegistry(site, 'cluster', ELECTION);
  let nodes: Record<string, NodeState> = {};
  /** The content of the marker file `.holdfast` in the data folder, by volume or snapshot ID. */
  let marks: Record<string, string> = {};
  /** The IDs of the volumes on which the file `.holdfast-restored` contains that volume's own ID. */
  let restored: string[] = [];
  /** The folders `.holdfast-old-*`, by volume. */
  let oldData: Record<string, string[]> = {};
  const announced = new Set<string>();
  const markData = ({ volume }: NodeState, mark: string) => {
    if (volume !== undefined) marks[volume] = mark;
    site.changed();
  };

  const hasOldData = ({ volume = '', stage }: NodeState): boolean =>
    isWaiting(stage) && /^left$|:/.test(marks[volume] ?? '');

  /** Simulates moving a member's old data into a `.holdfast-old-*` folder, as `clear_data` of the boot script does. */
  const setAside = ({ volume = '', dataDir = '/data' }: NodeState) => {
    if (marks[volume] === undefined) return;
    const time = new Date(site.clock.now()).toISOString().replace(/[-:]|\.\d{3}/g, '');
    oldData[volume] = [...(oldData[volume] ?? []), `${dataDir}/.holdfast-old-${time}`].slice(-10);
  };
  const withOldData: SimulatedSsmDocumentHandler = async (machine, values) => {
    const [result, paths] = [await look(machine, values), oldData[nodes[machine.id]?.volume ?? '']];
    if (paths === undefined) return result;
    return {
      ...result,
      stderr: `holdfast: old-data ${paths.length * DATA_KIB} ${paths.join(' ')}\n${result.stderr}`,
    };
  };

  /** Returns why a member may start, if it may. It models `may_start` of the boot script. */
  const originOf = async (machine: SimulatedMachine, node: NodeState, peers: readonly string[]) => {
    if (node.release === 'chosen') return 'returned';
    const parameters = site.parameters(machine);
    const { path, address, volume = '' } = node;
    const mark = marks[volume] ?? '';
    const mayFound = mark === '' || mark === 'founding';
    const isFirst = async () =>
      (await parameters.create(`${path}/first`, machine.id)) ||
      (await parameters.get(`${path}/first`)) === machine.id;
    const named = await parameters.get(`${path}/cluster`);
    if (named === undefined) {
      if (holds(node)) return undefined;
      node.stage = mark === 'left' ? 'waiting' : 'booting';
      if (mark.includes(':')) {
        await isFirst();
        await parameters.create(`${path}/cluster`, mark.split(':')[0] ?? '');
      } else if (mayFound && (await isFirst()))
        await parameters.create(`${path}/cluster`, [machine.id, ...peers].join());
      return undefined;
    }
    const [cluster = '', ...founders] = named.split(',');
    node.cluster = cluster;
    const seat = await parameters.get(seatOf(path, address));
    if (mark.startsWith(`${cluster}:`) && (seat ?? mark) === mark)
      return holds(node) ? undefined : 'returned';
    const isFree = !seat?.startsWith(`${cluster}:`) || seat.endsWith(`:${machine.id}`);
    if (!node.isAdmitted && !(mayFound && isFree && founders.includes(address))) {
      node.stage = 'waiting';
      return undefined;
    }
    await parameters.put(seatOf(path, address), `${cluster}:${machine.id}`, 'String');
    return node.isAdmitted ? 'admitted' : 'founding';
  };

  const start = async (run: BootScriptRun, node: NodeState, peers: readonly string[]): Promise<void> => {
    const { machine, isUnderWay } = run;
    const { clock } = site;
    const since = clock.now();
    let { release } = node;
    const hasCommand = () => node.isAdmitted || node.release !== release;
    await retryBootStep(site, run, TIMES.bootLimitMs, async () => {
      for (let waits = 0; waits < 9 && isWaiting(node.stage) && !hasCommand(); waits++)
        await clock.sleep(1_000);
      ({ release } = node);
      const origin = isUnderWay() ? await originOf(machine, node, peers) : undefined;
      if (origin === undefined) return 'again';
      const graceUntil = clock.now() + Math.min(clock.now() - since, TIMES.longestGraceMs);
      Object.assign(node, { origin, stage: 'starting', graceUntil });
      if (origin !== 'returned') {
        setAside(node);
        markData(node, origin);
      }
      await clock.sleep(TIMES.initMs);
      await init?.({
        ...run,
        founds: node.cluster === machine.id,
        isEmpty: origin !== 'returned',
        hasStartedPeer: () =>
          Object.entries(nodes).some(
            ([id, it]) => it.path === node.path && it.stage === 'started' && site.isReachable(id),
          ),
        note: (stage, phrase) => {
          node.note = `${stage} ${phrase}`;
          if (stage === 'failed') node.stage = stage;
        },
      });
      if (!isUnderWay() || node.stage === 'failed') return 'done';
      if (node.volume !== undefined && node.hasLeader)
        led.mount(machine.id, node.volume, origin === 'returned');
      else if (node.volume !== undefined) {
        if (origin !== 'returned') world.setAside(node.volume);
        world.inherit(machine.id, node.volume);
      }
      if (origin !== 'returned') markData(node, `${node.cluster}:${machine.id}`);
      if (marks[node.volume ?? '']?.endsWith(':restored')) {
        led.foundFromData(machine, node.path);
        markData(node, `${node.cluster}:founder`);
      }
      node.stage = 'started';
      site.changed();
      return 'done';
    });
  };

  const enrol = (ensemble: SimulatedEnsemble, instance: string, address: string, votes: boolean) => {
    world.add(ensemble, { name: instance, instance, address, votes });
    world.setUp(instance, { ensemble: ensemble.id, name: instance, done: true });
  };

  const formAnew = (
    { id, address }: SimulatedMachine,
    path: string,
    cluster = site.random.id(),
  ): SimulatedEnsemble => {
    const ensemble = world.found(path, cluster, { name: id, instance: id, address });
    world.setUp(id, { ensemble: ensemble.id, name: id, done: true });
    return ensemble;
  };

  const join = async (
    machine: SimulatedMachine,
    path: string,
    peers: readonly string[],
  ): Promise<'done' | 'again'> => {
    const { id, address } = machine;
    if (!site.isReachable(id)) return 'again';
    const node = nodes[id];
    if (node?.hasLeader) return led.start(machine, path, node.cluster === id);
    const home = world.homeOf(id);
    if (home !== undefined) {
      const own = () => home.members.find(({ instance, votes }) => instance === id && !votes);
      if (own() !== undefined) await site.clock.sleep(TIMES.catchUpMs + site.joinDelayMs());
      if (!site.isReachable(id)) return 'again';
      const learner = own();
      if (learner !== undefined) world.promote(home, learner);
      return 'done';
    }
    const running = Object.entries(nodes).filter(
      ([other, node]) => node.path === path && node.stage === 'started' && site.isReachable(other),
    );
    const existing = world.at(running.map(([, node]) => node.address));
    const empty = running.filter(([other]) => other !== id && world.diskOf(other) === undefined);
    if (existing !== undefined) enrol(existing, id, address, false);
    else if (empty.length + 1 >= majorityOfVoters(peers.length)) {
      const ensemble = formAnew(machine, path);
      for (const [other, node] of empty) enrol(ensemble, other, node.address, true);
    }
    return 'again';
  };

  const boot = async (run: BootScriptRun): Promise<void> => {
    const { id, address, disks } = run.machine;
    const { Path: path = '', Peers = '', DataDir = '', Quorum, Restored } = run.software.settings;
    const peers = Peers.split(' ');
    if (!announced.has(path))
      say?.(
        `group "${path.split('/').at(-1)}" is simulated: its Init and commands are not run; holdfast up --real-nodes runs them`,
      );
    announced.add(path);
    if (nodes[id]?.stage !== 'started') {
      nodes[id] = {
        path,
        address,
        volume: volumeContainingFolder(disks, DataDir),
        dataDir: DataDir,
        hasLeader: Quorum === 'leader',
        isStale: run.software.settings.Stale !== undefined,
        stage: 'booting',
      };
      if (Restored !== undefined && !restored.includes(Restored)) {
        restored.push(Restored);
        markData(nodes[id], `${Restored}:restored`);
      }
      await start(run, nodes[id], peers);
    }
    if (nodes[id]?.stage === 'started')
      await retryBootStep(site, run, TIMES.bootLimitMs, () => join(run.machine, path, peers));
  };

  /** The cluster in which the machine's server has a quorum. */
  const quorumOf = (id: string): SimulatedEnsemble | undefined => {
    const home = world.homeOf(id);
    const isListed = home?.members.some(({ instance }) => instance === id);
    return home && isListed && world.isServing(id) && ensembleHasLeader(home) ? home : undefined;
  };

  const look: SimulatedSsmDocumentHandler = ({ id, address }, { Established = '' }) => {
    const hasVoted = nodes[id]?.origin === 'returned' || Established.split(' ').includes(address);
    const role = hasVoted ? 'voter' : 'learner';
    const node = nodes[id];
    if (node?.stage === 'started') return appendDataPositionToOutput(stageAndList(id), role);
    const waiting = site.isUp(id) ? node : undefined;
    const stderr = waiting?.stage === 'held' && waiting.release === undefined ? 'holdfast: held\n' : '';
    return appendDataPositionToOutput(
      { ...stageAndList(id), stderr },
      waiting && hasOldData(waiting) ? 'stale' : 'none',
    );
  };

  const listOf = (id: string) => {
    const home = quorumOf(id);
    return home?.members.map(({ name, address, votes, instance }) => ({
      Name: name,
      Address: address,
      Votes: votes,
      Healthy: votes && world.isServing(instance),
      Leader: isEnsembleLeader(home, name),
    }));
  };

  const stageAndList = (id: string) => {
    const { stage = 'booting', origin = '', isAdmitted, graceUntil = 0, abandoned = '' } = nodes[id] ?? {};
    if (isWaiting(stage) && !site.isUp(id)) return successResult(['stage booting', 'grace 0']);
    if (stage === 'waiting' && isAdmitted) return successResult(['stage starting', 'grace 1']);
    const detail = nodes[id] && hasOldData(nodes[id]) ? 'old' : origin;
    const noted = stage === 'started' ? undefined : nodes[id]?.note;
    const head = [`stage ${noted ?? `${stage} ${detail}`}`, `grace ${Number(site.clock.now() < graceUntil)}`];
    if (stage !== 'started') return successResult(head);
    const { isServing } = nodes[id]?.hasLeader ? led : world;
    const Members = nodes[id]?.hasLeader ? led.list(id) : listOf(id);
    // Whether every shard still has a healthy copy, for `Quorum: shards`. Each pair of simulated members holds the two copies of a
    // shard, so two unhealthy voters lose one.
    const Complete = nodes[id]?.hasLeader
      ? undefined
      : Members && Members.filter((it) => it.Votes && !it.Healthy).length < 2;
    return successResult([
      ...head,
      `abandoned ${abandoned}`,
      `exit ${Number(!isServing(id))}`,
      'error Members was not run: the local cloud simulates the cluster',
      `output ${isServing(id) ? JSON.stringify(printed(id, { Quorum: Members !== undefined, Members, Complete })) : ''}`,
      `stale ${Number(['stale', 'chosen'].includes(nodes[id]?.release ?? ''))}`,
    ]);
  };

  const leave = ({ id }: SimulatedMachine, node: NodeState) => {
    const home = quorumOf(id);
    const own = home?.members.find(({ instance }) => instance === id);
    if (home !== undefined && own !== undefined) {
      const rest = home.members.filter((it) => it !== own && it.votes);
      if (rest.filter(({ instance }) => world.isServing(instance)).length < majorityOfVoters(rest.length))
        return failureResult(EXIT_QUORUM_REFUSED, 'Leave refused with exit code 65');
      world.remove(home, own);
    }
    world.stop(id);
    markData(node, 'left');
    return EMPTY_SUCCESS_RESULT;
  };

  const remove = async (machine: SimulatedMachine, node: NodeState, names: string, addresses: string) => {
    for (const address of addresses.split(' '))
      await site.parameters(machine).put(seatOf(node.path, address), `${node.cluster}:removed`, 'String');
    if (node.hasLeader) return EMPTY_SUCCESS_RESULT;
    const home = quorumOf(machine.id);
    if (home === undefined) return failureResult(1, 'Remove exited with 1');
    for (const member of home.members) if (names.split(' ').includes(member.name)) world.remove(home, member);
    return EMPTY_SUCCESS_RESULT;
  };

  const recover = async (machine: SimulatedMachine, node: NodeState, abandoned: string) => {
    const listed = node.hasLeader ? led.list(machine.id) : listOf(machine.id);
    const others = listed?.filter(({ Address }) => Address !== node.address) ?? [];
    if (others.length > 0 && !abandoned.endsWith('overrule')) {
      const addresses = others.map(({ Address }) => Address).join(' ');
      return failureResult(
        EXIT_QUORUM_REFUSED,
        `Recover was not run: Members shows a quorum that includes ${addresses}`,
      );
    }
    const parameters = site.parameters(machine);
    const [cluster, before] = [site.random.id(), await parameters.get(`${node.path}/cluster`)];
    const failure = await publishClusterId(parameters, node.path, cluster);
    if (failure !== undefined) return failure;
    if (!node.hasLeader) formAnew(machine, node.path, cluster);
    else if (!led.recover(machine.id)) {
      if (before !== undefined) await publishClusterId(parameters, node.path, before);
      return failureResult(1, 'Recover exited with 1');
    }
    await parameters.put(seatOf(node.path, node.address), `${cluster}:survivor`, 'String');
    Object.assign(node, { origin: 'returned', release: undefined, cluster, abandoned });
    markData(node, `${cluster}:survivor`);
    return EMPTY_SUCCESS_RESULT;
  };

  /** Starts a waiting survivor, as the document's `start_survivor` does, and then recovers the cluster on it. */
  const recoverWaiting = async (machine: SimulatedMachine, node: NodeState, abandoned: string) => {
    node.release = 'chosen';
    const until = site.clock.now() + TIMES.recoverMs;
    while (node.stage !== 'started' && site.isUp(machine.id) && site.clock.now() < until)
      await site.clock.sleep(1_000);
    if (node.stage !== 'started')
      return failureResult(1, 'Recover was not run, because Init has not succeeded');
    await site.parameters(machine).create(`${node.path}/first`, machine.id);
    return recover(machine, node, abandoned);
  };

  const fence: SimulatedSsmDocumentHandler = ({ id }, { Recovered }) => {
    const node = nodes[id];
    if (node?.stage === 'starting') return failureResult(EXIT_QUORUM_REFUSED, 'is running Init or Recover');
    if (node?.stage !== 'started' || node.cluster === Recovered) return EMPTY_SUCCESS_RESULT;
    if (node.hasLeader) led.stop(id, true);
    else world.stop(id);
    return FENCED_RESULT;
  };

  const act: SimulatedSsmDocumentHandler = (machine, { Action, Names = '', Subjects = '', Peers = '' }) => {
    const node = nodes[machine.id];
    if (Action === 'Admit' && node !== undefined) {
      if (Subjects === '') node.isAdmitted = true;
      else node.release ??= Subjects;
      return EMPTY_SUCCESS_RESULT;
    }
    if (Action === 'Recover' && node && hasOldData(node)) return recoverWaiting(machine, node, Subjects);
    if (node?.stage !== 'started')
      return Action === 'Leave' || Action === 'Stop'
        ? EMPTY_SUCCESS_RESULT
        : failureResult(EXIT_STATE_UNKNOWN, 'has not started, and has no data of the cluster');
    if (node.hasLeader && (Action === 'Leave' || Action === 'Stop')) {
      if (!led.stop(machine.id, Peers === node.address))
        return failureResult(EXIT_QUORUM_REFUSED, `${Action} refused with exit code 65`);
      if (Action === 'Leave') markData(node, 'left');
      return EMPTY_SUCCESS_RESULT;
    }
    if (Action === 'Leave') return leave(machine, node);
    if (Action === 'Stop')
      return simulateMemberStopCommand(world)(machine, { Least: Peers.split(' ').length > 2 ? '1' : '0' });
    return Action === 'Remove' ? remove(machine, node, Names, Subjects) : recover(machine, node, Subjects);
  };

  return {
    flavors: ['cluster'],
    documents: { 'cluster-look': withOldData, 'cluster-act': act, 'cluster-fence': fence },
    boot,
    replication: led.controls,
    copyData: (from, to) => {
      if (marks[from] === undefined || marks[to] !== undefined) return;
      marks[to] = marks[from];
      led.copy(from, to);
      site.changed();
    },
    settle: () => {
      world.settle();
      led.settle();
    },
    truth: () => [...world.truth(), ...led.truth()],
    snapshot: () => ({ software: world.snapshot(), led: led.snapshot(), nodes, marks, restored, oldData }),
    restore: (state) => {
      const kept = state as {
        software: unknown;
        led?: unknown;
        nodes: typeof nodes;
        marks: typeof marks;
        restored?: string[];
        oldData?: typeof oldData;
      };
      world.restore(kept.software);
      led.restore(kept.led);
      ({ nodes, marks, restored = [], oldData = {} } = kept);
    },
  };
};

import type { InstanceId } from '../../../core/base/ids.js';
import { type InstanceRecord, isLiveMember, isPendingOrRunning } from '../../../core/member/instance.js';
import type { NodeTask } from '../../../ports/flavor.js';
import type { CommandStatusOnNode } from '../../../ports/node-shell.js';
import type { PassState } from '../pass-state.js';
import { remainingNodesToRunDrain } from './survivors.js';

type TaskNodeFacts = Pick<PassState, 'runtime' | 'records' | 'survivors'>;

/**
 * Picks the node to run a task about this member: Online in Systems Manager, and the healthiest first. Equal candidates take
 * turns, since one may be unable to run it. `undefined` when there is none.
 */
export const pickNodeForTask = async (
  state: TaskNodeFacts,
  { on }: NodeTask,
  about: InstanceId | undefined,
): Promise<InstanceId | undefined> => {
  const wanted = await candidateNodesFor(state, on, about);
  if (wanted.length === 0) return undefined;
  const online = await state.runtime.shell.online(wanted);
  return wanted.find((id) => online.has(id));
};

/**
 * Returns the nodes that were sent another member's drain command, and have since stopped or terminated. Systems Manager is assumed
 * to report such a command as in progress until it times out. Nodes of other groups are looked up in EC2.
 */
export const findLostDrainNodes = async ({
  runtime,
  group,
  records,
}: PassState): Promise<ReadonlySet<InstanceId>> => {
  const nodes = new Set(group.orders.flatMap((order) => (order.kind === 'drain' ? (order.node ?? []) : [])));
  const own = records.filter(({ id }) => nodes.has(id));
  const others = [...nodes].filter((node) => !own.some(({ id }) => id === node));
  const shown = others.length === 0 ? [] : await runtime.instances.byIds(others);
  const lost = [
    ...own.filter((it) => !isLiveMember(it)),
    ...[...own, ...shown].filter(({ state }) => !isPendingOrRunning(state)),
  ];
  return new Set(lost.map(({ id }) => id));
};

const POLL_MS = 500;

/** Runs a task on one node and waits for its answer; `undefined` when no node can be reached, or none answered in time. */
export const runNodeTask = async (
  state: TaskNodeFacts,
  task: NodeTask,
  about: InstanceId | undefined,
  maxWaitMs: number,
): Promise<CommandStatusOnNode | undefined> => {
  const { shell, clock } = state.runtime;
  const node = await pickNodeForTask(state, task, about);
  if (node === undefined) return undefined;
  const command = await shell.start([node], task.command);
  for (const start = clock.now(); clock.now() < start + maxWaitMs; ) {
    const answer = await shell.read(command, node);
    if (answer.kind !== 'running') return answer;
    await clock.sleep(POLL_MS);
  }
  return undefined;
};

const candidateNodesFor = async (
  { runtime, records, survivors }: TaskNodeFacts,
  on: NodeTask['on'],
  about: InstanceId | undefined,
): Promise<readonly InstanceId[]> => {
  if (on === 'itself') return about === undefined ? [] : [about];
  const turn = Math.floor(runtime.clock.now() / TURN_MS);
  if (survivors !== undefined) return inTurn(remainingNodesToRunDrain(survivors), turn);
  if (on !== 'others') {
    const speakers = await runtime.clusters.speakers(on.path);
    return inTurn(
      speakers.filter((id) => id !== about),
      turn,
    );
  }
  const others = records
    .filter((record) => record.id !== about && record.goneAt === undefined && record.state === 'running')
    .sort((one, other) => (one.id < other.id ? -1 : 1));
  return inTurn(others, turn)
    .sort((one, other) => healthRankOf(one) - healthRankOf(other))
    .map(({ id }) => id);
};

const TURN_MS = 5_000;

const inTurn = <Item>(items: readonly Item[], turn: number): Item[] => {
  const first = items.length === 0 ? 0 : turn % items.length;
  return [...items.slice(first), ...items.slice(0, first)];
};

const healthRankOf = ({ health }: InstanceRecord): number => HEALTH_RANKS.indexOf(health);

const HEALTH_RANKS: readonly InstanceRecord['health'][] = ['healthy', 'unknown', 'unhealthy'];

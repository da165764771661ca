import type { Instant } from '../../core/base/ids.js';
import { type ElectionTimes, nextLeadership, type SimulatedLeadership } from './leadership.js';
import type { MachineLossKind, SimulationEnvironment, TrueClusterState } from './machine.js';

/** Times measured on dockerd 20.10.24 with its default heartbeat of 5 s: medians of a few runs, in milliseconds. */
export const SIMULATED_SWARM_DELAYS_MS = {
  engineMs: 600,
  initMs: 670,
  joinMs: { manager: 580, worker: 120 },
  downMs: { 'cut-off': 10_600, killed: 12_000, gone: 15_100 } satisfies Record<MachineLossKind, number>,
  unreachableMs: 660,
  readyAgainMs: 2_800,
  /** A document gives up on a call to managers without a leader after this long. */
  leaderlessCallMs: 4_000,
  /** The time to stop the tasks of a drained node. */
  drainMs: 4_000,
  /** The heartbeat that workers' times were measured with. */
  heartbeatMs: 5_000,
  election: { electionMs: 14_000, returnMs: 31_000 } satisfies ElectionTimes,
} as const;

export type SwarmModelRole = 'manager' | 'worker';

/** A line of `docker node ls`. Plain JSON, like the whole swarm. */
export interface SimulatedSwarmNode {
  readonly id: string;
  /** The instance that it runs on, by its engine's label. */
  readonly instance: string;
  role: SwarmModelRole;
  availability: 'active' | 'pause' | 'drain';
  contact: { readonly there: boolean; readonly since: Instant; readonly loss?: MachineLossKind };
}

export interface SimulatedSwarm {
  readonly id: string;
  tokens: Record<SwarmModelRole, string>;
  nodes: SimulatedSwarmNode[];
  leadership: SimulatedLeadership;
  heartbeatMs: number;
}

/** Updates the nodes' reachability and the leadership. */
export const updateSwarmLeadership = (site: SimulationEnvironment, swarm: SimulatedSwarm): void => {
  const now = site.clock.now();
  // A sole manager needs no network for its quorum.
  const isAlone = swarmManagersOf(swarm).length === 1;
  for (const node of swarm.nodes) {
    const decides = isAlone && node.role === 'manager';
    const there = decides ? site.isUp(node.instance) : site.isReachable(node.instance);
    if (there === node.contact.there) continue;
    node.contact = there
      ? { there, since: now + SIMULATED_SWARM_DELAYS_MS.readyAgainMs }
      : { there, since: now, loss: site.lossOf(node.instance) };
  }
  swarm.leadership = nextLeadership(
    swarm.leadership,
    swarmManagersOf(swarm).map(({ id, contact }) => ({ name: id, reachable: contact.there })),
    now,
    SIMULATED_SWARM_DELAYS_MS.election,
  );
};

export const swarmManagersOf = ({ nodes }: SimulatedSwarm): readonly SimulatedSwarmNode[] =>
  nodes.filter(({ role }) => role === 'manager');

/**
 * Returns a node's status in the node list. Workers report through managers, so a new leader does not know a node's status until it
 * reports again.
 */
export const swarmNodeStatus = (
  { leadership, heartbeatMs }: SimulatedSwarm,
  { contact }: SimulatedSwarmNode,
  now: Instant,
): 'ready' | 'down' | 'unknown' => {
  if (contact.there) return now < contact.since ? 'down' : 'ready';
  const downMs =
    (SIMULATED_SWARM_DELAYS_MS.downMs[contact.loss ?? 'gone'] * heartbeatMs) /
    SIMULATED_SWARM_DELAYS_MS.heartbeatMs;
  if (leadership.since <= contact.since) return now < contact.since + downMs ? 'ready' : 'down';
  return now < leadership.since + downMs ? 'unknown' : 'down';
};

export const swarmManagerStatus = (
  { leadership }: SimulatedSwarm,
  { id, role, contact }: SimulatedSwarmNode,
  now: Instant,
): 'leader' | 'reachable' | 'unreachable' | '-' => {
  if (role === 'worker') return '-';
  if (leadership.kind === 'leads' && leadership.leader === id) return 'leader';
  return contact.there || now < contact.since + SIMULATED_SWARM_DELAYS_MS.unreachableMs
    ? 'reachable'
    : 'unreachable';
};

export const trueSwarmState = (swarm: SimulatedSwarm): TrueClusterState => ({
  software: 'swarm',
  id: swarm.id,
  decides: swarm.leadership.kind === 'leads',
  members: swarm.nodes.map(({ id, instance, role, contact }) => ({
    name: id,
    instance,
    votes: role === 'manager',
    reachable: contact.there,
    leader: swarm.leadership.kind === 'leads' && swarm.leadership.leader === id,
  })),
});

/** An ID in Docker's format: digits and lowercase letters. */
export const newDockerId = ({ random }: Pick<SimulationEnvironment, 'random'>, length: number): string =>
  Array.from({ length }, () => Math.floor(random.fraction() * 36).toString(36)).join('');

export const newJoinTokens = (
  site: Pick<SimulationEnvironment, 'random'>,
): Record<SwarmModelRole, string> => {
  const root = newDockerId(site, 50);
  const token = () => `SWMTKN-1-${root}-${newDockerId(site, 25)}`;
  return { manager: token(), worker: token() };
};

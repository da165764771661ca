import { type InstanceId, instanceId } from '../../core/base/ids.js';
import type { ClusterView, ListedClusterMember } from '../../core/cluster/cluster.js';
import type { HealthReport } from '../../core/member/instance.js';
import type { FlavorMember, ProbeAnswer } from '../../ports/flavor.js';
import { addBootWaitReasonToReport } from '../node/boot-note.js';
import {
  isReachableManager,
  isSwarmVoter,
  parseSwarmAnswer,
  type SwarmNode,
  type SwarmRole,
} from './answer.js';

/** The health of these members in the swarm, each found by its instance id. */
export const judgeSwarmNodes = (
  role: SwarmRole,
  members: readonly FlavorMember[],
  answer: ProbeAnswer,
): ReadonlyMap<InstanceId, HealthReport> => {
  const said = parseSwarmAnswer(answer);
  return new Map(
    members.map(({ id }): [InstanceId, HealthReport] => [
      id,
      explained(
        said.kind === 'list' ? verdict(role, nodesOf(id, said.nodes)) : unknown(said.reason),
        id,
        answer,
      ),
    ]),
  );
};

const rankOf = (node: SwarmNode): number => 2 * Number(isSwarmVoter(node)) + Number(node.state !== 'down');

/**
 * Returns the swarm nodes that are listed for an instance, with its real node first. Others are left from failed joins, or falsely
 * claim the instance's ID, which an instance plugin's older health check does not filter out.
 */
const nodesOf = (id: string, nodes: readonly SwarmNode[]): readonly SwarmNode[] =>
  nodes.filter(({ instance }) => instance === id).sort((one, other) => rankOf(other) - rankOf(one));

const NO_OVERLAY_NOTE = /^holdfast: no-overlay$/m;
const NO_OVERLAY = 'its overlay networking is down: restart Docker there';

/**
 * Adds a manager's own diagnosis to its report. A manager without overlay networking stays healthy, because it votes and may have
 * the only copy of the data.
 */
const explained = (report: HealthReport, id: InstanceId, answer: ProbeAnswer): HealthReport => {
  const own = answer.kind === 'output' ? answer.byInstance.get(id) : undefined;
  const notes = own?.stderr ?? '';
  const why =
    report.health === 'healthy'
      ? NO_OVERLAY_NOTE.test(notes) && NO_OVERLAY
      : /^holdfast: ((?:engine is down|cannot join through).{0,200})/m.exec(notes)?.[1];
  return why && !report.reason.includes(why)
    ? { ...report, reason: `${report.reason}; ${why}` }
    : addBootWaitReasonToReport(report, own);
};

/**
 * Returns a node's health. Unlike in InfraKit, a node that is not listed is unhealthy and not unknown (the control plane gives new
 * instances a grace period), and so is a manager with two votes. A drained worker takes no tasks, and is being removed. A paused
 * worker still runs its tasks: it does not count as healthy, and is not terminated for that. Managers are often drained or paused,
 * so that they run no tasks.
 */
const verdict = (role: SwarmRole, matches: readonly SwarmNode[]): HealthReport => {
  const [node, ...more] = matches;
  if (node === undefined) return unhealthy('is not in the swarm');
  if (more.some(isSwarmVoter)) return unhealthy(`is listed ${matches.length} times in the swarm`);
  if (node.role !== role) return unhealthy(`is a ${node.role} of the swarm, not a ${role}`);
  if (node.standing === 'unreachable') return unhealthy('is unreachable for the other managers');
  if (node.state === 'down') return unhealthy('is down in the swarm');
  if (node.state !== 'ready') return unknown(`its state in the swarm is ${node.state}`);
  return role === 'manager' ? managerVerdict(node) : workerVerdict(node);
};

const managerVerdict = ({ standing }: SwarmNode): HealthReport => {
  if (standing === undefined) return unknown('is not a voting manager yet');
  return standing === 'leader'
    ? { health: 'healthy', reason: 'leads the swarm', leader: true }
    : { health: 'healthy', reason: 'is a manager of the swarm, ready and reachable' };
};

const workerVerdict = ({ availability }: SwarmNode): HealthReport => {
  if (availability === 'drain') return unhealthy('is drained: it is being removed from the swarm');
  if (availability === 'pause') return unknown('is paused: it takes no new tasks');
  return { health: 'healthy', reason: 'is a worker of the swarm, ready' };
};

const unhealthy = (reason: string): HealthReport => ({ health: 'unhealthy', reason });
const unknown = (reason: string): HealthReport => ({ health: 'unknown', reason });

/** Returns the swarm's members, as its managers list them. */
export const swarmClusterView = (answer: ProbeAnswer): ClusterView | undefined => {
  const said = parseSwarmAnswer(answer);
  switch (said.kind) {
    case 'list':
      return { ...listOf(said.nodes, said.notes), ...overlayFaults(answer) };
    case 'lost':
      return { kind: 'lost', reason: said.reason };
    case 'unreadable':
      return said;
    case 'unfounded':
      return undefined;
  }
};

const overlayFaults = (answer: ProbeAnswer) => {
  const outputs = answer.kind === 'output' ? [...answer.byInstance] : [];
  const ids = outputs.flatMap(([id, { stderr }]) => (NO_OVERLAY_NOTE.test(stderr) ? id : [])).sort();
  return ids.length === 0 ? {} : { withoutOverlay: ids };
};

const CLAIM = /^holdfast: claim ([0-9a-z]{25}) (i-[0-9a-z]{1,40})$/gm;

const listOf = (nodes: readonly SwarmNode[], notes: string): ClusterView => {
  const seconds = nodes.filter(
    (it) => it.instance && !isSwarmVoter(it) && nodesOf(it.instance, nodes)[0] !== it,
  );
  const claims = [
    ...[...notes.matchAll(CLAIM)].map(([, id, instance]) => ({ id, instance })),
    ...seconds.filter(({ state }) => state !== 'down'),
  ].map(({ id = '', instance = '' }) => ({ member: id, instance: instanceId(instance) }));
  return {
    kind: 'read',
    members: nodes.map((node) => asMember(node, seconds.includes(node) ? undefined : node.instance)),
    ...(claims.length > 0 && { falseClaims: claims }),
    ...(/^holdfast: unbound$/m.test(notes) && { hasUnbound: true }),
  };
};

const asMember = (node: SwarmNode, instance: string | undefined): ListedClusterMember => ({
  name: node.id,
  role: node.role,
  votes: isSwarmVoter(node),
  reachable: isSwarmVoter(node) ? isReachableManager(node) : node.state === 'ready',
  leader: node.standing === 'leader',
  ...(instance === undefined ? {} : { instance: instanceId(instance) }),
});

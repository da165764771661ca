import { type InstanceId, instanceId } from '../../core/base/ids.js';
import type { ClusterView, ListedClusterMember } from '../../core/cluster/cluster.js';
import type { HealthReport } from '../../core/member/instance.js';
import { lastHoldfastMessage } from '../../core/text/last-line.js';
import type { FlavorMember, NodeOutput, ProbeAnswer } from '../../ports/flavor.js';
import { addBootWaitReasonToReport } from '../node/boot-note.js';
import { NOT_IN_CLUSTER_EXIT_CODE, QUORUM_LOST_EXIT_CODE } from '../node/boot-script.js';
import {
  type EtcdMember,
  type KubernetesClusterReport,
  type KubernetesNode,
  parseKubernetesReport,
} from './look.js';

const outputsOf = (answer: ProbeAnswer): readonly NodeOutput[] =>
  answer.kind === 'output' ? [...answer.byInstance.values()] : [];

/** Returns the first complete report. Every API server reads through the quorum, so it is as good as any other. */
const firstCompleteReport = (answer: ProbeAnswer): KubernetesClusterReport | undefined =>
  outputsOf(answer).flatMap((output) => parseKubernetesReport(output) ?? [])[0];

/** A member is healthy if its one node, found by the label with its instance id, is Ready and has the expected role. */
export const judgeKubernetesNodes = (
  members: readonly FlavorMember[],
  role: KubernetesNode['role'],
  answer: ProbeAnswer,
): ReadonlyMap<InstanceId, HealthReport> => {
  const look = firstCompleteReport(answer);
  return new Map(
    members.map(({ id }) => [
      id,
      addBootWaitReasonToReport(
        look === undefined ? silent(id, answer) : reportOf(id, role, look),
        answer.kind === 'output' ? answer.byInstance.get(id) : undefined,
      ),
    ]),
  );
};

const silent = (id: InstanceId, answer: ProbeAnswer): HealthReport => {
  const own = answer.kind === 'output' && lastHoldfastMessage(answer.byInstance.get(id)?.stderr ?? '');
  const reason = `no control plane node reported the state of the cluster${own ? `; ${own}` : ''}`;
  return { health: 'unknown', reason: lossOf(answer) ?? reason };
};

const lossOf = (answer: ProbeAnswer): string | undefined => {
  const said = outputsOf(answer).filter(({ exitCode }) => exitCode === QUORUM_LOST_EXIT_CODE).length;
  return said === 0 ? undefined : `etcd has no leader, according to ${said} of its nodes`;
};

const reportOf = (
  id: InstanceId,
  role: KubernetesNode['role'],
  { nodes, members }: KubernetesClusterReport,
): HealthReport => {
  const [node, ...others] = nodes.filter(({ instance }) => instance === id);
  if (node === undefined) return { health: 'unhealthy', reason: 'not in the cluster' };
  if (others.length > 0)
    return { health: 'unknown', reason: `${others.length + 1} nodes of the cluster claim to be it` };
  if (node.role !== role) return { health: 'unhealthy', reason: `${node.role} in the cluster, not ${role}` };
  if (node.state !== 'Ready') return { health: 'unhealthy', reason: UNWELL[node.state] };
  const own = members.find((member) => member.node === node.name);
  return (role === 'control-plane' && own !== undefined ? ofEtcd(own) : undefined) ?? well(node, own);
};

const UNWELL: Readonly<Record<'NotReady' | 'Unknown', string>> = {
  NotReady: 'its node is NotReady',
  Unknown: 'its node has stopped reporting its status',
};

const ofEtcd = ({ votes, state }: EtcdMember): HealthReport | undefined => {
  if (!votes) return { health: 'unhealthy', reason: 'its etcd is a learner' };
  return state === 'unreachable' ? { health: 'unhealthy', reason: 'its etcd does not answer' } : undefined;
};

const well = ({ name, cordoned }: KubernetesNode, own: EtcdMember | undefined): HealthReport => ({
  health: 'healthy',
  reason: `node ${name} is Ready${cordoned ? ', cordoned' : ''}`,
  ...(own?.state === 'leader' ? { leader: true } : {}),
});

/** Whether the output of `kubernetes-look` says that no cluster was founded yet. */
const isUnfounded = ({ exitCode, stdout }: NodeOutput): boolean =>
  exitCode === NOT_IN_CLUSTER_EXIT_CODE && stdout.trim() === 'cluster none';

/**
 * Error messages of the health check `kubernetes-look`, from three stages: before it calls the API server, when that call fails,
 * and after it has listed the nodes.
 */
const NOT_ASKED = 'the metadata service does not answer';
const SERVER_DOWN = 'its API server does not answer';
const HAS_LISTED = 'its etcd does not answer';

/**
 * Whether the cluster may be up: an API server has answered, or a check failed before calling its API server and fewer than a
 * majority are known to be down.
 */
const mayServe = (outputs: readonly NodeOutput[]): boolean => {
  const errors = outputs.map(({ stderr }) => lastHoldfastMessage(stderr));
  const down = errors.filter((it) => it === SERVER_DOWN).length;
  return errors.includes(HAS_LISTED) || (errors.includes(NOT_ASKED) && down * 2 <= errors.length);
};

/**
 * Returns the cluster's members: its nodes, and the etcd members that have no node. Control plane nodes vote through their etcd
 * members.
 */
export const kubernetesClusterView = (answer: ProbeAnswer): ClusterView | undefined => {
  const look = firstCompleteReport(answer);
  if (look === undefined) {
    const lost = lossOf(answer);
    if (lost !== undefined) return { kind: 'lost', reason: lost };
    if (outputsOf(answer).some(isUnfounded)) return undefined;
    return {
      kind: 'unreadable',
      reason: 'no control plane node reported the state of the cluster',
      ...(mayServe(outputsOf(answer)) && { mayServe: true }),
    };
  }
  const names = new Set(look.nodes.map(({ name }) => name));
  return {
    kind: 'read',
    members: [
      ...look.nodes.map((node) => asMember(node, look)),
      ...look.members.filter(({ node }) => node === undefined || !names.has(node)).map(strayMember),
    ],
  };
};

const asMember = (node: KubernetesNode, { members }: KubernetesClusterReport): ListedClusterMember => {
  const own = members.find((member) => member.node === node.name);
  return {
    name: node.name,
    ...(node.instance === undefined ? {} : { instance: instanceId(node.instance) }),
    role: node.role,
    votes: own?.votes ?? node.role === 'control-plane',
    reachable: node.state === 'Ready' && own?.state !== 'unreachable',
    leader: own?.state === 'leader',
  };
};

/** An etcd member without a Kubernetes node. It still counts for the quorum. */
const strayMember = ({ id, address, votes, node, state }: EtcdMember): ListedClusterMember => ({
  name: id,
  ...(node?.startsWith('i-') ? { instance: instanceId(node) } : { address }),
  role: votes ? 'voter' : 'learner',
  votes,
  reachable: state === 'leader' || state === 'follower',
  leader: state === 'leader',
});

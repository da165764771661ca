import type { InstanceId, Instant } from '../../core/base/ids.js';
import { chunks } from '../../core/base/in-flight.js';
import type { EndingCertificate } from '../../core/cluster/certificate.js';
import type { ClusterView } from '../../core/cluster/cluster.js';
import type { CurrentMembers } from '../../core/cluster/current-members.js';
import { type HealthReport, type InstanceRecord, isUp } from '../../core/member/instance.js';
import { hasOnlyFailedChecks, wasLastHealthy } from '../../core/member/standing.js';
import { withUnstartedCheck } from '../../core/member/unstarted-checks.js';
import type { Pins, Revision } from '../../core/spec/group-spec.js';
import type {
  Flavor,
  FlavorContext,
  FlavorMember,
  NodeOutput,
  Probe,
  ProbeAnswer,
} from '../../ports/flavor.js';
import type { NodeAnswer } from '../../ports/node-shell.js';
import type { Runtime } from '../runtime.js';
import { endingCertificates } from './ending-certificates.js';
import { type NodeNotes, nodeNotes } from './node-notes.js';
import { isNoAnswer, readAnswers, startCommand } from './start-command.js';

export type Asking = Pick<Runtime, 'instances' | 'shell' | 'clock' | 'stack' | 'clusters' | 'plugins'>;

/** The wait for a command on nodes; late ones are left out (test/README.md#tests-of-the-protocol). */
const MAX_WAIT_MS = 10_000;
const POLL_MS = 500;
/** How many speakers are queried at once: one answer is enough, but a command is sometimes lost. */
export const MOST_QUERIED_NODES = 3;
/** SendCommand's limit. */
export const MOST_TARGETS = 50;

/** A flavor's verdict on one health check. */
export interface FlavorAnswers {
  readonly reports: ReadonlyMap<InstanceId, HealthReport>;
  /** The cluster's own member list; absent when members form none, or none was founded yet. */
  readonly cluster?: ClusterView;
  /** Nodes on which the command finished. */
  readonly answered: ReadonlySet<InstanceId>;
  readonly ending: readonly EndingCertificate[];
  readonly notes: NodeNotes;
}

/** Runs one health check for many members. If it cannot be run, all of them are unknown. */
export const askFlavor = async (
  runtime: Asking,
  flavor: Flavor,
  revision: Revision,
  members: readonly FlavorMember[],
  current?: CurrentMembers,
): Promise<FlavorAnswers> => {
  const { properties } = revision.spec.flavor;
  const context = { ...flavorContext(runtime, revision), current };
  try {
    const unheard = new Set<InstanceId>();
    const answer = await answerTo(runtime, flavor.probe(properties, context, members), members, unheard);
    const cluster = flavor.members(properties, context, answer, members);
    const reports = withUnheard(flavor.judge(properties, context, members, answer), unheard);
    const errors = agentErrors(answer);
    return {
      reports: errors.size === 0 ? reports : withAgentErrors(reports, errors, members, runtime.clock.now()),
      ...(cluster === undefined ? {} : { cluster: withAgentError(cluster, errors) }),
      answered: answeredBy(answer),
      ending: endingCertificates(answer),
      notes: nodeNotes(answer),
    };
  } catch (error) {
    if (!isNoAnswer(error)) throw error;
    const reason = `health check could not run: ${error instanceof Error ? error.message : error}`;
    const report: HealthReport = { health: 'unknown', reason, unanswered: true };
    return {
      reports: new Map(members.map((member) => [member.id, report])),
      ...(revision.quorum === undefined ? {} : { cluster: { kind: 'unreadable', reason } }),
      answered: new Set(),
      ending: [],
      notes: new Map(),
    };
  }
};

/** A command lost on its way to an Online node says nothing about the instance, whatever its flavor. */
const withUnheard = (
  reports: FlavorAnswers['reports'],
  unheard: ReadonlySet<InstanceId>,
): FlavorAnswers['reports'] =>
  new Map(
    [...reports].map(([id, report]) => [
      id,
      report.health === 'unknown' && unheard.has(id) ? { ...report, unanswered: true } : report,
    ]),
  );

const agentErrors = (answer: ProbeAnswer): ReadonlyMap<InstanceId, string> => {
  if (answer.kind === 'several') return new Map(answer.answers.flatMap((one) => [...agentErrors(one)]));
  return (answer.kind === 'output' && answer.unstarted) || new Map();
};

const withAgentErrors = (
  reports: FlavorAnswers['reports'],
  errors: ReadonlyMap<InstanceId, string>,
  members: readonly FlavorMember[],
  now: Instant,
): FlavorAnswers['reports'] => {
  const all = new Map(reports);
  for (const { id, unstarted } of members) {
    const [report, error] = [reports.get(id), errors.get(id)];
    if (report !== undefined && error !== undefined)
      all.set(id, withUnstartedCheck(report, error, unstarted, now));
  }
  return all;
};

/** The node that could not report on a cluster may belong to another group. */
const withAgentError = (cluster: ClusterView, [first]: ReadonlyMap<InstanceId, string>): ClusterView =>
  cluster.kind === 'unreadable' && first !== undefined
    ? { ...cluster, reason: `${cluster.reason}; on ${first[0]}, ${first[1]}` }
    : cluster;

export const answeredBy = (answer: ProbeAnswer): ReadonlySet<InstanceId> => {
  if (answer.kind === 'several') return new Set(answer.answers.flatMap((one) => [...answeredBy(one)]));
  return new Set(answer.kind === 'output' ? answer.byInstance.keys() : []);
};

export const flavorContext = (
  { stack, secretsKey }: Pick<Runtime, 'stack' | 'secretsKey'>,
  {
    spec,
    pins,
  }: {
    readonly spec: Pick<Revision['spec'], 'id' | 'allocation' | 'encryption'> &
      Partial<Pick<Revision['spec'], 'instance'>>;
    readonly pins?: Pick<Pins, 'prepared' | 'capabilities'>;
  },
): FlavorContext => ({
  stack,
  group: spec.id,
  allocation: spec.allocation,
  ...(spec.encryption === undefined ? {} : { encryption: spec.encryption }),
  ...(secretsKey === undefined ? {} : { secretsKey }),
  ...(pins?.capabilities && spec.instance && { instancePlugin: spec.instance.plugin }),
  ...(pins?.prepared === undefined ? {} : { prepared: pins.prepared }),
});

/** Runs the probe. Adds to `unheard` the members whose command was sent but returned nothing. */
const answerTo = async (
  runtime: Asking,
  probe: Probe,
  members: readonly FlavorMember[],
  unheard: Set<InstanceId>,
): Promise<ProbeAnswer> => {
  if (probe.kind === 'several') {
    const answers: ProbeAnswer[] = [];
    for (const one of probe.probes) answers.push(await answerTo(runtime, one, members, unheard));
    return { kind: 'several', answers };
  }
  if (probe.kind === 'plugin') return askPlugin(runtime, probe);
  const ids = members.map((member) => member.id);
  if (probe.kind === 'status-checks')
    return { kind: 'status-checks', checks: await runtime.instances.statusChecks(ids) };
  const asked = await nodesToAsk(runtime, probe, ids);
  const started = await Promise.all(
    chunks(asked, MOST_TARGETS).map((some) => startCommand(runtime.shell, some, probe.command)),
  );
  const byInstance = new Map<InstanceId, NodeOutput>();
  const unstarted = new Map<InstanceId, string>();
  for (const { command, targets } of started.flatMap((one) => one ?? []))
    for (const [id, answer] of await finished(runtime, command, targets)) {
      if (answer.kind === 'done') byInstance.set(id, answer.output);
      else if (answer.kind === 'failed' && answer.unstarted) unstarted.set(id, answer.reason);
    }
  const lost = asked.filter((id) => !byInstance.has(id));
  if (probe.kind === 'each') for (const id of lost) unheard.add(id);
  else if (lost.length > 0 && byInstance.size === 0) for (const id of ids) unheard.add(id);
  return { kind: 'output', byInstance, unstarted };
};

/** The probe's target nodes that are Online in Systems Manager: any other would fail the whole command. */
export const nodesToAsk = async (
  { shell, clusters }: Pick<Asking, 'shell' | 'clusters'>,
  probe: Extract<Probe, { kind: 'each' | 'speakers' }>,
  ids: readonly InstanceId[],
): Promise<readonly InstanceId[]> => {
  const wanted = probe.kind === 'each' ? ids : await clusters.speakers(probe.speakers.path);
  const online = wanted.length === 0 ? new Set<InstanceId>() : await shell.online(wanted);
  const here = wanted.filter((id) => online.has(id));
  return probe.kind === 'each' ? here : here.slice(0, MOST_QUERIED_NODES);
};

const finished = async (
  { shell, clock }: Pick<Asking, 'shell' | 'clock'>,
  command: string,
  targets: readonly InstanceId[],
): Promise<ReadonlyMap<InstanceId, NodeAnswer>> => {
  const byInstance = new Map<InstanceId, NodeAnswer>();
  const running = new Set(targets);
  for (const start = clock.now(); ; ) {
    for (const [id, read] of await readAnswers(shell, command, [...running])) {
      if (read.kind === 'running') continue;
      byInstance.set(id, read);
      running.delete(id);
    }
    if (running.size === 0 || clock.now() + POLL_MS > start + MAX_WAIT_MS) return byInstance;
    await clock.sleep(POLL_MS);
  }
};

/** Whether the flavor's health check needs more than EC2's status checks. */
export const asksNodes = (
  { flavors, ...runtime }: Pick<Runtime, 'flavors' | 'stack' | 'secretsKey'>,
  revision: Revision,
): boolean => {
  const { plugin, properties } = revision.spec.flavor;
  const probe = flavors.find(plugin)?.probe(properties, flavorContext(runtime, revision), []);
  return probe !== undefined && isForNodes(probe);
};

const isForNodes = (probe: Probe): boolean =>
  probe.kind === 'several' ? probe.probes.some(isForNodes) : probe.kind !== 'status-checks';

/** A member as the flavor of this revision sees it. */
export const asMemberOf =
  ({ spec }: Pick<Revision, 'spec'>) =>
  (record: InstanceRecord): FlavorMember => ({
    id: record.id,
    ...(record.configHash === spec.configHash ? {} : { outdated: true }),
    ...(hasOnlyFailedChecks(record) ? { failedOwnCheck: true } : {}),
    ...(wasLastHealthy(record) ? {} : { wasNotHealthy: true }),
    ...(record.everHealthy ? { isEstablished: true } : {}),
    ...(record.unstarted === undefined ? {} : { unstarted: record.unstarted }),
    ...(isUp(record.state) ? {} : { isDown: true }),
    ...(record.logicalId === undefined ? {} : { logicalId: record.logicalId }),
    ...(record.privateIp === undefined ? {} : { privateIp: record.privateIp }),
  });

export type PluginProbe = Extract<Probe, { kind: 'plugin' }>;

/** Calls a flavor plugin's health check. A failed call counts as no answer, and never terminates an instance. */
export const askPlugin = async (
  { plugins }: Pick<Runtime, 'plugins'>,
  { flavor, instances }: PluginProbe,
): Promise<ProbeAnswer> => {
  if (instances.length === 0) return { kind: 'plugin', reports: new Map() };
  try {
    return { kind: 'plugin', reports: await plugins.healthy(flavor, instances) };
  } catch (error) {
    if (!isNoAnswer(error)) throw error;
    const silence = `health check could not run: ${error instanceof Error ? error.message : error}`;
    return { kind: 'plugin', reports: new Map(), silence };
  }
};

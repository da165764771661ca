import { ThrottledError } from '../../core/base/errors.js';
import type { InstanceId } from '../../core/base/ids.js';
import { splitIntoChunks } from '../../core/base/in-flight.js';
import { type HealthReadFailure, healthReadFailureOf } from '../../core/group/check-log.js';
import type { HealthProbe, NodeOutput, ProbeAnswer } from '../../ports/flavor.js';
import type { CommandStatusOnNode } from '../../ports/node-shell.js';
import type { Runtime } from '../runtime.js';
import type { LateHealthResultReader } from './late-answers.js';
import { shellWithThrottleRetries } from './paced-shell.js';
import {
  isCommandAborted,
  isInconclusiveError,
  MAX_COMMAND_TARGETS,
  readNodeAnswers,
  type StartedCommand,
  startNodeCommand,
} from './start-command.js';

export interface ProbeRuntime
  extends Pick<Runtime, 'instances' | 'shell' | 'clock' | 'clusters' | 'plugins'> {
  /** Reads the results of earlier health checks that finished late. Without it, a result that arrives after the wait is lost. */
  readonly late?: LateHealthResultReader;
  /**
   * Overrides how long the check waits for nodes. A caller that has the time, and does not store unfinished commands, can wait
   * longer.
   */
  readonly waitMs?: number;
}

export type CommandProbe = Extract<HealthProbe, { kind: 'each' | 'speakers' }>;

/** How long a health check waits for its command on nodes. A reconcile pass lasts a minute, and needs the rest to act. */
const MAX_WAIT_MS = 10_000;
const POLL_MS = 500;
/**
 * The pause after a throttled call. It is a quarter of the periodic sweep's pause, so that reconcile passes and rollouts have
 * priority.
 */
const PAUSE_MS = 250;
/** How many nodes are asked at once for a report on the whole cluster. One answer is enough, but a command is sometimes lost. */
export const MAX_QUERIED_NODES = 3;

/** The members about which a health check has no answer, grouped by the reason. */
export interface MembersWithoutCheckResult {
  /** The command was sent, and returned nothing. */
  readonly unanswered: Set<InstanceId>;
  /** The members whose SSM agent is not Online, or returned nothing. */
  readonly unreached: Set<InstanceId>;
  /** The members on which this command or a recent one was aborted, so that the missing answer does not prove the node unresponsive. */
  readonly aborted: Set<InstanceId>;
  /** The command may still finish in time, and the next check reads it. */
  readonly running: Set<InstanceId>;
  /** A call failed, so the check did not run or was not read. */
  readonly failedCalls: Map<InstanceId, HealthReadFailure>;
}

/**
 * Runs a flavor's health check (probe), and waits for its answer. If one part of the check fails with any error, that part has an
 * empty answer, and the other parts still run.
 */
export const runHealthProbe = async (
  runtime: ProbeRuntime,
  probe: HealthProbe,
  ids: readonly InstanceId[],
): Promise<MembersWithoutCheckResult & { readonly answer: ProbeAnswer }> => {
  const gaps: MembersWithoutCheckResult = {
    unanswered: new Set(),
    unreached: new Set(),
    aborted: new Set(),
    running: new Set(),
    failedCalls: new Map(),
  };
  const shell = shellWithThrottleRetries(runtime, {
    pauseMs: PAUSE_MS,
    retryUntil: runtime.clock.now() + MAX_WAIT_MS,
  });
  return { ...gaps, answer: await answerToProbe({ ...runtime, shell }, probe, ids, gaps) };
};

const answerToProbe = async (
  runtime: ProbeRuntime,
  probe: HealthProbe,
  ids: readonly InstanceId[],
  gaps: MembersWithoutCheckResult,
): Promise<ProbeAnswer> => {
  if (probe.kind === 'several') {
    const answers: ProbeAnswer[] = [];
    for (const one of probe.probes) answers.push(await answerToProbe(runtime, one, ids, gaps));
    return { kind: 'several', answers };
  }
  try {
    if (probe.kind === 'plugin') return await runPluginHealthCheck(runtime, probe);
    if (probe.kind !== 'status-checks') return await runCommand(runtime, probe, ids, gaps);
    return { kind: 'status-checks', checks: await runtime.instances.statusChecks(ids) };
  } catch (error) {
    const unread = healthReadFailureOf(error);
    for (const id of ids) gaps.failedCalls.set(id, unread);
    if (probe.kind === 'plugin') return { kind: 'plugin', reports: new Map() };
    return probe.kind === 'status-checks'
      ? { kind: 'status-checks', checks: new Map() }
      : { kind: 'output', byInstance: new Map() };
  }
};

const runCommand = async (
  runtime: ProbeRuntime,
  probe: CommandProbe,
  ids: readonly InstanceId[],
  { unanswered, unreached, aborted, running, failedCalls }: MembersWithoutCheckResult,
): Promise<ProbeAnswer> => {
  const targeted = await onlineProbeTargets(runtime, probe, ids);
  const sentAt = runtime.clock.now();
  const started: StartedCommand[] = [];
  const denied = new Map<InstanceId, Error>();
  for (const some of splitIntoChunks(targeted, MAX_COMMAND_TARGETS)) {
    const one = await startNodeCommand(runtime.shell, some, probe.command, denied);
    if (one !== undefined) started.push(one);
  }
  const [denial] = denied.values();
  if (denial !== undefined && started.length === 0) throw denial;
  const byInstance = new Map<InstanceId, NodeOutput>();
  const unstarted = new Map<InstanceId, string>();
  const answers = await awaitFinishedAnswers(runtime, started);
  const open = unfinishedCommands(probe, started, answers);
  const late =
    open.length === 0 ? undefined : await runtime.late?.(runtime.shell, probe.command, open, sentAt);
  for (const [id, answer] of [...answers, ...(late?.answers ?? [])]) {
    if (answer.kind === 'done') byInstance.set(id, answer.output);
    else if (answer.kind === 'failed' && answer.unstarted) unstarted.set(id, answer.reason);
  }
  const lost = targeted.filter((id) => !byInstance.has(id));
  if (probe.kind === 'each') {
    for (const id of lost) unanswered.add(id);
    for (const id of lost) if (isCommandAborted(answers.get(id)) || late?.aborted.has(id)) aborted.add(id);
    for (const id of late?.running ?? []) running.add(id);
    for (const [id, error] of denied) failedCalls.set(id, healthReadFailureOf(error));
    for (const id of ids) if (!byInstance.has(id) && !unstarted.has(id)) unreached.add(id);
  } else if (lost.length > 0 && byInstance.size === 0) {
    for (const id of ids) unanswered.add(id);
    if (late?.running.length) for (const id of ids) running.add(id);
  }
  return { kind: 'output', byInstance, unstarted };
};

/**
 * Returns the commands whose results are still needed. For a report on the whole cluster, none is needed once one node has
 * succeeded.
 */
const unfinishedCommands = (
  probe: CommandProbe,
  started: readonly StartedCommand[],
  answers: ReadonlyMap<InstanceId, CommandStatusOnNode>,
): readonly StartedCommand[] =>
  probe.kind === 'speakers' &&
  [...answers.values()].some((it) => it.kind === 'done' && it.output.exitCode === 0)
    ? []
    : started
        .map(({ command, targets }) => ({ command, targets: targets.filter((id) => !answers.has(id)) }))
        .filter(({ targets }) => targets.length > 0);

/** The probe's target nodes that are Online in Systems Manager: any other would fail the whole command. */
const onlineProbeTargets = async (
  { shell, clusters }: ProbeRuntime,
  probe: CommandProbe,
  ids: readonly InstanceId[],
): Promise<readonly InstanceId[]> => {
  const wanted = probe.kind === 'each' ? ids : await clusters.speakers(probe.speakers.path);
  const online = await shell.online(wanted);
  const here = wanted.filter((id) => online.has(id));
  return probe.kind === 'each' ? here : here.slice(0, MAX_QUERIED_NODES);
};

const awaitFinishedAnswers = async (
  { shell, clock, waitMs = MAX_WAIT_MS }: ProbeRuntime,
  started: readonly StartedCommand[],
): Promise<ReadonlyMap<InstanceId, CommandStatusOnNode>> => {
  const byInstance = new Map<InstanceId, CommandStatusOnNode>();
  const isRunning = (id: InstanceId) => !byInstance.has(id);
  for (const start = clock.now(); ; ) {
    // The last round of reads is chosen by the time at which it begins, so that slow reads cannot end the wait early.
    const isLast = clock.now() + POLL_MS > start + waitMs;
    for (const { command, targets } of started.filter((it) => it.targets.some(isRunning)))
      for (const [id, read] of await readNodeAnswers(shell, command, targets.filter(isRunning)))
        if (read.kind !== 'running') byInstance.set(id, read);
    if (isLast || !started.some(({ targets }) => targets.some(isRunning))) return byInstance;
    await clock.sleep(POLL_MS);
  }
};

/**
 * Calls a flavor plugin's health check. A failed call counts as no answer, and never terminates an instance.
 * @throws {ThrottledError} if the plugin was not invoked.
 */
export const runPluginHealthCheck = async (
  { plugins }: Pick<Runtime, 'plugins'>,
  { flavor, instances }: Extract<HealthProbe, { kind: 'plugin' }>,
): Promise<Extract<ProbeAnswer, { kind: 'plugin' }>> => {
  if (instances.length === 0) return { kind: 'plugin', reports: new Map() };
  try {
    return { kind: 'plugin', reports: await plugins.healthy(flavor, instances) };
  } catch (error) {
    if (error instanceof ThrottledError || !isInconclusiveError(error)) throw error;
    const silence = `health check could not run: ${error instanceof Error ? error.message : error}`;
    return { kind: 'plugin', reports: new Map(), silence };
  }
};

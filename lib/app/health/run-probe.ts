import { ThrottledError } from '../../core/base/errors.js';
import type { InstanceId } from '../../core/base/ids.js';
import { chunks } from '../../core/base/in-flight.js';
import { type Unread, unreadBy } from '../../core/group/check-log.js';
import type { NodeOutput, Probe, ProbeAnswer } from '../../ports/flavor.js';
import type { NodeAnswer } from '../../ports/node-shell.js';
import type { Runtime } from '../runtime.js';
import type { LateAnswers } from './late-answers.js';
import { pacedShell } from './paced-shell.js';
import {
  isAborted,
  isNoAnswer,
  MOST_TARGETS,
  readAnswers,
  type Started,
  startCommand,
} from './start-command.js';

export interface Probing extends Pick<Runtime, 'instances' | 'shell' | 'clock' | 'clusters' | 'plugins'> {
  /** Without it, an answer after the wait is lost. */
  readonly late?: LateAnswers;
  /** A longer wait, for a caller that has the time and stores nothing. */
  readonly waitMs?: number;
}

export type CommandProbe = Extract<Probe, { kind: 'each' | 'speakers' }>;

/** The wait for a command on nodes. A pass needs the rest of its minute to act. */
const MAX_WAIT_MS = 10_000;
const POLL_MS = 500;
/** A quarter of the sweep's pause, so that passes and rollouts get their turns first. */
const PAUSE_MS = 250;
/** How many speakers are queried at once: one answer is enough, but a command is sometimes lost. */
export const MOST_QUERIED_NODES = 3;

/** Why a probe has no answer about some members. */
export interface Gaps {
  /** The command was sent, and returned nothing. */
  readonly unheard: Set<InstanceId>;
  /** The member's own agent is not Online, or returned nothing. */
  readonly unreached: Set<InstanceId>;
  /** This command or a recent one was aborted, so the missing answer does not show that the node is silent. */
  readonly aborted: Set<InstanceId>;
  /** The command may still finish in time, and the next check reads it. */
  readonly running: Set<InstanceId>;
  /** A call failed, so the check did not run or was not read. */
  readonly unasked: Map<InstanceId, Unread>;
}

/** Runs a probe and waits for its answer. A part that fails with any error has an empty answer, and the other parts still run. */
export const runProbe = async (
  runtime: Probing,
  probe: Probe,
  ids: readonly InstanceId[],
): Promise<Gaps & { readonly answer: ProbeAnswer }> => {
  const gaps: Gaps = {
    unheard: new Set(),
    unreached: new Set(),
    aborted: new Set(),
    running: new Set(),
    unasked: new Map(),
  };
  const shell = pacedShell(runtime, { pauseMs: PAUSE_MS, retryUntil: runtime.clock.now() + MAX_WAIT_MS });
  return { ...gaps, answer: await answerTo({ ...runtime, shell }, probe, ids, gaps) };
};

const answerTo = async (
  runtime: Probing,
  probe: Probe,
  ids: readonly InstanceId[],
  gaps: Gaps,
): Promise<ProbeAnswer> => {
  if (probe.kind === 'several') {
    const answers: ProbeAnswer[] = [];
    for (const one of probe.probes) answers.push(await answerTo(runtime, one, ids, gaps));
    return { kind: 'several', answers };
  }
  try {
    if (probe.kind === 'plugin') return await askPlugin(runtime, probe);
    if (probe.kind !== 'status-checks') return await runCommand(runtime, probe, ids, gaps);
    return { kind: 'status-checks', checks: await runtime.instances.statusChecks(ids) };
  } catch (error) {
    const unread = unreadBy(error);
    for (const id of ids) gaps.unasked.set(id, unread);
    if (probe.kind === 'plugin') return { kind: 'plugin', reports: new Map() };
    return probe.kind === 'status-checks'
      ? { kind: 'status-checks', checks: new Map() }
      : { kind: 'output', byInstance: new Map() };
  }
};

const runCommand = async (
  runtime: Probing,
  probe: CommandProbe,
  ids: readonly InstanceId[],
  { unheard, unreached, aborted, running, unasked }: Gaps,
): Promise<ProbeAnswer> => {
  const asked = await nodesToAsk(runtime, probe, ids);
  const sentAt = runtime.clock.now();
  const started: Started[] = [];
  const denied = new Map<InstanceId, Error>();
  for (const some of chunks(asked, MOST_TARGETS)) {
    const one = await startCommand(runtime.shell, some, probe.command, denied);
    if (one !== undefined) started.push(one);
  }
  const [denial] = denied.values();
  if (denial !== undefined && started.length === 0) throw denial;
  const byInstance = new Map<InstanceId, NodeOutput>();
  const unstarted = new Map<InstanceId, string>();
  const answers = await finished(runtime, started);
  const open = unfinished(probe, started, answers);
  const late =
    open.length === 0 ? undefined : await runtime.late?.(runtime.shell, probe.command, open, sentAt);
  for (const [id, answer] of [...answers, ...(late?.answers ?? [])]) {
    if (answer.kind === 'done') byInstance.set(id, answer.output);
    else if (answer.kind === 'failed' && answer.unstarted) unstarted.set(id, answer.reason);
  }
  const lost = asked.filter((id) => !byInstance.has(id));
  if (probe.kind === 'each') {
    for (const id of lost) unheard.add(id);
    for (const id of lost) if (isAborted(answers.get(id)) || late?.aborted.has(id)) aborted.add(id);
    for (const id of late?.running ?? []) running.add(id);
    for (const [id, error] of denied) unasked.set(id, unreadBy(error));
    for (const id of ids) if (!byInstance.has(id) && !unstarted.has(id)) unreached.add(id);
  } else if (lost.length > 0 && byInstance.size === 0) {
    for (const id of ids) unheard.add(id);
    if (late?.running.length) for (const id of ids) running.add(id);
  }
  return { kind: 'output', byInstance, unstarted };
};

/** The commands whose answers are still needed. One speaker's answer is enough. */
const unfinished = (
  probe: CommandProbe,
  started: readonly Started[],
  answers: ReadonlyMap<InstanceId, NodeAnswer>,
): readonly Started[] =>
  probe.kind === 'speakers' &&
  [...answers.values()].some((it) => it.kind === 'done' && it.output.exitCode === 0)
    ? []
    : started
        .map(({ command, targets }) => ({ command, targets: targets.filter((id) => !answers.has(id)) }))
        .filter(({ targets }) => targets.length > 0);

/** The probe's target nodes that are Online in Systems Manager: any other would fail the whole command. */
const nodesToAsk = async (
  { shell, clusters }: Probing,
  probe: CommandProbe,
  ids: readonly InstanceId[],
): Promise<readonly InstanceId[]> => {
  const wanted = probe.kind === 'each' ? ids : await clusters.speakers(probe.speakers.path);
  const online = await shell.online(wanted);
  const here = wanted.filter((id) => online.has(id));
  return probe.kind === 'each' ? here : here.slice(0, MOST_QUERIED_NODES);
};

const finished = async (
  { shell, clock, waitMs = MAX_WAIT_MS }: Probing,
  started: readonly Started[],
): Promise<ReadonlyMap<InstanceId, NodeAnswer>> => {
  const byInstance = new Map<InstanceId, NodeAnswer>();
  const isRunning = (id: InstanceId) => !byInstance.has(id);
  for (const start = clock.now(); ; ) {
    // Reads can be slow, so the last round is the one that begins at the end of the wait.
    const isLast = clock.now() + POLL_MS > start + waitMs;
    for (const { command, targets } of started.filter((it) => it.targets.some(isRunning)))
      for (const [id, read] of await readAnswers(shell, command, targets.filter(isRunning)))
        if (read.kind !== 'running') byInstance.set(id, read);
    if (isLast || !started.some(({ targets }) => targets.some(isRunning))) return byInstance;
    await clock.sleep(POLL_MS);
  }
};

/**
 * Calls a flavor plugin's health check. A failed call counts as no answer, and never terminates an instance.
 * @throws {ThrottledError} if the plugin was not invoked.
 */
export const askPlugin = async (
  { plugins }: Pick<Runtime, 'plugins'>,
  { flavor, instances }: Extract<Probe, { kind: 'plugin' }>,
): Promise<Extract<ProbeAnswer, { kind: 'plugin' }>> => {
  if (instances.length === 0) return { kind: 'plugin', reports: new Map() };
  try {
    return { kind: 'plugin', reports: await plugins.healthy(flavor, instances) };
  } catch (error) {
    if (error instanceof ThrottledError || !isNoAnswer(error)) throw error;
    const silence = `health check could not run: ${error instanceof Error ? error.message : error}`;
    return { kind: 'plugin', reports: new Map(), silence };
  }
};

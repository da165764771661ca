import { contentHash } from '../../core/base/content-hash.js';
import type { GroupId } from '../../core/base/ids.js';
import { healthReadFailureOf, type NodeCheckState } from '../../core/group/check-log.js';
import { SWEEP_PERIOD_MS } from '../../ports/outbox.js';
import { shellWithThrottleRetries } from '../health/paced-shell.js';
import { commandProbeBatchKey, type GroupNodeHealthCheck, nodeCommandPartsOfProbe } from './group-probe.js';
import { createNodeCheckReader, type NodeCheckResults } from './read-checks.js';
import { createNodeCheckSender, type DueNodeCheck } from './send-checks.js';
import {
  awaitWithinSweepDeadline,
  isHealthCheckSweep,
  runIsolatedStep,
  type SweepReadResult,
  type SweepRun,
  sweepIntervalMs,
  sweepThrottleBackoffOptions,
} from './sweep-run.js';

/**
 * One sweep's work on a group's node health check: reading the previous result, and sending the next check. Neither promise
 * rejects.
 */
export interface NodeCheckProgress {
  /** The result of the pending check; `undefined` if none was due. */
  readonly reading: Promise<SweepReadResult<NodeCheckResults> | undefined>;
  /** The state to store for the next sweep. */
  readonly next: Promise<NodeCheckState>;
}

/**
 * The maximum number of unresponsive members that are remembered for each group. More are not needed, because one that stays
 * unknown triggers a reconcile pass, which checks all members.
 */
const MAX_SILENT_MEMBERS = 10;
/** The age at which an unread node check is dropped, because its result is too old to be worth a call. */
const PENDING_MS = 3_600_000;

/**
 * Reads each group's pending check, and then sends its next one without waiting for the result. The groups that have waited longest
 * come first, so all are checked less often if the rate is too low.
 */
export const readAndSendNodeChecks = async (
  given: SweepRun,
  subjects: readonly GroupNodeHealthCheck[],
): Promise<ReadonlyMap<GroupId, NodeCheckProgress>> => {
  const run = {
    ...given,
    runtime: {
      ...given.runtime,
      shell: shellWithThrottleRetries(given.runtime, sweepThrottleBackoffOptions(given)),
    },
  };
  const earlier = await run.earlier;
  const read = createNodeCheckReader(run);
  const readPending = async (
    subject: GroupNodeHealthCheck,
    check: NodeCheckState,
  ): NodeCheckProgress['reading'] => {
    if (check.pending === undefined)
      return isHealthCheckSweep(run) ? { unread: check.unsent ?? { why: 'no check was sent' } } : undefined;
    const { value, unread } = await runIsolatedStep(
      run,
      'read node checks',
      () => read(subject, check),
      subject.group.id,
    );
    return value ?? { unread };
  };
  const turns = subjects
    .map((subject) => ({
      subject,
      check: usableNodeCheck(run, subject, earlier.get(subject.group.id)?.check),
    }))
    .sort((one, other) => one.check.sentAt - other.check.sentAt)
    .map(({ subject, check }) => {
      const reading = readPending(subject, check);
      const isRead = reading.then((it) => check.pending === undefined || !it?.unread?.throttled);
      return { ...subject, check, reading, isRead };
    });
  const send = createNodeCheckSender(
    run,
    turns.filter(({ check }) => isDue(run, check)),
  );
  const nextOf = async (
    turn: DueNodeCheck & Pick<NodeCheckProgress, 'reading'>,
    check: NodeCheckState,
  ): Promise<NodeCheckState> => {
    if (!(await turn.isRead)) return check;
    const { impaired, foreign, status } = turn.group;
    const unknown = (await turn.reading)?.value?.unknown ?? check.silent ?? [];
    const silent = unknown
      .filter((id) => !impaired.includes(id) && !foreign.includes(id))
      .slice(0, MAX_SILENT_MEMBERS);
    const idle = { sentAt: check.sentAt, ...(silent.length > 0 && { silent }) };
    if (!isDue(run, check)) return idle;
    const config = configOf(turn);
    try {
      const started = await awaitWithinSweepDeadline(run, 'send node checks', send(turn));
      const commands = status.instancePlugin
        ? started
        : started.map((all) => all.map(({ command }) => ({ command })));
      return { ...idle, sentAt: run.now, pending: { config, commands } };
    } catch (error) {
      const unsent = healthReadFailureOf(error);
      // A throttled group keeps its old `sentAt`, so that it is among the first in the next sweep.
      return unsent.throttled
        ? { ...idle, unsent }
        : { ...idle, sentAt: run.now, pending: { config, commands: [] }, unsent };
    }
  };
  return new Map(
    turns.map((turn) => [turn.group.id, { reading: turn.reading, next: nextOf(turn, turn.check) }]),
  );
};

const configOf = ({ probe }: GroupNodeHealthCheck): string =>
  contentHash(nodeCommandPartsOfProbe(probe).map(commandProbeBatchKey)).slice(0, 8);

/**
 * Returns the group's stored node check, or an empty one if it is too old, or ran a different command, whose output cannot be
 * interpreted. After a commit that does not change the command, the stored check is still used.
 */
const usableNodeCheck = (
  { now }: SweepRun,
  subject: GroupNodeHealthCheck,
  check: NodeCheckState = { sentAt: 0 },
): NodeCheckState =>
  check.pending === undefined ||
  (check.pending.config === configOf(subject) && now < check.sentAt + PENDING_MS)
    ? check
    : { sentAt: 0 };

/**
 * Whether the group's next check is due. It is sent one sweep before the other sources of health are read, or as soon as possible
 * after that.
 */
const isDue = ({ runtime, now }: SweepRun, { sentAt }: NodeCheckState): boolean => {
  const interval = sweepIntervalMs(runtime.probeIntervalSeconds);
  return interval === SWEEP_PERIOD_MS || sentAt < now - ((now + SWEEP_PERIOD_MS) % interval);
};

/** Lets a health check use the answers that came too late for earlier ones (docs/internals/protocol/health.md#late-answers). */

import { contentHash } from '../../core/base/content-hash.js';
import type { InstanceId, Instant } from '../../core/base/ids.js';
import type { LateCheckCommand } from '../../core/group/check-log.js';
import { lastMemberChangeAt } from '../../core/member/apply-health.js';
import type { InstanceRecord } from '../../core/member/instance.js';
import type { Revision } from '../../core/spec/group-spec.js';
import type { NodeCommand } from '../../ports/flavor.js';
import type { CommandStatusOnNode, NodeShell } from '../../ports/node-shell.js';
import type { Runtime } from '../runtime.js';
import { isCommandAborted, readNodeAnswers, type StartedCommand } from './start-command.js';

/**
 * The pause before the result of a still running health check is read again. Together with the waits of the two reads, it covers
 * the 30 s for which the check's SSM document may run.
 */
export const UNFINISHED_CHECK_RETRY_SECONDS = 20;
/** The age at which an unfinished health check command makes its node count as unresponsive. */
export const COMMAND_OVERDUE_MS = 35_000;
const VALID_MS = 120_000;
const VALID_IN_QUORUM_MS = 60_000;
/**
 * How long an unfinished health check command stays stored. This is longer than the interval between two checks of an unresponsive
 * member.
 */
const LATE_COMMAND_RETENTION_MS = 300_000;
/** The maximum number of stored commands. At 50 nodes each, the item stays below 150 KB. */
const MAX_LATE_COMMANDS = 100;

export interface LateCheckResults {
  readonly answers: ReadonlyMap<InstanceId, CommandStatusOnNode>;
  /** The nodes without an answer that may still give one in time. */
  readonly running: readonly InstanceId[];
  /** The nodes on which a recent command was aborted. */
  readonly aborted: ReadonlySet<InstanceId>;
}

/**
 * A function that stores the `unfinished` commands of a health check, and returns the results that earlier unfinished commands on
 * the same nodes have produced since.
 */
export type LateHealthResultReader = (
  shell: NodeShell,
  command: NodeCommand,
  unfinished: readonly StartedCommand[],
  sentAt: Instant,
) => Promise<LateCheckResults>;

/**
 * Creates the reader for results that arrived after their health check had stopped waiting. If an `occasion` label is given, only
 * results of checks with the same label are used.
 */
export const createLateHealthResultReader =
  (
    { store, clock }: Pick<Runtime, 'store' | 'clock'>,
    { spec, quorum }: Pick<Revision, 'spec' | 'quorum'>,
    records: readonly InstanceRecord[],
    occasion = '',
  ): LateHealthResultReader =>
  async (shell, { document, parameters }, unfinished, sentAt) => {
    const now = clock.now();
    const key = contentHash([document, parameters, occasion]).slice(0, 12);
    const earlier = (await store.lateCommands(spec.id)).filter(
      (it) => now < it.sentAt + LATE_COMMAND_RETENTION_MS,
    );
    const added = unfinished.slice(0, Math.max(0, MAX_LATE_COMMANDS - earlier.length));
    await store.putLateCommands(spec.id, [...earlier, ...added.map((it) => ({ ...it, sentAt, key }))]);
    const changes = new Map(records.map((record) => [record.id, changedAt(record)]));
    // In a quorum, a result is usable only if no member has changed since it was requested, because it also describes the other
    // members.
    const oldest = quorum
      ? Math.max(now - VALID_IN_QUORUM_MS, ...records.map(lastMemberChangeAt))
      : now - VALID_MS;
    const { newest, aborted } = await newestOutcomes(
      shell,
      earlier.filter((it) => it.key === key),
      nodesOf(unfinished),
      now,
    );
    const isCurrent = (id: InstanceId, at: Instant) => at >= Math.max(oldest, changes.get(id) ?? 0);
    const answers = new Map<InstanceId, CommandStatusOnNode>();
    for (const [id, { answer, at }] of newest) if (answer && isCurrent(id, at)) answers.set(id, answer);
    const isSilent = (id: InstanceId) => newest.has(id) && newest.get(id)?.answer === undefined;
    return { answers, running: nodesOf(added).filter((id) => !answers.has(id) && !isSilent(id)), aborted };
  };

const nodesOf = (commands: readonly StartedCommand[]) => commands.flatMap(({ targets }) => targets);

/**
 * Returns when the member's health or rollout checks last changed. The result of a command sent before then is ignored, because it
 * would overwrite newer information, or count twice in a rollout.
 */
const changedAt = ({ healthSince, checks }: InstanceRecord): Instant =>
  Math.max(healthSince, (checks?.healthy ? checks.at : checks?.notHealthyAt) ?? 0);

/** Each node's newest result and when its command was sent. A node that has only overdue commands gets an entry without an answer. */
const newestOutcomes = async (
  shell: NodeShell,
  commands: readonly LateCheckCommand[],
  nodes: readonly InstanceId[],
  now: Instant,
) => {
  const outcomes = new Map<InstanceId, { readonly answer?: CommandStatusOnNode; readonly at: Instant }>();
  const aborted = new Set<InstanceId>();
  const open = new Set(nodes);
  for (const { command, targets, sentAt: at } of commands.toReversed()) {
    const wanted = targets.filter((id) => open.has(id) && (at >= now - VALID_MS || !outcomes.has(id)));
    if (wanted.length === 0) continue;
    const answers = await readNodeAnswers(shell, command, wanted);
    for (const id of wanted) {
      const answer = answers.get(id);
      if (isCommandAborted(answer)) aborted.add(id);
      if (answer?.kind === 'done' || (answer?.kind === 'failed' && answer.unstarted)) {
        outcomes.set(id, { answer, at });
        open.delete(id);
      } else if (now >= at + COMMAND_OVERDUE_MS) outcomes.set(id, { at });
    }
  }
  return { newest: outcomes, aborted };
};

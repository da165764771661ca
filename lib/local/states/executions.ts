import type { HistoryEvent } from '@aws-sdk/client-sfn';
import type { Instant } from '../../core/base/ids.js';
import type { ExecutionOutcome } from './ending.js';
import { type ExecutionStartFacts, finalHistoryEvent, type LocalExecution } from './execution.js';
import { executionHistory } from './history.js';

/** A name is free again, and its execution forgotten, this long after the end (Step Functions quotas, "90 days"). */
const RETENTION_MS = 90 * 86_400_000;

/** The persisted part of an execution. */
interface PersistedExecution {
  readonly started: ExecutionStartFacts;
  readonly end?: { readonly ending: ExecutionOutcome; readonly at: Instant };
}

/** All executions of the last 90 days. */
export interface ExecutionStore {
  find(arn: string): LocalExecution | undefined;
  add(execution: LocalExecution): void;
  /** A state machine's executions, newest first. */
  of(machineArn: string): readonly LocalExecution[];
  snapshot(): readonly PersistedExecution[];
  /** Executions that were running are restored as `ABORTED`, because their process is gone. */
  restore(state: readonly PersistedExecution[]): void;
}

export function executionStore(now: () => Instant): ExecutionStore {
  const all = new Map<string, LocalExecution>();
  const current = (): readonly LocalExecution[] => {
    for (const [arn, { end }] of all) if (end && end.at + RETENTION_MS < now()) all.delete(arn);
    return [...all.values()];
  };
  return {
    find: (arn) => {
      const found = all.get(arn);
      return found?.end && found.end.at + RETENTION_MS < now() ? undefined : found;
    },
    add: (execution) => void all.set(execution.started.arn, execution),
    of: (machineArn) =>
      current()
        .filter(({ started }) => started.machineArn === machineArn)
        .reverse(),
    snapshot: () => current().map(({ started, end }) => ({ started, ...(end && { end }) })),
    restore: (state) => {
      for (const { started, end = { ending: KILLED, at: now() } } of state) {
        all.set(started.arn, { started, end, events: () => outlineOf(started, end) });
      }
    },
  };
}

const KILLED: ExecutionOutcome = { status: 'ABORTED', cause: 'the local cloud stopped while it ran' };

/** After a restart, a history has only its first and last event. Step Functions keeps all events for 90 days. */
function outlineOf(
  started: ExecutionStartFacts,
  end: NonNullable<LocalExecution['end']>,
): readonly HistoryEvent[] {
  let at = started.startedAt;
  const outline = executionHistory(() => at);
  outline.record('ExecutionStarted', { executionStartedEventDetails: { input: started.input } });
  at = end.at;
  outline.close(...finalHistoryEvent(end.ending));
  return outline.events();
}

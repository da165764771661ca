import type { HistoryEvent, HistoryEventType } from '@aws-sdk/client-sfn';
import type { Instant } from '../../core/base/ids.js';
import { InterruptedError } from './interruptible.js';

/** Step Functions' hard quota of events in the history of one execution. */
export const MAX_EXECUTION_HISTORY_EVENTS = 25_000;

/** The history is full: only the event that ends the execution still fits. */
export class HistoryFullError extends Error {
  constructor() {
    super(`The execution reached the maximum number of history events (${MAX_EXECUTION_HISTORY_EVENTS}).`);
    this.name = 'HistoryFull';
  }
}

/** The type-specific fields of a `HistoryEvent`. */
export type HistoryEventDetails = Omit<HistoryEvent, 'id' | 'previousEventId' | 'timestamp' | 'type'>;

export interface ExecutionHistory {
  /**
   * @throws {HistoryFullError} when it would be the 25,000th, which must be the last ("Avoid reaching the history quota").
   * @throws {InterruptedError} when the history is closed.
   */
  record(type: HistoryEventType, details?: HistoryEventDetails): void;
  /** Records the final event, which always fits. Only another final event may follow. */
  close(type: HistoryEventType, details?: HistoryEventDetails): void;
  events(): readonly HistoryEvent[];
}

export function executionHistory(now: () => Instant): ExecutionHistory {
  const events: HistoryEvent[] = [];
  let isClosed = false;
  const add: ExecutionHistory['record'] = (type, details) => {
    const previousEventId = events.length;
    events.push({ id: previousEventId + 1, previousEventId, timestamp: new Date(now()), type, ...details });
  };
  return {
    record: (type, details) => {
      if (isClosed) throw new InterruptedError();
      if (events.length >= MAX_EXECUTION_HISTORY_EVENTS - 1) throw new HistoryFullError();
      add(type, details);
    },
    close: (type, details) => {
      isClosed = true;
      add(type, details);
    },
    events: () => events,
  };
}

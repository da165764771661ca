import type { GroupId, InstanceId, Instant, RolloutId } from '../core/base/ids.js';
import type { FunctionName } from '../core/deployment.js';
import type { GroupEvent } from '../core/group/group-event.js';
import type { InstanceState } from '../core/member/instance.js';
import type { AlarmState } from '../core/scaling/follow-rules.js';

/**
 * The interval of the sweep, the periodic check of all groups. A timer that is due at least this far in the future is left to the
 * sweep.
 */
export const SWEEP_PERIOD_MS = 60_000;

/** A queue message that requests a reconcile pass over one group. */
export interface WakeRequest {
  readonly group: GroupId;
  /** Whether the impaired instances that the sweep just saw match the group's record. */
  readonly impaired?: 'same' | 'changed';
  /** The due time of the group's timer that caused this request. The request is dropped if the group's timer has changed by then. */
  readonly due?: Instant;
  /** The state that an EC2 event reported. EC2's reads may lag behind it. */
  readonly expects?: { readonly instance: InstanceId; readonly state: InstanceState };
  /** Requests the completion of this interrupted commit instead of a pass. `group` is one of its groups. */
  readonly commit?: string;
  /**
   * Requests a check of whether the group can still launch instances. A reconcile pass follows only if the check's result has
   * changed.
   */
  readonly checksLaunch?: true;
  /** EC2's scheduled events or checks of attached volumes differ from those on record, so the pass reads them. */
  readonly readsScheduled?: true;
  /**
   * The time of the event that caused this request, for the latency metric. In a request from the periodic sweep, it is the time at
   * which the sweep listed the impaired instances.
   */
  readonly happenedAt?: Instant;
}

/**
 * Queues requests for reconcile passes (wakes). Delivery is at least once and unordered, and the periodic sweep makes up for a lost
 * request.
 */
export interface WakeQueue {
  /** Queues one request, with a delay of 0 to 900 whole seconds. */
  send(wake: WakeRequest, delaySeconds?: number): Promise<void>;
  /** Sends wakes in batches. A wake that cannot be queued is left to the next sweep. */
  sendAll(wakes: readonly WakeRequest[]): Promise<void>;
}

/**
 * Publishes events to EventBridge with `source: holdfast`. Delivery is best effort; the store has the authoritative
 * copy.
 */
export interface EventBus {
  /** @returns the events that were not accepted. */
  publish(events: readonly GroupEvent[]): Promise<readonly GroupEvent[]>;
}

export interface MetricDatum {
  readonly name: string;
  readonly value: number;
  readonly unit: 'Count' | 'Seconds';
  readonly group?: GroupId;
}

export interface MetricPublisher {
  publish(metrics: readonly MetricDatum[], at: Instant): void;
}

/** A structured log. Log decisions, and never secrets or whole inputs. */
export interface StructuredLog {
  info(message: string, fields?: Readonly<Record<string, unknown>>): void;
  warn(message: string, fields?: Readonly<Record<string, unknown>>): void;
  error(message: string, fields?: Readonly<Record<string, unknown>>): void;
}

/** Calls another of our functions and waits for its answer. */
export interface InternalFunctionInvoker {
  /** @throws {HoldfastError} with the callee's error name when it failed, `UnansweredError` when it was not reached. */
  call(name: FunctionName, input: unknown): Promise<unknown>;
}

/** The alarms of groups with `Alarm: true`. */
export interface GroupAlarms {
  /** Creates or updates a group's alarm. */
  put(group: GroupId): Promise<void>;
  /** Succeeds even if the alarm does not exist. */
  remove(group: GroupId): Promise<void>;
}

interface ConfigObject {
  readonly text: string;
}

export interface ConfigBucket {
  /** One version of an object; `undefined` when it is not there. @throws {RefusedError} when it is larger than 1 MiB, or S3 denies the read. */
  read(key: string, versionId?: string): Promise<ConfigObject | undefined>;
  /** The ID of an object's current version; `undefined` when it is deleted. @throws {RefusedError} when S3 denies the call. */
  currentVersion(key: string): Promise<string | undefined>;
  write(key: string, text: string): Promise<void>;
}

/** The audit log. */
export interface AuditLog {
  /** Appends a record to the audit log. Never throws. */
  keep(
    kind: 'commands' | 'uploads' | 'terminations',
    record: Readonly<Record<string, unknown>>,
  ): Promise<void>;
}

/**
 * Starts executions of the rolling-update state machine. It is best effort: a missing execution is detected and started
 * again.
 */
export interface RolloutExecutions {
  start(execution: RolloutExecution): Promise<void>;
}

/** The input of an execution, and its name, which is the idempotency key. */
export interface RolloutExecution {
  readonly group: GroupId;
  readonly rollout: RolloutId;
  /** The number of this execution among the rollout's executions. */
  readonly execution: number;
  /** At most 80 of letters, digits, `-` and `_`. */
  readonly name: string;
}

/** CloudWatch alarms that a rollout watches. */
export interface AlarmReader {
  /** States by name; alarms that do not exist are missing. @throws {ThrottledError} {UnansweredError} */
  states(names: readonly string[]): Promise<ReadonlyMap<string, AlarmState>>;
}

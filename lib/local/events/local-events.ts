import type { PutEventsCommandInput, PutEventsRequestEntry } from '@aws-sdk/client-eventbridge';
import { EventBridgeServiceException } from '@aws-sdk/client-eventbridge';
import type { RandomSource } from '../../ports/random.js';
import { type ChangeLogOpener, persistentMap } from '../disk/kept-map.js';
import { dispatchOperations } from '../operations.js';
import { LOCAL_ACCOUNT, LOCAL_REGION, localArnOf } from '../place.js';
import type { SdkOperationHandler } from '../route-client.js';
import type { ClockTimer } from '../time/clock.js';
import { deliverEventToTarget, type EventDeliveryDependencies, type RuleTarget } from './deliver.js';
import type { EmittedEvent, LocalBusEvent } from './event.js';
import { matchesEventPattern } from './matches-pattern.js';
import { rateExpressionMs } from './schedule.js';

export interface LocalEventRule {
  readonly name: string;
  readonly pattern: unknown;
  readonly targets: readonly RuleTarget[];
}

export interface LocalEventSchedule {
  readonly name: string;
  /** A rate expression, such as `rate(1 minute)`. */
  readonly expression: string;
  readonly targets: readonly RuleTarget[];
}

export interface LocalEventBridge {
  readonly answer: SdkOperationHandler;
  /** Emits a service's event. The bus adds ID, account, region and time, and delivers it. */
  emit(event: EmittedEvent): void;
  /** Delivers a complete event unchanged. */
  deliver(event: LocalBusEvent): void;
  /**
   * Adds a rule, or replaces one of the same name.
   * @throws {InvalidPatternError}
   */
  addRule(rule: LocalEventRule): void;
  removeRule(name: string): void;
  /** Adds a schedule, which first fires after one full period. */
  addSchedule(schedule: LocalEventSchedule): void;
  /** Called for every event on the bus, before rules. */
  onEvent(listener: (event: LocalBusEvent) => void): void;
  stop(): void;
}

export interface EventBridgeDependencies extends EventDeliveryDependencies {
  readonly openLog: ChangeLogOpener;
  readonly random: RandomSource;
  /** The delay until an event reaches its targets. EventBridge guarantees none. */
  readonly latencyMs?: number | undefined;
  /**
   * Returns the extra delay of each copy in which an event is delivered, so that faults can drop or duplicate it. `own` is set for
   * a custom event. By default there is one copy, without extra delay.
   */
  readonly deliveries?: (detailType: string, own?: boolean) => readonly number[];
}

const DEFAULT_LATENCY_MS = 100;
/** The limit for all entries of a call (EventBridge User Guide, "Calculating PutEvents event entry size"). */
const MAX_PUT_EVENTS_BYTES = 256 * 1024;
const MAX_PUT_EVENTS_ENTRIES = 10;

export function localEventBridge(world: EventBridgeDependencies): LocalEventBridge {
  const { clock, random, latencyMs = DEFAULT_LATENCY_MS } = world;
  const rules = new Map<string, LocalEventRule>();
  const schedules = new Map<string, ClockTimer>();
  const listeners: ((event: LocalBusEvent) => void)[] = [];
  /** Events that a rule has matched and not yet sent. After a restart they are sent when the rule is added. */
  const matched = persistentMap<{ rule: string; event: LocalBusEvent }>(
    world.openLog,
    'eventbridge-deliveries',
  );

  const send = (rule: string, targets: readonly RuleTarget[], event: LocalBusEvent) => {
    for (const target of targets)
      deliverEventToTarget(target, event, localArnOf('events', `rule/${rule}`), { ...world, clock });
  };
  const put = (event: LocalBusEvent) => {
    for (const listener of listeners) listener(event);
    const matching = [...rules.values()].filter(({ pattern }) => matchesEventPattern(pattern, event));
    if (matching.length > 0) sendLater(matching, event);
  };
  const sendLater = (matching: readonly LocalEventRule[], event: LocalBusEvent) => {
    for (const { name } of matching) matched.set(`${name} ${event.id}`, { rule: name, event });
    clock.at(clock.now() + latencyMs, () => {
      for (const { name, targets } of matching) {
        send(name, targets, event);
        matched.delete(`${name} ${event.id}`);
      }
    });
  };
  const spread = (event: LocalBusEvent, own: boolean) => {
    for (const delay of world.deliveries?.(event['detail-type'], own) ?? [0]) {
      if (delay === 0) put(event);
      else clock.at(clock.now() + delay, () => put(event));
    }
  };
  const completed = (event: EmittedEvent): LocalBusEvent => ({
    version: '0',
    id: random.id(),
    account: LOCAL_ACCOUNT,
    region: LOCAL_REGION,
    time: `${new Date(clock.now()).toISOString().slice(0, 19)}Z`,
    resources: [],
    ...event,
  });

  const putEvents = (input: PutEventsCommandInput) => {
    const entries = input.Entries ?? [];
    if (entries.length === 0 || entries.length > MAX_PUT_EVENTS_ENTRIES) {
      throw invalid(`${entries.length} entries: use 1 to ${MAX_PUT_EVENTS_ENTRIES}`);
    }
    const size = entries.reduce((sum, entry) => sum + sizeOf(entry), 0);
    if (size > MAX_PUT_EVENTS_BYTES)
      throw invalid(`total size of the entries in the request is over the limit: ${size}`);
    const Entries = entries.map((entry) => {
      const accepted = eventOf(entry);
      if ('ErrorCode' in accepted) return accepted;
      const event = completed(accepted);
      spread(event, true);
      return { EventId: event.id };
    });
    return { Entries, FailedEntryCount: Entries.filter((entry) => 'ErrorCode' in entry).length };
  };

  return {
    answer: dispatchOperations('EventBridge', { PutEvents: putEvents }),
    emit: (event) => spread(completed(event), false),
    deliver: put,
    addRule: (rule) => {
      matchesEventPattern(rule.pattern, {});
      const restored = rules.has(rule.name) ? [] : [...matched.entries.values()];
      rules.set(rule.name, rule);
      for (const one of restored) if (one.rule === rule.name) sendLater([rule], one.event);
    },
    removeRule: (name) => void rules.delete(name),
    addSchedule: ({ name, expression, targets }) => {
      const period = rateExpressionMs(expression);
      const next = () => {
        schedules.set(
          name,
          clock.at(clock.now() + period, () => {
            const event: EmittedEvent = {
              source: 'aws.events',
              'detail-type': 'Scheduled Event',
              resources: [localArnOf('events', `rule/${name}`)],
              detail: {},
            };
            send(name, targets, completed(event));
            next();
          }),
        );
      };
      schedules.get(name)?.cancel();
      next();
    },
    onEvent: (listener) => void listeners.push(listener),
    stop: () => {
      for (const timer of schedules.values()) timer.cancel();
      schedules.clear();
    },
  };
}

const invalid = (message: string) =>
  new EventBridgeServiceException({
    name: 'ValidationException',
    message,
    $fault: 'client',
    $metadata: { httpStatusCode: 400 },
  });

/** Returns an entry's size: 14 bytes for a time, and the UTF-8 bytes of source, detail type, detail and resources. */
const sizeOf = (entry: PutEventsRequestEntry): number =>
  (entry.Time ? 14 : 0) +
  [entry.Source, entry.DetailType, entry.Detail, ...(entry.Resources ?? [])].reduce(
    (sum, text) => sum + Buffer.byteLength(text ?? ''),
    0,
  );

interface Refused {
  readonly ErrorCode: string;
  readonly ErrorMessage: string;
}

function eventOf(entry: PutEventsRequestEntry): EmittedEvent | Refused {
  const { Source, DetailType, Detail, Resources, Time } = entry;
  if (!Source || !DetailType || Detail === undefined) {
    const missing = !Source ? 'Source' : !DetailType ? 'DetailType' : 'Detail';
    return { ErrorCode: 'InvalidArgument', ErrorMessage: `parameter ${missing} is not valid: it is missing` };
  }
  if (Source.startsWith('aws.')) {
    return {
      ErrorCode: 'NotAuthorizedForSourceException',
      ErrorMessage: `not authorized for the source "${Source}"`,
    };
  }
  const detail = parsed(Detail);
  if (detail === undefined)
    return { ErrorCode: 'MalformedDetail', ErrorMessage: 'detail is malformed: it is not a JSON object' };
  return {
    source: Source,
    'detail-type': DetailType,
    detail,
    ...(Resources && { resources: Resources }),
    ...(Time && { time: `${Time.toISOString().slice(0, 19)}Z` }),
  };
}

function parsed(text: string): object | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null && !Array.isArray(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

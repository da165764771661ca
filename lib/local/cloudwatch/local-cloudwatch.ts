import {
  type CompositeAlarm,
  type DeleteAlarmsCommandInput,
  type DescribeAlarmsCommandInput,
  type GetMetricDataCommandInput,
  InvalidParameterCombinationException,
  InvalidParameterValueException,
  type MetricAlarm,
  MissingRequiredParameterException,
  type PutCompositeAlarmCommandInput,
  type PutMetricAlarmCommandInput,
  type PutMetricDataCommandInput,
  ResourceNotFound,
  type SetAlarmStateCommandInput,
} from '@aws-sdk/client-cloudwatch';
import type { Instant } from '../../core/base/ids.js';
import type { ChangeLogOpener } from '../disk/kept-map.js';
import type { PersistableState } from '../disk/persist.js';
import type { EmittedEvent } from '../events/event.js';
import { dispatchOperations } from '../operations.js';
import { localArnOf } from '../place.js';
import type { SdkOperationHandler } from '../route-client.js';
import type { ClockTimer, LocalClock } from '../time/clock.js';
import {
  ALARM_STATES,
  type AlarmDefinition,
  type AlarmState,
  alarmPoints,
  alarmWithoutMetricData,
  type LocalAlarm,
  nextAlarmState,
} from './alarm.js';
import { compositeAlarms } from './composite-alarms.js';
import { parseEmbeddedMetrics } from './embedded-metrics.js';
import { getMetricData } from './get-metric-data.js';
import {
  type LocalMetricDatum,
  type MetricSink,
  type MetricStore,
  MINUTE_MS,
  metricStore,
} from './metric-store.js';
import { alarmChangeNotifications } from './state-change.js';
import { type ConstantMetric, constantMetrics, type MetricIdentity } from './steady-metrics.js';

export interface LocalCloudWatch extends PersistableState, MetricSink {
  readonly answer: SdkOperationHandler;
  readonly metrics: MetricStore;
  /** Stores the metrics of a log line in the embedded metric format, and ignores other lines. */
  ingest(line: string | Readonly<Record<string, unknown>>): void;
  /** Creates or replaces an alarm; its state stays, a new one has INSUFFICIENT_DATA. */
  putAlarm(definition: AlarmDefinition): void;
  /**
   * Creates or replaces a composite alarm.
   * @throws when its rule references a missing alarm.
   */
  putComposite(definition: PutCompositeAlarmCommandInput): void;
  /** Sets an alarm's state. A missing alarm is created without data, so it keeps that state. */
  setAlarm(name: string, state: AlarmState): void;
  alarm(name: string): LocalAlarm | undefined;
  alarms(): readonly LocalAlarm[];
  /** Registers a sampler, such as for a queue's length. It runs once in each minute in which metrics are read. */
  beforeEvaluation(measure: () => void): void;
  /**
   * Runs the samplers every minute from now on, as AWS does. By default they run only while an alarm exists, or when metrics are
   * read.
   */
  measureEachMinute(): void;
  /** Publishes this value every minute from now on. `undefined` stops that. */
  setMetric(names: MetricIdentity, value: number | undefined): void;
  /** The value that `setMetric` has set. */
  steadyValue(names: MetricIdentity): number | undefined;
  stop(): void;
}

export interface CloudWatchDependencies {
  readonly openLog: ChangeLogOpener;
  readonly clock: LocalClock;
  readonly emit: (event: EmittedEvent) => void;
  /** Runs an alarm's action, which is usually a topic's ARN. */
  readonly act: (arn: string, message: string, subject: string) => void;
  readonly changed?: () => void;
  readonly pageSize?: number;
}

const DEFAULT_PAGE_SIZE = 3;
/** Metrics are kept for longer than any evaluation looks back. */
const METRIC_RETENTION_MS = 26 * 60 * MINUTE_MS;
/** Load metrics are retained as long as on AWS, since a forecast learns from them. */
const LOAD_METRIC_RETENTION_MS = 15 * 24 * 60 * MINUTE_MS;
const PRUNE_EVERY_MS = 60 * MINUTE_MS;

const isLoad = (namespace: string): boolean =>
  ['AWS/ApplicationELB', 'AWS/EC2'].includes(namespace) ||
  !(namespace.startsWith('AWS/') || namespace.startsWith('Holdfast'));

export const alarmArn = (name: string): string => localArnOf('cloudwatch', `alarm:${name}`);

/** Emulates CloudWatch's metrics and alarms. Alarms are evaluated at each full minute of the clock while there are any. */
export function localCloudWatch(world: CloudWatchDependencies): LocalCloudWatch {
  const { clock, pageSize = DEFAULT_PAGE_SIZE } = world;
  const metrics = metricStore(world.openLog);
  const alarms = new Map<string, LocalAlarm>();
  let pruneAt = 0;
  const measures: (() => void)[] = [];
  const steady = constantMetrics(metrics, () => clock.now());
  let measuredIn = Number.NaN;
  let measuresAlways = false;
  let timer: ClockTimer | undefined;
  const changed = () => world.changed?.();

  const move = (name: string, before: LocalAlarm, state: AlarmState, reason: string) => {
    const after: LocalAlarm = { ...before, state, since: clock.now(), reason };
    alarms.set(name, after);
    changed();
    const { event, message, actions } = alarmChangeNotifications(alarmArn(name), before, after);
    world.emit(event);
    for (const arn of actions) world.act(arn, message, `${state}: "${name}"`);
    composite.follow(name);
  };
  const composite = compositeAlarms(alarms, (name, state, reason) => {
    const known = alarms.get(name);
    if (known !== undefined) move(name, known, state, reason);
  });
  /** Sets an alarm's state. As on AWS, the next evaluation reverts it if the data disagrees. */
  const setState = (name: string, state: AlarmState, reason: string) => {
    const known = alarms.get(name);
    if (known === undefined) throw notFound([name]);
    if (known.state !== state) move(name, known, state, reason);
  };
  const measureAll = () => {
    steady.report();
    const minute = Math.floor(clock.now() / MINUTE_MS);
    if (minute === measuredIn) return;
    measuredIn = minute;
    for (const measure of measures) measure();
  };
  const evaluate = () => {
    measureAll();
    for (const [name, alarm] of [...alarms]) {
      if (alarm.definition.AlarmRule !== undefined) continue;
      const seen = alarmPoints(alarm.definition, metrics, clock.now());
      const state = nextAlarmState(alarm.definition, seen, alarm.state);
      const shown = seen.map((value) => value ?? '-').join(' ');
      if (state !== alarm.state)
        move(name, alarm, state, `threshold ${alarm.definition.Threshold}; data: ${shown}`);
    }
    if (clock.now() < pruneAt) return;
    pruneAt = clock.now() + PRUNE_EVERY_MS;
    metrics.prune(
      (namespace) => clock.now() - (isLoad(namespace) ? LOAD_METRIC_RETENTION_MS : METRIC_RETENTION_MS),
    );
  };
  const schedule = () => {
    if (timer || (alarms.size === 0 && !measuresAlways)) return;
    const next = (Math.floor(clock.now() / MINUTE_MS) + 1) * MINUTE_MS;
    timer = clock.at(next, () => {
      timer = undefined;
      evaluate();
      schedule();
    });
  };
  const stop = () => {
    timer?.cancel();
    timer = undefined;
  };

  const putAlarm = (definition: AlarmDefinition) => {
    check(definition);
    keepAlarm(definition);
    schedule();
  };
  const putComposite = (definition: PutCompositeAlarmCommandInput) => {
    composite.check(definition);
    keepAlarm(definition as AlarmDefinition);
    composite.judge(definition.AlarmName ?? '');
  };
  const keepAlarm = (definition: AlarmDefinition) => {
    const name = definition.AlarmName ?? '';
    const known = alarms.get(name);
    alarms.set(name, {
      state: known?.state ?? 'INSUFFICIENT_DATA',
      since: known?.since ?? clock.now(),
      reason: known?.reason ?? 'Unchecked: Initial alarm creation',
      definition: { ...definition },
    });
    changed();
  };

  const isComposite = (name: string) => alarms.get(name)?.definition.AlarmRule !== undefined;
  const describedOf = (name: string) => {
    const alarm = alarms.get(name);
    return alarm ? [described(name, alarm)] : [];
  };
  const describe = (input: DescribeAlarmsCommandInput) => {
    const limit = Math.min(input.MaxRecords ?? 100, pageSize);
    // Composite alarms are returned only if `AlarmTypes` includes them.
    const types: readonly string[] = input.AlarmTypes ?? ['MetricAlarm'];
    const found = [...alarms.keys()]
      .filter((name) => types.includes(isComposite(name) ? 'CompositeAlarm' : 'MetricAlarm'))
      .sort()
      .filter(
        (name) =>
          (input.AlarmNames?.includes(name) ?? true) &&
          name.startsWith(input.AlarmNamePrefix ?? '') &&
          (input.StateValue ?? alarms.get(name)?.state) === alarms.get(name)?.state,
      );
    const from =
      input.NextToken === undefined ? 0 : found.findIndex((name) => name > (input.NextToken ?? ''));
    const page = from < 0 ? [] : found.slice(from, from + limit);
    const more = from >= 0 && from + limit < found.length;
    return {
      MetricAlarms: page.filter((name) => !isComposite(name)).flatMap(describedOf),
      CompositeAlarms: page.filter(isComposite).flatMap(describedOf),
      ...(more && { NextToken: page.at(-1) }),
    };
  };

  return {
    answer: dispatchOperations('CloudWatch', {
      PutMetricData: (input: PutMetricDataCommandInput) => {
        for (const datum of dataOf(input, clock.now())) metrics.put(datum);
        return {};
      },
      GetMetricData: (input: GetMetricDataCommandInput) => {
        measureAll();
        return getMetricData(metrics, input, pageSize);
      },
      PutMetricAlarm: (input: PutMetricAlarmCommandInput) => {
        putAlarm(input);
        return {};
      },
      PutCompositeAlarm: (input: PutCompositeAlarmCommandInput) => {
        putComposite(input);
        return {};
      },
      DeleteAlarms: (input: DeleteAlarmsCommandInput) => {
        const unknown = (input.AlarmNames ?? []).filter((name) => !alarms.has(name));
        if (unknown.length > 0) throw notFound(unknown);
        composite.checkDelete(input.AlarmNames ?? []);
        for (const name of input.AlarmNames ?? []) alarms.delete(name);
        changed();
        return {};
      },
      DescribeAlarms: describe,
      SetAlarmState: ({ AlarmName = '', StateValue, StateReason = '' }: SetAlarmStateCommandInput) => {
        setState(AlarmName, checkedState(StateValue), StateReason);
        return {};
      },
    }),
    metrics,
    put: metrics.put,
    ingest: (line) => {
      for (const datum of parseEmbeddedMetrics(line)) metrics.put(datum);
    },
    putAlarm,
    putComposite,
    setAlarm: (name, state) => {
      if (!alarms.has(name)) putAlarm(alarmWithoutMetricData(name));
      setState(name, state, 'set by hand');
    },
    alarm: (name) => alarms.get(name),
    alarms: () => [...alarms.values()],
    beforeEvaluation: (measure) => void measures.push(measure),
    measureEachMinute: () => {
      measuresAlways = true;
      schedule();
    },
    setMetric: (names, value) => {
      steady.set(names, value);
      changed();
    },
    steadyValue: steady.value,
    stop,
    snapshot: () => [...alarms.values(), ...steady.all()],
    restore: (state) => {
      const kept = state as readonly (LocalAlarm | ConstantMetric)[];
      for (const one of kept) if ('definition' in one) alarms.set(one.definition.AlarmName ?? '', one);
      steady.restore(kept.flatMap((one) => ('definition' in one ? [] : [one])));
      schedule();
    },
  };
}

const notFound = (names: readonly string[]) =>
  new ResourceNotFound({ message: `no alarm ${names.join(', ')}`, $metadata: { httpStatusCode: 404 } });

const checkedState = (state: string | undefined): AlarmState => {
  const known = ALARM_STATES.find((it) => it === state);
  if (known !== undefined) return known;
  throw new InvalidParameterValueException({
    message: `no state "${state}"; known: ${ALARM_STATES.join(', ')}`,
    $metadata: { httpStatusCode: 400 },
  });
};

function check(definition: AlarmDefinition): void {
  const required = ['AlarmName', 'EvaluationPeriods', 'ComparisonOperator'] as const;
  for (const parameter of required) {
    if (definition[parameter] === undefined) {
      throw new MissingRequiredParameterException({
        message: `the parameter ${parameter} is required`,
        $metadata: { httpStatusCode: 400 },
      });
    }
  }
  if ((definition.MetricName === undefined) === (definition.Metrics === undefined)) {
    throw new InvalidParameterCombinationException({
      message: 'exactly one of MetricName and Metrics is required',
      $metadata: { httpStatusCode: 400 },
    });
  }
}

function dataOf(input: PutMetricDataCommandInput, now: Instant): readonly LocalMetricDatum[] {
  return (input.MetricData ?? []).flatMap((entry) => {
    const values = entry.Values ?? (entry.Value === undefined ? [] : [entry.Value]);
    return values.flatMap((value, index) =>
      Array.from({ length: entry.Counts?.[index] ?? 1 }, () => ({
        namespace: input.Namespace ?? '',
        metric: entry.MetricName ?? '',
        dimensions: Object.fromEntries(
          (entry.Dimensions ?? []).map(({ Name, Value }) => [Name, Value ?? '']),
        ),
        value,
        at: entry.Timestamp?.getTime() ?? now,
        ...(entry.Unit !== undefined && { unit: entry.Unit }),
      })),
    );
  });
}

const described = (
  name: string,
  { definition, state, since, reason }: LocalAlarm,
): MetricAlarm & CompositeAlarm => {
  const { Tags: _tags, ...rest } = definition;
  return {
    ...rest,
    AlarmArn: alarmArn(name),
    ActionsEnabled: definition.ActionsEnabled ?? true,
    StateValue: state,
    StateReason: reason,
    StateUpdatedTimestamp: new Date(since),
    StateTransitionedTimestamp: new Date(since),
  };
};

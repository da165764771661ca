import type { InstanceRecord } from '../../core/member/instance.js';
import { fillInCpuSamples } from '../../core/scaling/cpu-load.js';
import { groupCpuPoints } from '../../core/scaling/cpu-points.js';
import { loadSourceText, queueName, type TrackedLoad } from '../../core/scaling/load-source.js';
import type { MetricPoints } from '../../core/scaling/read-points.js';
import { roundUpInstances } from '../../core/scaling/whole-instances.js';
import type { MetricQuery } from '../../ports/metric-reader.js';
import type { LoadReaderRuntime } from '../runtime.js';
import { cpuQuery } from './read-cpu.js';
import { readMetricPoints } from './read-metrics.js';

/** SQS's message counts; each message needs a worker (SQS Developer Guide, "Available CloudWatch metrics"). */
const SQS_MESSAGE_METRICS = [
  'ApproximateNumberOfMessagesVisible',
  'ApproximateNumberOfMessagesNotVisible',
  'ApproximateNumberOfMessagesDelayed',
];

interface TrackedLoadInput {
  readonly track: readonly TrackedLoad[];
  readonly members: readonly InstanceRecord[];
  /** The group's desired size, by minute since the start of the period. */
  readonly sizeAt: (minute: number) => number;
}

/**
 * The instances that the loads needed in each of the last full minutes, oldest first; `undefined` where unknown. Queue length
 * comes from CloudWatch and lags by minutes. CPU is the mean of today's members, times the desired size at that minute.
 */
export const neededInstancesByMinute = async (
  runtime: LoadReaderRuntime,
  { track, members, sizeAt }: TrackedLoadInput,
  minutes: number,
): Promise<MetricPoints> => {
  const unread = (source: TrackedLoad, error: unknown): void =>
    runtime.log.warn('the history of a load is unknown', {
      source: loadSourceText(source),
      error: error instanceof Error ? error.message : String(error),
    });
  const each = await Promise.all(
    fillInCpuSamples(track, members, runtime.clock.now()).map(async (source): Promise<MetricPoints> => {
      try {
        return (await loadTotalsByMinute(runtime, source, minutes, sizeAt)).map((total) =>
          total === undefined ? undefined : roundUpInstances(total / source.perInstance),
        );
      } catch (error) {
        // A failure to read the history must not hide the current status.
        unread(source, error);
        return [];
      }
    }),
  );
  return Array.from({ length: minutes }, (_, minute) => {
    const known = each.flatMap((points) => points[minute] ?? []);
    return known.length === 0 ? undefined : Math.max(...known);
  });
};

/** A source's total in each of the last full minutes. A failure to read it is thrown. */
export const loadTotalsByMinute = async (
  runtime: LoadReaderRuntime,
  source: TrackedLoad,
  minutes: number,
  sizeAt: TrackedLoadInput['sizeAt'],
): Promise<MetricPoints> => {
  const read = (queries: readonly MetricQuery[]) =>
    runtime.metricReader.points(queries, minutes, runtime.clock.now());
  if ('queue' in source) {
    const dimensions = { QueueName: queueName(source.queue) };
    const about = { namespace: 'AWS/SQS', dimensions, stat: 'Maximum', periodSeconds: 60 };
    return sumOfSeries(await read(SQS_MESSAGE_METRICS.map((name) => ({ ...about, name }))));
  }
  if ('cpu' in source) {
    const each = await read(source.cpu.instances.map(cpuQuery));
    return groupCpuPoints(
      each.map((points) => points ?? Array(minutes).fill(undefined)),
      sizeAt,
    );
  }
  const [points = []] = await readMetricPoints(runtime, [source], minutes, (_, error) => {
    throw error;
  });
  return points;
};

/** Sums the series. A minute is known if any series has it. */
const sumOfSeries = (each: readonly (MetricPoints | undefined)[]): MetricPoints =>
  (each[0] ?? []).map((_, minute) => {
    const known = each.flatMap((points) => points?.[minute] ?? []);
    return known.length === 0 ? undefined : known.reduce((all, one) => all + one, 0);
  });

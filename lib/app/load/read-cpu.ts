import type { InstanceId } from '../../core/base/ids.js';
import { totalCpuLoad } from '../../core/scaling/cpu-load.js';
import type { CpuSource, RecentLoad } from '../../core/scaling/load-source.js';
import type { MetricPoints } from '../../core/scaling/read-points.js';
import type { MetricQuery } from '../../ports/metric-reader.js';
import type { LoadReaderRuntime } from '../runtime.js';

/**
 * How many minutes of CPU use are read. Basic monitoring reports every five minutes, some minutes late (EC2 User Guide, "Manage
 * detailed monitoring").
 */
export const CPU_LOOKBACK_MINUTES = 16;

type CpuReadErrorHandler = (source: CpuSource, error: unknown) => void;

export const cpuQuery = (id: InstanceId): MetricQuery => ({
  namespace: 'AWS/EC2',
  name: 'CPUUtilization',
  dimensions: { InstanceId: id },
  stat: 'Average',
  periodSeconds: 60,
});

/** Reads the recent total CPU use of the group behind each source. */
export const readCpu = async (
  runtime: LoadReaderRuntime,
  sources: readonly CpuSource[],
  unread: CpuReadErrorHandler,
): Promise<readonly RecentLoad[]> => {
  const read = await readCpuPoints(runtime, sources, CPU_LOOKBACK_MINUTES, unread);
  return sources.map(({ cpu }, index) => totalCpuLoad(cpu, read?.[index] ?? []));
};

/** Reads the last full minutes of each sampled member of each source in one request; `undefined` if that fails. */
export const readCpuPoints = async (
  { metricReader, clock }: LoadReaderRuntime,
  sources: readonly CpuSource[],
  count: number,
  unread: CpuReadErrorHandler,
): Promise<readonly (readonly MetricPoints[])[] | undefined> => {
  const queries = sources.flatMap(({ cpu }) => cpu.instances.map(cpuQuery));
  try {
    const found = queries.length === 0 ? [] : [...(await metricReader.points(queries, count, clock.now()))];
    return sources.map(({ cpu }) =>
      found.splice(0, cpu.instances.length).map((points) => points ?? Array(count).fill(undefined)),
    );
  } catch (error) {
    // A CloudWatch error must not stop the reconciliation of the fleet.
    for (const source of sources) unread(source, error);
    return undefined;
  }
};

import type { InstanceId, Instant } from '../base/ids.js';
import type { InstanceRecord } from '../member/instance.js';
import { inServiceStateOf } from '../member/standing.js';
import type { CpuSample, LoadSource, RecentLoad } from './load-source.js';
import type { MetricPoints } from './read-points.js';

export const EMPTY_CPU_SAMPLE: CpuSample = { instances: [], of: 0 };

/** The most members whose CPU use is read. Each is a billed metric, and a larger sample barely improves the mean. */
export const MAX_CPU_SAMPLE_SIZE = 20;
/** How long a member is in service before its CPU counts: a boot is not load, and basic monitoring reports every five minutes. */
const WARM_UP_MS = 300_000;

/** Fills in, for each CPU source, the members to sample now. */
export const fillInCpuSamples = <S extends LoadSource>(
  track: readonly S[],
  members: readonly InstanceRecord[],
  now: Instant,
): readonly S[] =>
  track.map((source) => ('cpu' in source ? { ...source, cpu: sampleOf(members, now) } : source));

const sampleOf = (members: readonly InstanceRecord[], now: Instant): CpuSample => {
  const serving = members.filter((member) => inServiceStateOf(member, now) === 'yes');
  const warm = serving.filter(({ healthSince }) => now - healthSince >= WARM_UP_MS);
  const isWarming = warm.length < serving.length;
  return { instances: sampleAcrossZones(warm), of: warm.length, ...(isWarming ? { warming: true } : {}) };
};

/** For each sampled member, the first minute whose CPU use counts: the last full minute of its warm-up. */
export const firstCountedCpuMinutes = (
  members: readonly InstanceRecord[],
  now: Instant,
): Record<string, number> => {
  const sampled = new Set(sampleOf(members, now).instances);
  return Object.fromEntries(
    members
      .filter(({ id }) => sampled.has(id))
      .map(({ id, healthSince }) => [id, Math.floor((healthSince + WARM_UP_MS) / 60_000) - 1]),
  );
};

/** When the next member finishes its warm-up. */
export const nextCpuWarmUpEndsAt = (
  members: readonly InstanceRecord[],
  now: Instant,
): Instant | undefined => {
  const times = members
    .filter((member) => inServiceStateOf(member, now) === 'yes')
    .map(({ healthSince }) => healthSince + WARM_UP_MS)
    .filter((at) => at > now);
  return times.length === 0 ? undefined : Math.min(...times);
};

/** Picks members from each zone in turn. The sample is stable while the members stay the same. */
const sampleAcrossZones = (members: readonly InstanceRecord[]): readonly InstanceId[] => {
  const inZone = new Map<string, number>();
  return [...members]
    .sort((a, b) => a.launchedAt - b.launchedAt || (a.id < b.id ? -1 : 1))
    .map(({ id, zone = '' }) => {
      const turn = inZone.get(zone) ?? 0;
      inZone.set(zone, turn + 1);
      return { id, zone, turn };
    })
    .sort((a, b) => a.turn - b.turn || (a.zone < b.zone ? -1 : 1))
    .slice(0, MAX_CPU_SAMPLE_SIZE)
    .map(({ id }) => id);
};

/**
 * The CPU use of all members together, in per cent: the sample's mean times the members in service, so a booting or failing member
 * changes nothing. The upper bound is unknown while a sampled member has no data, or new members are warming up.
 */
export const totalCpuLoad = ({ of, warming }: CpuSample, read: readonly MetricPoints[]): RecentLoad => {
  const known = read.flatMap((points) => {
    const newest = points.findLastIndex((value) => value !== undefined);
    const [last, before] = [points[newest], points[newest - 1]];
    if (last === undefined) return [];
    const values = points.filter((value) => value !== undefined);
    return [{ least: Math.min(last, before ?? last), most: Math.max(...values) }];
  });
  if (known.length === 0) return undefined;
  const total = (values: readonly number[]): number =>
    Math.round((values.reduce((sum, value) => sum + value, 0) / values.length) * of);
  const least = total(known.map((one) => one.least));
  if (warming) return { least, isSettling: true };
  if (known.length < read.length) return { least };
  return { least, most: total(known.map((one) => one.most)) };
};

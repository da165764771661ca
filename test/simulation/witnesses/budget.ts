import type { Json } from '../../../lib/core/base/json.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { type Allocation, declaredSize } from '../../../lib/core/spec/group-spec.js';
import type { MemoryTable } from '../../support/memory-store.js';
import { isScheduleOpen } from '../generators/cron.js';

/** The limits that a document sets. They are computed again here, because the planner's arithmetic is under test. */
export interface Allowance {
  readonly size: number;
  /** Around the edge of a schedule, `size` is the smallest size that may be in force, and this the largest. */
  readonly largest: number;
  /** The minimum available: the members that voluntary disruption must leave in service. */
  readonly floor: number;
  /** The maximum number of instances. */
  readonly ceiling: number;
  readonly places: readonly string[] | undefined;
}

/** What a group's document declares now. */
export const propertiesOf = (
  { specs }: MemoryTable,
  { id, specHash }: Pick<GroupRecord, 'id' | 'specHash'>,
): Json => specs.get(`spec ${specHash} of group "${id}"`)?.value.properties ?? null;

/** Tells whether a volume is on record under a name that its group does not declare. A forgotten volume keeps its last answer. */
export const undeclaredIn = (tables: () => readonly MemoryTable[]): ((volume: string) => boolean) => {
  const answers = new Map<string, boolean>();
  return (volume) => {
    for (const table of tables())
      for (const group of table.groups.values()) {
        const name = group.volumes?.find(({ id }) => id === volume)?.name;
        if (name !== undefined)
          answers.set(
            volume,
            Object(propertiesOf(table, group)).Instance?.Properties?.Volumes?.[name] === undefined,
          );
      }
    return answers.get(volume) === true;
  };
};

/** The images that the aliases of a group's document were resolved to. */
export const pinnedImages = (
  { specs }: MemoryTable,
  { id, specHash }: Pick<GroupRecord, 'id' | 'specHash'>,
): readonly string[] =>
  Object.values(specs.get(`spec ${specHash} of group "${id}"`)?.value.pins.images ?? {});

const share = (
  amount: unknown,
  size: number,
  otherwise: number,
  round: (value: number) => number,
): number => {
  if (amount === undefined) return otherwise;
  return typeof amount === 'string' ? round((Number.parseFloat(amount) * size) / 100) : Number(amount);
};

/** The limits by a group's Properties. `rolled` is the size that a running rollout works at, since growth comes after it. */
export const allowanceOf = (properties: Json, rolled = Number.POSITIVE_INFINITY): Allowance => {
  const { Allocation, Updating, Repair, Spot } = Object(properties);
  const places: readonly string[] | undefined = Allocation.LogicalIDs;
  const declared: number = places?.length ?? Allocation.Size;
  const size = Math.min(declared, rolled);
  const surge = places === undefined ? share(Updating?.MaxSurge, declared, 0, Math.ceil) : 0;
  const unavailable = share(Updating?.MaxUnavailable, size, 1, Math.floor);
  // A stand-in from the other market or an emptier zone runs beside the member that it replaces.
  const first =
    places === undefined && (Repair?.LaunchFirst || Repair?.Rebalance || Spot !== undefined) ? 1 : 0;
  return {
    size: declared,
    largest: declared,
    floor: Math.max(0, size - (surge === 0 ? Math.max(1, unavailable) : unavailable)),
    ceiling: declared + Math.max(surge, first),
    places,
  };
};

export interface SizeLimits {
  readonly min: number;
  readonly max: number;
}

/** A function may have read the clock this long before its decision, or be ahead by as much. */
const ABOUT_NOW_MS = [-90_000, 0, 5_000];

/** The limits of a group that scales, around the present time; `undefined` for one that does not. */
export const limitsAbout = (properties: Json, now: number): readonly SizeLimits[] | undefined => {
  const { Scaling } = Object(properties);
  if (Scaling === undefined) return undefined;
  const about = ABOUT_NOW_MS.map((off) => limitsAt(Scaling, now + off));
  // The schedule always opens within ten minutes, so the group may keep any size up to its Min.
  const kept = Array.from({ length: Math.max(0, soonMinOf(properties) - Scaling.Min) }, (_, index) => ({
    min: Scaling.Min + 1 + index,
    max: Scaling.Max,
  }));
  return [...about, ...kept];
};

/** The minimum that the next schedule sets; at most the group's Max. */
export const soonMinOf = (properties: Json): number => {
  const { Max, Schedules: [schedule] = [] }: ScalingWords = Object(properties).Scaling;
  return Math.min(Max, schedule?.Min ?? 0);
};

const limitsAt = ({ Min, Max, Schedules: [schedule] = [] }: ScalingWords, at: number): SizeLimits => {
  if (schedule === undefined || !isScheduleOpen(at)) return { min: Min, max: Max };
  const max = schedule.Max ?? Max;
  return { min: Math.min(schedule.Min ?? Min, max), max };
};

interface ScalingWords {
  readonly Min: number;
  readonly Max: number;
  readonly Schedules?: readonly { readonly Min?: number; readonly Max?: number }[];
}

export const within = (size: number, { min, max }: SizeLimits): number => Math.min(max, Math.max(min, size));

interface Sized {
  /** The size that the load needs. */
  readonly scaled?: { readonly size: number };
  /** The allocation from before the running rollout. */
  readonly basis?: Allocation;
}

/** A group's limits around the present time, at the size that is in force. */
export const allowanceInForce = (properties: Json, { scaled, basis }: Sized, now: number): Allowance => {
  const limits = limitsAbout(properties, now);
  if (limits === undefined)
    return allowanceOf(properties, basis === undefined ? undefined : declaredSize(basis));
  const { Allocation, Scaling } = Object(properties);
  const wanted = (Scaling.Track ?? Scaling.Rules) === undefined ? undefined : scaled?.size;
  const each = limits.map((limit) => {
    const Size = within(wanted ?? Allocation.Size, limit);
    return allowanceOf({ ...Object(properties), Allocation: { Size } });
  });
  return {
    size: Math.min(...each.map(({ size }) => size)),
    largest: Math.max(...each.map(({ size }) => size)),
    floor: Math.min(...each.map(({ floor }) => floor)),
    ceiling: Math.max(...each.map(({ ceiling }) => ceiling)),
    places: undefined,
  };
};

/** The size that a rollout works at: a group without `Scaling` grows when the rollout is over. */
export const rolledSize = (properties: Json, { basis }: Sized): number =>
  basis === undefined || 'Scaling' in Object(properties)
    ? Number.POSITIVE_INFINITY
    : declaredSize(basis) || Number.POSITIVE_INFINITY;

/** The most instances that this document ever allows. */
export const highestCeiling = (properties: Json): number => {
  const { Scaling } = Object(properties);
  if (Scaling === undefined) return allowanceOf(properties).ceiling;
  const { Max, Schedules = [] }: ScalingWords = Scaling;
  const Size = Math.max(Max, ...Schedules.map((schedule) => schedule.Max ?? 0));
  return allowanceOf({ ...Object(properties), Allocation: { Size } }).ceiling;
};

/** The number of surplus instances that may be terminated at once. */
export const largestStep = (properties: Json, there: number): number => {
  const { Updating, Scaling } = Object(properties);
  if ([0, '0%'].includes(Updating?.MaxUnavailable))
    return Math.max(1, share(Scaling?.ScaleIn?.Most, there, 1, Math.floor));
  const budget = share(Updating?.MaxUnavailable ?? (Scaling?.Short && '25%'), there, 1, Math.floor);
  return Math.max(1, Math.min(budget, share(Scaling?.ScaleIn?.Most, there, budget, Math.floor)));
};

/** The load that one instance takes, by an item of `Track`. */
export const perInstance = (track: Json): number => {
  const { PerInstance, RequestsPerMinute, CPU } = Object(track);
  return PerInstance ?? RequestsPerMinute ?? CPU;
};

/** The range in which a load finally leaves the size. A group scales in only when a tenth is spare. */
export const sizesForLoad = (
  properties: Json,
  loadOf: (queueUrl: string) => number | undefined,
): SizeLimits | undefined => {
  const { Scaling } = Object(properties);
  if (Scaling?.Track === undefined || Scaling.Short !== undefined) return undefined;
  const [{ Queue, ...track }] = Scaling.Track;
  const load = loadOf(Queue);
  if (load === undefined) return undefined;
  const limits = { min: Scaling.Min, max: Scaling.Max };
  const needed = (share: number) => within(Math.ceil(load / (perInstance(track) * share)), limits);
  return { min: needed(1), max: Scaling.ScaleIn.Enabled === false ? limits.max : needed(0.9) };
};

/** The document's `MaxUnavailable` at its largest size. */
export const mostUnavailable = (properties: Json): number =>
  share(Object(properties).Updating?.MaxUnavailable, highestCeiling(properties), 1, Math.floor);

/** The undeclared members of a sharded store take no room, until they have moved their shards and are terminated. */
export const hasShards = (properties: Json | undefined): boolean =>
  Object(properties).Flavor?.Properties?.Quorum === 'shards';

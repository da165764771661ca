import { METRIC_LAG_MINUTES, MINUTES_PER_DAY } from '../forecaster.js';
import { expectedLoad } from './expected-load.js';
import { expectedLoadJumpsOf, type LoadProfile } from './profile.js';
import { DAYS_PER_WEEK } from './recurs.js';

/** A planned scale-out. */
export interface PlannedScaleOut {
  /** The minute of the first launch, counted from 1970. */
  readonly at: number;
  /** The load that it prepares for, in instances. */
  readonly expected: number;
}

export const MAX_PLANNED_SCALE_OUTS = 8;
/** A rise to less than this multiple of the usual load is planned, but not worth announcing. */
const NOTABLE = 1.25;

/** The planned scale-outs, for display. It looks up to a week ahead for one that comes after the first `minutes`. */
export const plannedScaleOuts = (profile: LoadProfile, minutes: number): readonly PlannedScaleOut[] => {
  const { through } = profile.history;
  const found: PlannedScaleOut[] = [];
  for (let day = 0; day < DAYS_PER_WEEK && (found.at(-1)?.at ?? 0) <= through + minutes; day += 1)
    found.push(...growthsFrom(profile, through + 1 + day * MINUTES_PER_DAY));
  return found.slice(0, MAX_PLANNED_SCALE_OUTS);
};

/** A rise that begins at the end of a day is followed this far into the next. */
const OVERLAP_MINUTES = 120;

/** The scale-outs that begin within a day. */
const growthsFrom = (profile: LoadProfile, from: number): readonly PlannedScaleOut[] => {
  const plan = expectedLoadJumpsOf(profile, 1 + MINUTES_PER_DAY + OVERLAP_MINUTES, from - 1);
  const usual = expectedLoad([profile.history], from - 1, 1 + MINUTES_PER_DAY);
  return usual.flatMap((before = 0, index) => {
    if (index === 0 || !plan[index] || plan[index - 1]) return [];
    let root = 0;
    for (let at = index; plan[at]; at += 1) root = Math.max(root, plan[at] ?? 0);
    const expected = Math.round(10 * root ** 2) / 10;
    return expected < NOTABLE * before ? [] : { at: from - 1 + index + METRIC_LAG_MINUTES, expected };
  });
};

/** Returns the first of these scale-outs after a minute. A load that `min` instances cover launches nothing. */
export const nextPlannedScaleOut = (
  growths: readonly PlannedScaleOut[],
  minute: number,
  min: number,
): PlannedScaleOut | undefined =>
  growths.filter(({ at, expected }) => at > minute && expected > min).sort((a, b) => a.at - b.at)[0];

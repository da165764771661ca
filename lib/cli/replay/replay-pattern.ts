import type { LoadReplayInput, LoadReplayResult } from '../../app/load/replay-load.js';
import { MINUTES_PER_DAY } from '../../core/scaling/forecaster.js';
import { expectedLoad, peaksPerInterval } from '../../core/scaling/pattern/expected-load.js';
import { nextPlannedScaleOut, plannedScaleOuts } from '../../core/scaling/pattern/next-growths.js';

const STEP_MINUTES = 30;
const BARS = '▁▂▃▄▅▆▇█';

/**
 * The recurring load pattern that the scaler has learned during a replay, and its forecast for the time after the recorded load
 * ends.
 */
type ReplayedPattern = {
  /** The number of scored minutes in which a pattern set the size. */
  readonly minutesUsed: number;
  /** Absent if no pattern is in use at the end. The peak load in instances, for each interval of the next 24 hours. */
  readonly expected?: { readonly everySeconds: number; readonly instances: readonly (number | null)[] };
  /** `minute` counts from the start of the load. */
  readonly nextGrowth?: { readonly minute: number; readonly instances: number };
};

/** Summarizes the load pattern that a replay has learned, or returns `undefined` if no pattern was used. */
export const summarizeLearnedLoadPattern = (
  { spec, startsAt }: LoadReplayInput,
  played: LoadReplayResult,
): ReplayedPattern | undefined => {
  const { patternMinutes: minutesUsed, needs } = played;
  const used = [...played.profiles.values()].filter(({ trial }) => trial.isUsed);
  if (used.length === 0) return minutesUsed === 0 ? undefined : { minutesUsed };
  const first = Math.floor(startsAt / 60_000);
  const end = first + needs.length;
  const histories = [...played.profiles.values()].map(({ history }) => history);
  const instances = peaksPerInterval(expectedLoad(histories, end, MINUTES_PER_DAY), STEP_MINUTES);
  const growths = used.flatMap((profile) => plannedScaleOuts(profile, end - profile.history.through));
  const growth = nextPlannedScaleOut(growths, end - 1, spec.scaling.min);
  return {
    minutesUsed,
    expected: { everySeconds: STEP_MINUTES * 60, instances },
    ...(growth && { nextGrowth: { minute: growth.at - first, instances: growth.expected } }),
  };
};

/** Renders the learned pattern for the report. `label` names a minute of the replay. */
export const formatLearnedLoadPattern = (
  pattern: ReplayedPattern | undefined,
  scored: number,
  label: (minute: number) => string,
): readonly string[] => {
  if (pattern === undefined)
    return ['pattern: none in use; no daily or weekly one would have saved instance-hours'];
  const { minutesUsed, expected, nextGrowth: growth } = pattern;
  const used = `pattern: in use in ${Math.round((100 * minutesUsed) / scored)}% of the minutes`;
  if (expected === undefined) return [`${used}, but no longer at the end`];
  const peak = Math.max(...expected.instances.map((load) => load ?? 0));
  const bars = expected.instances.map((load) =>
    load === null ? ' ' : BARS[Math.round((7 * load) / (peak || 1))],
  );
  return [
    used,
    `expected load of the next 24 hours, up to ${peak} instances:`,
    `  ${bars.join('')}`,
    growth === undefined
      ? 'next planned growth: none within a week'
      : `next planned growth: at ${label(growth.minute)}, for an expected load of ${growth.instances} instances`,
  ];
};

import type { GroupId } from '../../core/base/ids.js';
import { type ForecastGoal, MINUTES_PER_DAY } from '../../core/scaling/forecaster.js';
import {
  instancesNeededByMinute,
  type LearnedLoadState,
  lastFinalMinute,
  patternGoalOf,
} from '../../core/scaling/learned.js';
import { isForecastableSource, loadSourceText, type TrackedLoad } from '../../core/scaling/load-source.js';
import {
  appendLoadHistory,
  type LoadRootHistory,
  loadHistoryOf,
} from '../../core/scaling/pattern/history.js';
import { plannedScaleOuts } from '../../core/scaling/pattern/next-growths.js';
import {
  isPatternSummaryDue,
  type LoadPatternSummary,
  lastSavedMinute,
  PATTERN_SUMMARY_HORIZON_MINUTES,
  summarizeLoadPattern,
  unsavedHistoryOf,
} from '../../core/scaling/pattern/outlook.js';
import { type LoadProfile, learnLoadProfile } from '../../core/scaling/pattern/profile.js';
import { packLoadProfile, unpackLoadProfile } from '../../core/scaling/pattern/stored-profile.js';
import { epochMinuteOf } from '../../core/scaling/service-log.js';
import type { LoadReaderRuntime, Runtime } from '../runtime.js';
import { type ForecastingGroup, readForecastSources } from './read-forecasts.js';

/*
 * No failure here ends a pass: without a profile, the plain forecaster sizes the group.
 */

type ProfileRuntime = LoadReaderRuntime & Pick<Runtime, 'store'>;

/**
 * The longest history that is read. CloudWatch keeps points of one minute for 15 days, and rounds an earlier start to five minutes
 * (API Reference, GetMetricData).
 */
const HISTORY_MINUTES = 15 * MINUTES_PER_DAY - 30;

/** A stored load history (profile) that is due for its periodic update, with the minutes that it lacks. */
export interface PendingLoadProfileUpdate {
  readonly key: string;
  readonly profile: LoadProfile | undefined;
  /**
   * The missing minutes that were read from CloudWatch. Absent if the recent minutes in the group's status (its outlook) cover all
   * that the profile lacks.
   */
  readonly missed?: LoadRootHistory | 'unreadable';
}

/**
 * Reads the stored load histories (profiles) that are due for an update. CloudWatch is asked only for the minutes that are neither
 * in the profile nor among the recent minutes in the group's status.
 */
export const readDueLoadProfileUpdates = async (
  runtime: ProfileRuntime,
  id: GroupId,
  group: ForecastingGroup,
  sizesSince: (minute: number) => Promise<ForecastingGroup['sizeAt']>,
): Promise<readonly PendingLoadProfileUpdate[]> => {
  const { settings, learned } = group;
  const now = runtime.clock.now();
  const renewals: PendingLoadProfileUpdate[] = [];
  for (const [index, source] of settings.track.filter(isForecastableSource).entries()) {
    const model = learned.models[index];
    const outlook = learned.outlooks?.find(({ key }) => key === model?.key);
    const through = lastFinalMinute(source, now);
    if (
      model === undefined ||
      !isPatternSummaryDue(outlook, patternGoalOf(learned, settings, model), through)
    )
      continue;
    const { key } = model;
    try {
      const profile = unpackLoadProfile(await runtime.store.profile(id, key));
      const known = Math.max(profile?.history.through ?? 0, epochMinuteOf(now) - 1 - HISTORY_MINUTES);
      if (
        outlook !== undefined &&
        known >= Math.max(lastSavedMinute(outlook), through - PATTERN_SUMMARY_HORIZON_MINUTES)
      ) {
        renewals.push({ key, profile });
        continue;
      }
      const sizeAt = 'cpu' in source && source.cpu.of > 0 ? await sizesSince(known + 1) : undefined;
      const one = { learned, sizeAt, settings: { ...settings, track: [source] } };
      const points = (await readForecastSources(runtime, [one], epochMinuteOf(now) - 1 - known))[0]?.[0]
        ?.points;
      const missed =
        points &&
        loadHistoryOf(
          instancesNeededByMinute(source, points, now),
          known + 1,
          through,
          profile === undefined,
        );
      renewals.push({ key, profile, missed: missed ?? 'unreadable' });
    } catch (error) {
      logFailure(runtime, 'read', source, error);
    }
  }
  return renewals;
};

/**
 * Adds the recent minutes from the group's status to each due load history (profile), and stores it. Returns the learned state with
 * new predictions (outlooks) from those profiles.
 */
export const renewLoadProfiles = async (
  runtime: ProfileRuntime,
  id: GroupId,
  { settings, learned }: ForecastingGroup,
  renewals: readonly PendingLoadProfileUpdate[],
): Promise<LearnedLoadState> => {
  const sources = settings.track.filter(isForecastableSource);
  const outlooks: LoadPatternSummary[] = [];
  for (const outlook of learned.outlooks ?? []) {
    const index = learned.models.findIndex(({ key }) => key === outlook.key);
    const [model, source] = [learned.models[index], sources[index]];
    const renewal = renewals.find(({ key }) => key === outlook.key);
    if (renewal === undefined || model === undefined || source === undefined) outlooks.push(outlook);
    else
      outlooks.push(
        await renewOneProfile(runtime, id, source, {
          outlook,
          renewal,
          goal: patternGoalOf(learned, settings, model),
        }),
      );
  }
  return { ...learned, outlooks };
};

const renewOneProfile = async (
  runtime: ProfileRuntime,
  id: GroupId,
  source: TrackedLoad,
  {
    outlook,
    renewal,
    goal,
  }: {
    readonly outlook: LoadPatternSummary;
    readonly renewal: PendingLoadProfileUpdate;
    readonly goal: ForecastGoal;
  },
): Promise<LoadPatternSummary> => {
  const { key, missed } = renewal;
  // If the update fails, the unsaved minutes are dropped. The next update reads them from CloudWatch, so it need not come sooner
  // than usual.
  let next: LoadPatternSummary = { key, through: outlook.through, unsaved: [] };
  if (missed === 'unreadable') return next;
  try {
    const later =
      missed === undefined ? unsavedHistoryOf(outlook) : appendLoadHistory(missed, unsavedHistoryOf(outlook));
    const profile = learnLoadProfile(renewal.profile, goal, later);
    next = summarizeLoadPattern(key, profile, PATTERN_SUMMARY_HORIZON_MINUTES, () =>
      plannedScaleOuts(profile, PATTERN_SUMMARY_HORIZON_MINUTES),
    );
    await runtime.store.putProfile(id, key, packLoadProfile(profile));
  } catch (error) {
    logFailure(runtime, 'stored', source, error);
  }
  return next;
};

const logFailure = ({ log }: LoadReaderRuntime, verb: string, source: TrackedLoad, error: unknown): void =>
  log.warn(`the profile of a load was not ${verb}: its group may keep a larger reserve meanwhile`, {
    source: loadSourceText(source),
    error: error instanceof Error ? error.message : String(error),
  });

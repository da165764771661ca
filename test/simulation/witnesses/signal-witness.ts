import { parseDuration } from '../../../lib/core/base/duration.js';
import type { Json } from '../../../lib/core/base/json.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { PER_INSTANCE } from '../generators/keys/loads.js';
import { TARGET_GROUP } from '../generators/spec-of.js';
import { limitsAbout, within } from './budget.js';
import type { Checks } from './checks.js';
import { type Described, NOTICED_MS } from './described.js';
import type { Signals } from './signals.js';
import type { Trouble } from './trouble.js';
import { SKEW_MS } from './trouble.js';

const MINUTE_MS = 60_000;
/** A pass, and a write that takes effect late. */
const PASS_MS = 130_000;
/** `Fallback` applies after this time. */
const BLIND_MS = 10 * MINUTE_MS;
/** A metric stays unknown until it has five points in a row. */
const GAP_MS = 7 * MINUTE_MS;

interface RuleWords {
  readonly Alarm: string;
  readonly Change: string;
  readonly Cooldown: string;
}

interface Source {
  readonly Queue?: string;
  readonly CPU?: number;
  readonly Metric?: { readonly WhenMissing?: string };
}

const msOf = (duration: string | undefined): number => parseDuration(duration ?? '0s') ?? Number.NaN;

/** Whether a group scales by more than a queue that is read each minute, and without a forecast. */
export const followsSignals = (properties: Json): boolean => {
  const { Short, Rules, Fallback, Every, Track: [track] = [] } = Object(Object(properties).Scaling);
  const isOtherSource = track !== undefined && track.Queue === undefined;
  return Short === undefined && (isOtherSource || (Rules ?? Fallback ?? Every) !== undefined);
};

/** For how long a past load still shows in a reading of this source (docs/tasks/scaling.md). */
const memoryOf = ({ Queue, CPU }: Source): number => {
  if (Queue !== undefined) return 0;
  return (CPU === undefined ? 9 : 17) * MINUTE_MS;
};

/** The load as its group has to take it; `undefined` when it is unknown. */
const taken = (track: Source, value: number | undefined): number | undefined =>
  track.Metric?.WhenMissing === 'zero' ? (value ?? 0) : value;

export const currentLoad = (properties: Json, { load }: Signals): number | undefined => {
  const [track] = Object(properties).Scaling.Track ?? [];
  return track && taken(track, load.current);
};

const stepOf = ({ Change }: RuleWords, size: number): number => {
  const amount = Math.abs(Number.parseFloat(Change));
  const round = Change.startsWith('+') ? Math.ceil : Math.floor;
  return Math.max(1, Change.endsWith('%') ? round((amount * size) / 100) : amount);
};

export interface Resize {
  readonly properties: Json;
  readonly before: GroupRecord;
  readonly was: number;
  readonly is: number;
  /** A lower `Max` forced the previous size. A commit may have removed its schedule since. */
  readonly wasCapped: boolean;
  /** The largest size that the group has had. */
  readonly largest: number;
  readonly what: string;
}

interface Parts extends Pick<Checks, 'check' | 'skip'> {
  readonly signals: Signals;
  readonly trouble: Trouble;
  readonly now: () => number;
}

/** Judges each change of size that neither limits nor a user explain, by the true load and alarms. */
export const witnessResizes = ({ signals, trouble, now, check, skip }: Parts): ((resize: Resize) => void) => {
  /** When an alarm, and nothing else, last explained a growth. */
  let raisedAt = Number.NEGATIVE_INFINITY;
  const statesOf = (rule: RuleWords) => signals.alarm(rule.Alarm).between(now() - PASS_MS, now());
  /** The loads that a reading at this time can show. */
  const loadsAt = (track: Source | undefined, at: number) =>
    track === undefined
      ? []
      : signals.load.between(at - memoryOf(track) - PASS_MS, at).map((value) => taken(track, value));

  const checkGrowth = ({ properties, before, was, is, wasCapped, largest, what }: Resize): void => {
    const { Track: [track] = [], Rules: [adds] = [], Fallback, Every } = Object(properties).Scaling;
    const loads = loadsAt(track, now());
    const needed = Math.ceil(Math.max(0, ...loads.map((value) => value ?? 0)) / PER_INSTANCE);
    const byLoad = needed > was && is <= Math.max(needed, Math.ceil(was * 1.2), largest);
    const wasBlind = (at: number) =>
      signals.load.between(at - GAP_MS - msOf(Every), at).includes(undefined) ||
      trouble.lastAt > at - PASS_MS - msOf(Every);
    const byFallback =
      is <= Fallback && [0, 0.5, 1].every((part) => wasBlind(now() - part * (BLIND_MS - SKEW_MS)));
    const byAlarm = adds !== undefined && statesOf(adds).includes('ALARM') && is <= was + stepOf(adds, was);
    const hasCooled =
      before.scaled?.alarms === undefined ||
      now() - raisedAt >= msOf(adds?.Cooldown) - SKEW_MS ||
      !trouble.isCalm;
    // The size that an alarm has added still holds when a schedule's lower `Max` ends (docs/tasks/scaling.md#by-alarms).
    const wasRaised = adds !== undefined && signals.alarm(adds.Alarm).between(0, now()).includes('ALARM');
    const returns = wasRaised && track !== undefined && wasCapped && is <= largest;
    check(
      'growth',
      byLoad || byFallback || returns || (byAlarm && hasCooled),
      () => `${what}; loads ${loads.join()}`,
    );
    if (!byLoad && byAlarm) raisedAt = now();
  };

  const checkShrink = ({ properties, was, is, what }: Resize): void => {
    const { Track: [track] = [], Rules: [adds, removes] = [], ScaleIn } = Object(properties).Scaling;
    if (adds !== undefined)
      check(
        'reset',
        statesOf(adds).some((state) => state !== 'ALARM'),
        () => `${what}; its alarm is in ALARM`,
      );
    if (track === undefined) {
      check('reset', statesOf(removes).includes('ALARM') && is >= was - stepOf(removes, was), () => what);
      return;
    }
    const recent = signals.load.between(now() - 4 * MINUTE_MS - PASS_MS, now());
    check(
      'unread',
      recent.some((value) => taken(track, value) !== undefined),
      () => what,
    );
    const wereEnough = (at: number) =>
      loadsAt(track, at).some((value = Number.NaN) => value <= is * PER_INSTANCE);
    const hasLasted = !trouble.isCalm || wereEnough(now() - msOf(ScaleIn.After) + SKEW_MS);
    // The model divides CPU among all running instances, so the members in service do not show all of it.
    if (track.CPU !== undefined) skip('reset');
    else
      check('reset', wereEnough(now()) && hasLasted, () => `${what}; loads ${loadsAt(track, now()).join()}`);
  };

  return (resize) => {
    const { properties, before, was, is } = resize;
    // A group that only alarms scale returns to its size from before a user's hold.
    const returns = Object(properties).Scaling.Track === undefined && before.scaled?.unheld !== undefined;
    if (returns) skip(is > was ? 'growth' : 'reset');
    else if (is > was) checkGrowth(resize);
    else checkShrink(resize);
  };
};

/** What `load` may expect of such a group: its load if the source can show it, and how much later than a queue's. */
export const signalOf = ({ properties, truth, cloud, members, now }: Described) => {
  const { Track: [track] = [], Rules: [adds] = [], Every, ScaleIn } = Object(properties).Scaling;
  const isWarm = ({ id }: { id: string }) => truth.isAvailable(id) && truth.unchangedFor(id) > 6 * MINUTE_MS;
  const isShown =
    (track?.CPU === undefined || (members.length > 0 && members.every(isWarm))) &&
    (track?.TargetGroup === undefined || cloud.elb.targets(TARGET_GROUP).length > 0);
  const heldFrom = now - msOf(ScaleIn.After) - msOf(Every) - NOTICED_MS;
  return {
    load: isShown ? currentLoad(properties, truth.signals) : undefined,
    delayMs: msOf(Every) + memoryOf(track ?? {}),
    isRaised:
      adds !== undefined &&
      truth.signals
        .alarm(adds.Alarm)
        .between(heldFrom, now)
        .some((it) => it !== 'OK'),
  };
};

/** A group that is free to scale grows for an alarm after its cooldown, and to `Fallback` while its load is unknown. */
export const checkSignals = ({ name, properties, view, truth, now, lasted, check }: Described): void => {
  const { Track, Rules: [adds] = [], Fallback, Every } = Object(properties).Scaling;
  const isBelow = (size: number) =>
    limitsAbout(properties, now)?.every((it) => view.Declared < within(size, it));
  const expect = (why: string, holds: boolean | undefined, ms: number) =>
    check(
      'load',
      lasted(`${why} at ${view.Declared}`, holds === true) < ms + 2 * msOf(Every) + NOTICED_MS,
      () =>
        `${name} stays at ${view.Declared}, though ${why}; ${JSON.stringify([view.Scaling, view.Reasons])}`,
    );
  if (adds !== undefined) {
    const isRaised = truth.signals.alarm(adds.Alarm).current === 'ALARM';
    expect('its alarm is in ALARM', isRaised && isBelow(Number.POSITIVE_INFINITY), msOf(adds.Cooldown));
  }
  if (Track !== undefined && Fallback !== undefined) {
    const isBlind = currentLoad(properties, truth.signals) === undefined;
    expect('its load is unknown', isBlind && isBelow(Fallback), BLIND_MS + 4 * MINUTE_MS);
  }
};

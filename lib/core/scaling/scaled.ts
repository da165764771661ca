import type { Instant } from '../base/ids.js';

/** The stored state of autoscaling: the size that loads and alarms call for, and the timers for scaling in. */
export interface ScalingState {
  readonly size: number;
  readonly since: Instant;
  /** The reason for the size, with numbers. */
  readonly because: string;
  /** Set while clearly fewer instances would suffice. The group scales in once that has lasted for `ScaleIn.After`. */
  readonly below?: ScaleInWindow;
  /** Set while fewer instances would suffice, even if only by one. The group scales in only after a much longer time. */
  readonly less?: ScaleInWindow;
  /** Set if fewer instances would suffice, but the group must not scale in: how many its load needs now, and why the size stays. */
  readonly kept?: { readonly need: number; readonly by: string };
  /**
   * Set while the forecast needs fewer instances (`Scaling.Short`): when the group scales in next, and the peak need since the wait
   * began.
   */
  readonly shrinks?: { readonly at: Instant; readonly need: number };
  /** The largest size that the group recently scaled in from, and when it last scaled in. */
  readonly left?: { readonly size: number; readonly at: Instant };
  /** Set when the load returned soon after a scale-in: the peak need since then, in instances. */
  readonly swings?: number;
  /** The lowest and highest load, in instances, at recent changes of size. */
  readonly range?: { readonly low: LoadAtTime; readonly high: LoadAtTime };
  /** Since when a load has been unknown; only with a `Fallback` size. */
  readonly blindSince?: Instant;
  /** Alarms of rules that are in ALARM, or were lately. */
  readonly alarms?: readonly RaisedAlarm[];
  /** While an alarm has raised the size: that size (`to`), and the scaling state that the load alone would give (`load`). */
  readonly lifted?: { readonly to: SizeDecision; readonly load: ScalingState };
  /** The size before a user pinned one, for a group that scales on alarms alone. */
  readonly unheld?: number;
}

/** A size, since when, and why. */
export type SizeDecision = Pick<ScalingState, 'size' | 'since' | 'because'>;

/** Since when fewer instances would suffice, and the peak need in that time. */
export interface ScaleInWindow {
  readonly since: Instant;
  readonly need: number;
}

export interface LoadAtTime {
  readonly instances: number;
  readonly at: Instant;
}

export interface RaisedAlarm {
  readonly name: string;
  /** Whether its rule scales out, and so blocks scaling in. */
  readonly adds: boolean;
  /** When its rule last changed the size. */
  readonly changedAt?: Instant;
  /** When the alarm was first seen clear; absent until then. */
  readonly overAt?: Instant;
}

/**
 * A load counts as oscillating if it needs removed capacity again within this multiple of `ScaleIn.After`, which is a day by
 * default. With a shorter time, a seven-hour cycle would look like a lasting change, and the size would follow every swing.
 */
export const OSCILLATION_AFTER_MULTIPLE = 96;

/** Resets the scale-in timers and keeps the size. */
export const resetScaleInTimers = ({
  below: _,
  less: __,
  shrinks: ___,
  alarms,
  lifted,
  ...kept
}: ScalingState): ScalingState => ({
  ...kept,
  ...(alarms === undefined ? {} : { alarms: alarms.map(({ overAt: _over, ...alarm }) => alarm) }),
  ...(lifted === undefined ? {} : { lifted: { ...lifted, load: resetScaleInTimers(lifted.load) } }),
});

export const scaleInDueTimes = ({ below, less }: ScalingState, afterSeconds: number) => [
  ...(below === undefined ? [] : [{ enough: below, at: below.since + afterSeconds * 1000 }]),
  ...(less === undefined
    ? []
    : [{ enough: less, at: less.since + OSCILLATION_AFTER_MULTIPLE * afterSeconds * 1000 }]),
];

/** When the group scales in, unless the load rises before then. */
export const nextScaleInAt = (
  scaled: ScalingState | undefined,
  afterSeconds: number,
): Instant | undefined => {
  if (scaled === undefined) return undefined;
  const { lifted, alarms = [] } = scaled;
  if (lifted !== undefined && lifted.load.size < scaled.size) {
    const ends = alarms.filter(({ adds }) => adds).map(({ overAt = Number.POSITIVE_INFINITY }) => overAt);
    const over = Math.max(...ends);
    return Number.isFinite(over) ? over + afterSeconds * 1000 : undefined;
  }
  const load = lifted?.load ?? scaled;
  const times = scaleInDueTimes(load, afterSeconds).map(({ at }) => at);
  return times.length === 0 ? load.shrinks?.at : Math.min(...times);
};

/** Why the size is what it is now. The reason for its last change is out of date once the load needs fewer instances. */
export const sizeReason = ({ because, kept, less }: ScalingState): string => {
  if (kept !== undefined) return `its load needs ${kept.need}, but ${kept.by}`;
  return less === undefined
    ? because
    : `its load has needed at most ${less.need} since ${new Date(less.since).toISOString()}`;
};

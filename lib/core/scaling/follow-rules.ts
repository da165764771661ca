import type { Instant } from '../base/ids.js';
import { resolveAmount } from '../spec/amount.js';
import type { ScalingRule, ScalingSpec } from '../spec/group-spec.js';
import { type LoadScalingInput, sizeByLoad } from './follow-load.js';
import { isLoadComplete, isLoadUnknown } from './load-source.js';
import type { RaisedAlarm, ScalingState, SizeDecision } from './scaled.js';
import { clampToSizeLimits, limitsWithLookAhead } from './size-limits.js';

/** CloudWatch's words for the state of an alarm. */
export type AlarmState = 'OK' | 'ALARM' | 'INSUFFICIENT_DATA';

/** The states of CloudWatch alarms by name. An alarm that does not exist has no entry. */
export type AlarmStates = ReadonlyMap<string, AlarmState> | 'unreadable';

export interface ScalingInput extends LoadScalingInput {
  readonly rules?: readonly ScalingRule[] | undefined;
  /** States of the alarms that `rules` name. */
  readonly alarms?: AlarmStates | undefined;
}

/** The part of the input that a document determines. */
export type ScalingPolicy = Pick<
  ScalingInput,
  'track' | 'rules' | 'scaleInAfterSeconds' | 'fallback' | 'short'
>;

export const scalingPolicyOf = ({ track, rules, scaleIn, fallback, short }: ScalingSpec): ScalingPolicy => ({
  track,
  scaleInAfterSeconds: scaleIn.afterSeconds,
  ...(rules === undefined ? {} : { rules }),
  ...(fallback === undefined ? {} : { fallback }),
  ...(short === undefined ? {} : { short }),
});

/**
 * The size by loads and rules together. An alarm raises the current size and holds it until the alarm has been clear for `After`.
 * Then the load alone decides again; without a load the size stays. A scale-in rule applies only while nothing else needs the
 * size. An alarm that has no data or is unreadable changes nothing.
 */
export const sizeByLoadsAndRules = (before: ScalingState | undefined, given: ScalingInput): ScalingState => {
  const limits = limitsWithLookAhead(given.limits, before?.size ?? 0);
  const input = limits === given.limits ? given : { ...given, limits };
  const found = followOnce(before, input);
  // After a change of size, run again to start the scale-in timers, so that the same input again changes nothing.
  return found.size === before?.size ? found : followOnce(found, input);
};

const followOnce = (before: ScalingState | undefined, input: ScalingInput): ScalingState => {
  if (before?.unheld === undefined) return followBoth(before, input);
  const { unheld, ...held } = before;
  if (input.track.length > 0) return followBoth(held, input);
  const size = clampToSizeLimits(unheld, input.limits);
  if (size < held.size && isNeededNow(held, input)) {
    const found = followBoth(held, input);
    // If an alarm has raised the size meanwhile, that size replaces the one from before the user's pinned size.
    return found.size > held.size ? found : { ...found, unheld };
  }
  return followBoth({ ...held, size, since: input.now, because: 'as before a user held it' }, input);
};

/**
 * Whether a size that a user had pinned must be kept after the pin expires: scaling in is blocked, or a scale-out alarm is active
 * or unreadable.
 */
const isNeededNow = (before: ScalingState, input: ScalingInput): boolean =>
  input.held !== undefined ||
  input.alarms === 'unreadable' ||
  raisedNow(before, input).some((alarm) => alarm.adds && !isOver(alarm, input));

const followBoth = (before: ScalingState | undefined, input: ScalingInput): ScalingState => {
  const { rules = [], alarms: states = NONE, limits, now } = input;
  if (rules.length === 0 && before?.alarms === undefined) return sizeByLoad(before, input);
  const hasLoad = input.track.length > 0;
  const adding = rules.filter(({ adds }) => adds);
  const held = input.held ?? (adding.length > 0 && states === 'unreadable' ? UNREADABLE : undefined);
  const load = sizeByLoad(loadOf(before, hasLoad), held === undefined ? input : { ...input, held });
  const alarms = raisedNow(before, input);
  // Capacity that an alarm added is removed only when the group may scale in and its load is known.
  const isBlind = held !== undefined || input.totals.some(isLoadUnknown);
  const isRaised = alarms.some((alarm) => alarm.adds && !isOver(alarm, input));
  const isHolding = isRaised || (isBlind && before?.lifted !== undefined);
  const from = clampToSizeLimits(before?.size ?? input.declared, limits);
  const due = rules.filter((rule) => isDue(rule, alarms, input));
  const raising = due.filter(({ adds }) => adds);
  const to =
    raisedBy(raising, from, input) ??
    (hasLoad ? sizeWhileAlarmRaised(before, raising, isHolding, from) : undefined);
  if (to !== undefined) {
    const found = hasLoad ? largerOf(to, load, input, isRaised ? undefined : held) : to;
    return withAlarms(found, alarms, found.size > from ? raising : [], now);
  }
  const lowering = due.filter(({ adds }) => !adds);
  const isNeeded = isHolding || held !== undefined || load.size > from;
  const lowered = isNeeded ? undefined : loweredBy(lowering, load, input);
  return lowered === undefined
    ? withAlarms(load, alarms, [], now)
    : withAlarms(lowered, alarms, lowering, now);
};

const NONE: AlarmStates = new Map();
const UNREADABLE = 'its alarms cannot be read';

/** The state by the load alone. Without a load, it is the size that alarms have set. */
const loadOf = (before: ScalingState | undefined, hasLoad: boolean): ScalingState | undefined => {
  if (before === undefined) return undefined;
  const { alarms: _, lifted, ...own } = before;
  return (hasLoad ? lifted?.load : undefined) ?? own;
};

/** Returns the alarms that are in ALARM or recently were, including those whose scaling rule was removed. */
const raisedNow = (before: ScalingState | undefined, input: ScalingInput): readonly RaisedAlarm[] => {
  const { rules = [], alarms: states = NONE, now } = input;
  const known = before?.alarms ?? [];
  const gone = known.filter(({ name }) => rules.every(({ alarm }) => alarm !== name));
  return [
    ...rules.flatMap(({ alarm: name, adds, cooldownSeconds }) => {
      const entry = known.find((one) => one.name === name);
      const { overAt, ...alarm } = { name, ...entry, adds };
      const state = states === 'unreadable' ? undefined : (states.get(name) ?? 'OK');
      if (state === 'ALARM') return [alarm];
      if (state !== 'OK') return entry ?? [];
      const ended = { ...alarm, overAt: overAt ?? now };
      const isCooling = now < (alarm.changedAt ?? 0) + cooldownSeconds * 1000;
      return entry !== undefined && (isCooling || !isOver(ended, input)) ? [ended] : [];
    }),
    ...gone
      .map((alarm) => ({ ...alarm, overAt: alarm.overAt ?? now }))
      .filter((alarm) => !isOver(alarm, input)),
  ];
};

/** Whether the alarm has been clear for `After`, so that it no longer holds the size. */
const isOver = ({ overAt }: RaisedAlarm, { scaleInAfterSeconds, now }: ScalingInput): boolean =>
  overAt !== undefined && now >= overAt + scaleInAfterSeconds * 1000;

/** Whether the rule's alarm is in ALARM, and the rule is not within its cool-down. */
const isDue = (
  { alarm, cooldownSeconds }: ScalingRule,
  raised: readonly RaisedAlarm[],
  { alarms: states = NONE, now }: ScalingInput,
): boolean => {
  if (states === 'unreadable' || states.get(alarm) !== 'ALARM') return false;
  const changedAt = raised.find(({ name }) => name === alarm)?.changedAt;
  return changedAt === undefined || now >= changedAt + cooldownSeconds * 1000;
};

const changeBy = ({ by, adds }: ScalingRule, size: number): number =>
  Math.max(1, resolveAmount(by, size, adds ? 'up' : 'down'));

/** Scales out by the rule that adds the most: two alarms do not add up. `undefined` at the maximum size. */
const raisedBy = (
  due: readonly ScalingRule[],
  from: number,
  { limits, now }: ScalingInput,
): SizeDecision | undefined => {
  const [rule] = due.toSorted((one, other) => changeBy(other, from) - changeBy(one, from));
  if (rule === undefined) return undefined;
  const size = clampToSizeLimits(from + changeBy(rule, from), limits);
  return size > from ? { size, since: now, because: ruleText(rule, from) } : undefined;
};

/** Scales in by the rule that removes the fewest, but not below what a load has needed during the whole `After`. */
const loweredBy = (
  due: readonly ScalingRule[],
  { size: from, less }: ScalingState,
  { track, limits, scaleInAfterSeconds, now }: ScalingInput,
): ScalingState | undefined => {
  const [rule] = due.toSorted((one, other) => changeBy(one, from) - changeBy(other, from));
  if (rule === undefined) return undefined;
  const hasLoad = track.length > 0;
  const isSpare = less !== undefined && now >= less.since + scaleInAfterSeconds * 1000;
  const least = hasLoad ? (isSpare ? less.need : from) : limits.min;
  const size = Math.max(least, clampToSizeLimits(from - changeBy(rule, from), limits));
  if (size >= from) return undefined;
  const left = hasLoad ? { left: { size: from, at: now } } : {};
  return { size, since: now, because: ruleText(rule, from), ...left };
};

/**
 * Returns the size to keep while a scale-out alarm is active but cannot add more instances. Such an alarm still prevents scaling
 * in.
 */
const sizeWhileAlarmRaised = (
  before: ScalingState | undefined,
  raising: readonly ScalingRule[],
  isHolding: boolean,
  size: number,
): SizeDecision | undefined => {
  if (before === undefined || !isHolding) return undefined;
  return raising.length > 0 ? { size, since: before.since, because: before.because } : before.lifted?.to;
};

/**
 * Returns the larger of the size that an alarm set and the size that the load needs, and stores both in `lifted`. `by` is the
 * reason why the group cannot scale in after the alarm has ended.
 */
const largerOf = (
  to: SizeDecision,
  load: ScalingState,
  { limits, totals }: ScalingInput,
  by: string | undefined,
): ScalingState => {
  const lifted = { ...to, size: clampToSizeLimits(to.size, limits) };
  const { size, since, because } = lifted.size >= load.size ? lifted : load;
  const need = load.kept?.need ?? load.size;
  const isBounded = totals.every((it) => typeof it === 'number' || isLoadComplete(it));
  const isKept = by !== undefined && need < size && isBounded;
  return { size, since, because, lifted: { to, load }, ...(isKept && { kept: { need, by } }) };
};

const withAlarms = (
  scaled: ScalingState,
  raised: readonly RaisedAlarm[],
  acted: readonly ScalingRule[],
  now: Instant,
): ScalingState => {
  const names = new Set(acted.map(({ alarm }) => alarm));
  const alarms = raised.map((alarm) => (names.has(alarm.name) ? { ...alarm, changedAt: now } : alarm));
  return alarms.length === 0 ? scaled : { ...scaled, alarms };
};

const ruleText = (rule: ScalingRule, size: number): string =>
  `alarm "${rule.alarm}": ${changeBy(rule, size)} ${rule.adds ? 'more' : 'fewer'}`;

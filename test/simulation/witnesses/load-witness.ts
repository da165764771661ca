import { parseDuration } from '../../../lib/core/base/duration.js';
import { allowanceInForce, limitsAbout, perInstance, within } from './budget.js';
import { type Described, NOTICED_MS } from './described.js';
import { checkSignals, followsSignals, signalOf } from './signal-witness.js';

/** A small saving, or one of a load that swings, has to last so many times `ScaleIn.After` (docs/tasks/scaling.md). */
const SMALL_SAVING = 96;
/** A sweep, and clocks that differ. */
const SLACK_MS = 70_000;

/** A size follows its load and its schedule within `NOTICED_MS`, and the instances follow the size, unless `describe` names what holds them. */
export const checkLoad = (described: Described): void => {
  const { name, properties, view, now, isCalm, lasted, check, skip } = described;
  if (Object(properties).Scaling === undefined) return;
  if (!isCalm) {
    skip('load');
    return;
  }
  const signal = followsSignals(properties) ? signalOf(described) : undefined;
  const { messages, least, most } = neededBy(described, signal?.load);
  // short-witness.ts judges a size that follows a forecast.
  const isForecast = Object(properties).Scaling.Short !== undefined;
  const isSet =
    isForecast || view.Freeze !== undefined || now < (described.group.held?.until ?? 0) + SLACK_MS;
  if (signal !== undefined && !isSet) checkSignals(described);
  const follows = !isSet && (signal === undefined || signal.load !== undefined);
  const lags = {
    'is too small': follows && view.Declared < least,
    'is too large': follows && !signal?.isRaised && view.Declared > most && !isKeptLarge(described, messages),
    'has other instances than its size': isStalled(described),
  };
  for (const [what, holds] of Object.entries(lags))
    check(
      'load',
      lasted(`${what} for ${messages}`, holds) <
        NOTICED_MS + (what.startsWith('is ') ? (signal?.delayMs ?? 0) : 0),
      () =>
        `${name} ${what}: ${messages} messages need ${least} to ${most}, ${view.Declared} are declared, ${described.members.length} are live; ${JSON.stringify([view.Scaling, view.Reasons])}`,
    );
};

/** The sizes that fit the load as it truly is. A tenth is spare before a group scales in. */
const neededBy = ({ cloud, properties, now }: Described, load = 0) => {
  const { Scaling, Allocation } = Object(properties);
  const [track] = Scaling.Track ?? [];
  const messages = track?.Queue === undefined ? load : cloud.sqs.find(track.Queue).messages().length;
  const sizes = (share: number) =>
    (limitsAbout(properties, now) ?? []).map((limits) =>
      within(track ? Math.ceil(messages / (perInstance(track) * share)) : Allocation.Size, limits),
    );
  return { messages, least: Math.min(...sizes(1)), most: Math.max(...sizes(0.9)) };
};

/** The description says when the group scales in, or names a hold that is real. */
const isKeptLarge = (described: Described, messages: number): boolean => {
  const { properties, group, view, members, truth, now, isQuiet } = described;
  const { ScaleIn } = Object(properties).Scaling;
  const { SmallerAt, Because = '' } = view.Scaling ?? {};
  if (SmallerAt !== undefined) {
    const longest = (parseDuration(ScaleIn.After) ?? Number.NaN) * (messages === 0 ? 1 : SMALL_SAVING);
    return now - SLACK_MS <= Date.parse(SmallerAt) && Date.parse(SmallerAt) <= now + longest + SLACK_MS;
  }
  const hold = group.scaled?.kept?.by;
  if (hold === undefined || !Because.includes(hold)) return false;
  const inService = members.filter(({ id }) => truth.isAvailable(id)).length;
  const isRolling = view.Rollout?.Status === 'running' || view.Rollout?.Status === 'rolling-back';
  const isReplacing =
    !isQuiet || view.OpenOrders.length > 0 || view.Instances.some(({ Bucket }) => Bucket === 'booting');
  return (
    ScaleIn.Enabled === false || view.Breaker !== undefined || inService === 0 || (isRolling && isReplacing)
  );
};

/** The group has too few or too many instances, launches and terminates none, and names nothing that it waits for. */
const isStalled = ({ properties, group, view, members, truth, now, isQuiet }: Described): boolean => {
  const isExplained =
    view.Freeze !== undefined ||
    view.OpenOrders.length > 0 ||
    view.Reasons.some((line) => line.startsWith('waiting to '));
  if (!isQuiet || isExplained) return false;
  const standing = view.Instances.filter(({ Bucket }) => Bucket === 'standby').length;
  const inService = members.filter(({ id }) => truth.isAvailable(id)).length - standing;
  const isRolling = view.Rollout?.Status === 'running' || view.Rollout?.Status === 'rolling-back';
  const most = isRolling ? allowanceInForce(properties, group, now).ceiling : view.Declared;
  return members.length - standing < view.Declared || inService > most;
};

import type { EventName } from '../../lib/core/group/group-event.js';
import type { Delivered, Step, Trail } from './trail.js';

/** A tenth of a second is all that clocks of two sides are good for. */
const seconds = (milliseconds: number): number => Math.round(milliseconds / 100) / 10;

/** How long a step took; `undefined` when it did not end well. */
export const secondsOf = ({ steps }: Trail, step: Step): number | undefined => {
  const { from, to } = steps[step] ?? {};
  return from === undefined || to === undefined ? undefined : seconds(to - from);
};

/** From the beginning of a step until Holdfast wrote down the first such event. */
export const secondsUntilEvent = (
  { steps, history }: Trail,
  step: Step,
  name: EventName,
): number | undefined => {
  const from = steps[step]?.from;
  return from === undefined ? undefined : secondsFromUntilEvent(history, from, name);
};

const secondsFromUntilEvent = (
  history: Trail['history'],
  from: number,
  name: EventName,
): number | undefined => {
  const times = history.filter(({ Event }) => Event === name).map(({ Time }) => Date.parse(Time));
  const first = Math.min(...times.filter((time) => time >= from));
  return Number.isFinite(first) ? seconds(first - from) : undefined;
};

/** From EC2's warning that it takes a Spot instance back until Holdfast wrote down the first such event. */
export const secondsFromWarning = (trail: Trail, name: EventName): number | undefined => {
  const warnedAt = interruptionAt(trail);
  return warnedAt === undefined ? undefined : secondsFromUntilEvent(trail.history, warnedAt, name);
};

/** How long a Spot instance ran on after EC2 had said that it takes it back. */
export const secondsOfNotice = (trail: Trail): number | undefined => {
  const warning = deliveredOf(trail, WARNING)[0]?.event;
  const end = deliveredOf(trail, 'EC2 Instance State-change').find(
    ({ event }) =>
      instanceIn(event) === instanceIn(warning) && Object(event.detail).state === 'shutting-down',
  );
  return warning === undefined || end === undefined
    ? undefined
    : seconds(timeOf(end.event) - timeOf(warning));
};

const WARNING = 'EC2 Spot Instance Interruption Warning';

const instanceIn = (event: Delivered['event'] | undefined): unknown => Object(event?.detail)['instance-id'];

const interruptionAt = (trail: Trail): number | undefined => {
  const [warned] = deliveredOf(trail, WARNING);
  return warned === undefined ? undefined : timeOf(warned.event);
};

/** Events whose kind begins so, in the order of their own times. */
export const deliveredOf = ({ delivered }: Trail, kind: string): readonly Delivered[] =>
  delivered
    .filter(({ event }) => String(event['detail-type']).startsWith(kind))
    .sort((a, b) => timeOf(a.event) - timeOf(b.event));

/** When an event says that it happened. */
export const timeOf = (event: Delivered['event']): number => Date.parse(String(event.time));

/** An event's time is cut to the second, so that it may seem to have arrived before it happened. */
export const millisecondsTo = (from: number, to: number): number => Math.max(0, to - from);

/** In seconds. */
export const longest = (milliseconds: readonly number[]): number | undefined =>
  milliseconds.length === 0 ? undefined : seconds(Math.max(...milliseconds));

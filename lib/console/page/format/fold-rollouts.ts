import type { TimelineEvent } from '../../protocol.js';
import { type FoldedEvents, foldEvents } from './fold-events.js';

/** The events that are collapsed into a rollout's row of the timeline. Failures get rows of their own. */
const STEPS: ReadonlySet<string> = new Set([
  'launch.ordered',
  'launch.waiting',
  'instance.launched',
  'instance.registered',
  'instance.deregistered',
  'instance.healthy',
  'instance.draining',
  'instance.destroyed',
]);

/**
 * The events that end a rollout's row of the timeline. A pause ends it too, because a paused rollout causes none of the later
 * events.
 */
const ENDS: ReadonlySet<string> = new Set([
  'rollout.paused',
  'rollout.stopped',
  'rollout.succeeded',
  'rollout.failed',
  'rollout.rolled-back',
  'rollout.superseded',
]);

/** Folds each rollout into one entry, and other related events as usual. Input and output are newest first. */
export const foldRollouts = (events: readonly TimelineEvent[]): readonly FoldedEvents[] => {
  const rollouts: TimelineEvent[][] = [];
  const others: TimelineEvent[] = [];
  const drained = new Set<string>();
  let current: TimelineEvent[] | undefined;
  for (const event of [...events].reverse()) {
    const isRollout = event.event.startsWith('rollout.');
    if (isRollout && current === undefined) {
      current = [];
      rollouts.push(current);
    }
    if (event.event === 'instance.draining') drained.add(event.instance ?? '');
    // Events of a drained instance count as steps of the rollout, because becoming unhealthy during a drain is not a failure.
    const isStep = STEPS.has(event.event) || drained.has(event.instance ?? '-');
    if (current !== undefined && (isRollout || isStep)) current.unshift(event);
    else others.unshift(event);
    if (ENDS.has(event.event)) current = undefined;
  }
  return [...rollouts.flatMap(foldOf), ...foldEvents(others)].sort(
    (a, b) => b.newest.time - a.newest.time || (a.newest.key < b.newest.key ? 1 : -1),
  );
};

const foldOf = (events: readonly TimelineEvent[]): readonly FoldedEvents[] => {
  const oldest = events.at(-1);
  // The newest `rollout.*` event gives the row its status.
  const newest = events.find(({ event }) => event.startsWith('rollout.'));
  return newest === undefined || oldest === undefined ? [] : [{ key: oldest.key, newest, events }];
};

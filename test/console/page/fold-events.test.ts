import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { foldEvents } from '../../../lib/console/page/format/fold-events.js';
import { foldRollouts } from '../../../lib/console/page/format/fold-rollouts.js';
import { summarizeFoldedEvents } from '../../../lib/console/page/format/fold-summary.js';
import type { TimelineEvent } from '../../../lib/console/protocol.js';
import { EVENT_NAMES } from '../../../lib/core/group/group-event.js';

type Row = readonly [seconds: number, event: string, more?: Partial<TimelineEvent>];

/** Takes rows oldest first, and returns events newest first. */
const eventsOf = (rows: readonly Row[]): readonly TimelineEvent[] =>
  rows
    .map(([seconds, event, more], index) => ({
      key: String(index).padStart(4, '0'),
      time: seconds * 1000,
      event,
      reason: 'why',
      ...more,
    }))
    .reverse();

const lines = (rows: readonly Row[]) =>
  foldEvents(eventsOf(rows)).map((fold) => {
    if (fold.events.length === 1) return fold.newest.event;
    const { event, text } = summarizeFoldedEvents(fold);
    return `${event}: ${text}`;
  });

const times = (count: number, rows: (index: number) => readonly Row[]) =>
  Array.from({ length: count }, (_, index) => rows(index)).flat();

describe('foldEvents', () => {
  it('folds a slow scale-in into one entry', () => {
    const rows = times(17, (index) => [
      [60 * index, 'instance.draining', { instance: `i-${index}` }],
      [60 * index + 5, 'instance.destroyed', { instance: `i-${index}` }],
    ]);
    expect(lines([[0, 'group.scaled'], ...rows.slice(0, -1)])).toEqual([
      'instance.destroyed: 16 instances terminated, 1 draining',
      'group.scaled',
    ]);
  });

  it('folds retries of a launch, and names the entry as a failure until one succeeds', () => {
    const rows = times(3, (index) => [
      [900 * index, 'launch.ordered'],
      [900 * index, 'launch.failed', { reason: 'no such image' }],
    ]);
    expect(lines([...rows, [2_700, 'launch.ordered']])).toEqual([
      'launch.failed: 3 launches failed (no such image)',
    ]);
    expect(lines([...rows, [2_700, 'instance.launched', { instance: 'i-1' }]])).toEqual([
      'instance.launched: 3 launches failed (no such image); 1 instance launched',
    ]);
  });

  it('never hides a failure of another kind within a run', () => {
    const launches = times(4, (index) => [[index, 'instance.launched', { instance: `i-${index}` }]]);
    expect(
      lines([
        ...launches,
        [20, 'instance.unhealthy', { instance: 'i-0' }],
        [30, 'instance.healthy', { instance: 'i-1' }],
      ]),
    ).toEqual(['instance.launched: 4 instances launched, 1 became healthy', 'instance.unhealthy']);
  });

  it('folds repeats of one event, but not those of a user, nor across a long gap', () => {
    const repeats = (gap: number, more = {}) =>
      lines(times(4, (index) => [[gap * index, 'volume.failed', more]]));
    expect(repeats(60)).toEqual(['volume.failed: 4 times: why']);
    expect(repeats(3_600)).toHaveLength(4);
    expect(repeats(60, { by: { kind: 'stated', name: 'ada' } })).toHaveLength(4);
  });

  it('never loses or repeats an event, and gives each entry a key of its own', () => {
    const row = fc.tuple(
      fc.constantFrom(...EVENT_NAMES.filter((it) => /^(launch|instance|rollout)/.test(it))),
      fc.nat(3),
    );
    fc.assert(
      fc.property(fc.array(row, { size: 'medium' }), (rows) => {
        const events = eventsOf(rows.map(([event, id], index) => [index, event, { instance: `i-${id}` }]));
        for (const folds of [foldEvents(events), foldRollouts(events)]) {
          const keys = folds.flatMap((fold) => fold.events.map(({ key }) => key));
          expect(keys.sort().reverse()).toEqual(events.map(({ key }) => key));
          expect(new Set(folds.map(({ key }) => key)).size).toBe(folds.length);
        }
      }),
      { seed: 1, numRuns: 50 },
    );
  });
});

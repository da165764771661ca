import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { instanceId } from '../../../lib/core/base/ids.js';
import { EVENT_NAMES, type EventName } from '../../../lib/core/group/group-event.js';
import { runningCountHistory } from '../../../lib/core/group/running-counts.js';

const counts = (events: readonly [number, EventName, string][], running: readonly string[], from = 0) =>
  runningCountHistory(
    events.map(([time, event, id]) => ({ time, event, instance: instanceId(id) })),
    new Set(running.map((id) => instanceId(id))),
    from,
  ).map(({ at, count }) => [at, count]);

describe('runningCountHistory', () => {
  it('counts launches and terminations, and instances that are older than the events', () => {
    const events: [number, EventName, string][] = [
      [10, 'instance.launched', 'i-c'],
      [10, 'instance.launched', 'i-d'],
      [20, 'instance.destroyed', 'i-b'],
      [30, 'instance.gone', 'i-c'],
    ];
    expect(counts(events, ['i-a', 'i-d'])).toEqual([
      [0, 2],
      [10, 4],
      [20, 3],
      [30, 2],
    ]);
    expect(counts(events, ['i-a', 'i-d'], 25)).toEqual([
      [25, 3],
      [30, 2],
    ]);
  });

  it('does not count a warm instance while it is stopped', () => {
    const events: [number, EventName, string][] = [
      [10, 'instance.launched', 'i-a'],
      [20, 'instance.prepared', 'i-a'],
      [30, 'instance.started', 'i-a'],
    ];
    expect(counts(events, ['i-a']).map(([, count]) => count)).toEqual([0, 1, 0, 1]);
  });

  it('keeps counting an instance whose termination EC2 refused', () => {
    expect(counts([[10, 'instance.destroyed', 'i-a']], ['i-a'])).toEqual([[0, 1]]);
  });

  it('is never negative, and always ends with the instances that run now', () => {
    const id = fc.constantFrom('i-a', 'i-b', 'i-c');
    const name = fc.constantFrom(...EVENT_NAMES.filter((it) => it.startsWith('instance.')));
    fc.assert(
      fc.property(fc.array(fc.tuple(name, id)), fc.uniqueArray(id), fc.nat(5), (events, running, from) => {
        const found = counts(
          events.map(([event, instance], time) => [time, event, instance]),
          running,
          from,
        );
        expect(found.filter(([, count = 0]) => count < 0)).toEqual([]);
        expect(found.at(-1)?.[1]).toBe(running.length);
      }),
      { seed: 1 },
    );
  });
});

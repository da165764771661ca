import { describe, expect, it } from 'vitest';
import { createChangeTracker, type FleetState } from '../../../lib/console/fleet-state.js';
import type { TimelineEvent } from '../../../lib/console/protocol.js';
import { toGroupDetail } from '../../../lib/console/view-group.js';
import { toGroupSummary } from '../../../lib/console/view-state.js';
import { groupLine, groupView } from '../../cli/views.js';

const event = (key: string): TimelineEvent => ({ key, time: 1, event: 'group.committed', reason: 'one' });

const stateOf = (ids: readonly string[], more: Partial<FleetState> = {}): FleetState => ({
  clock: { now: 1_000, speed: 1 },
  groups: new Map(ids.map((ID) => [ID, toGroupSummary(groupLine({ ID }))])),
  lookedAt: new Map(),
  ...more,
});

const kinds = (messages: readonly { kind: string }[]) => messages.map(({ kind }) => kind);

describe('the messages to a page', () => {
  it('carry the full state first, and nothing while nothing changes', () => {
    const told = createChangeTracker();
    expect(told.messages(stateOf(['a', 'b']))).toEqual([
      { kind: 'clock', clock: { now: 1_000, speed: 1 } },
      {
        kind: 'groups',
        changed: [toGroupSummary(groupLine({ ID: 'a' })), toGroupSummary(groupLine({ ID: 'b' }))],
        gone: [],
        all: true,
      },
    ]);
    expect(told.messages(stateOf(['a', 'b'], { clock: { now: 2_000, speed: 1 } }))).toEqual([]);
  });

  it('carry only the changed and removed groups of the list', () => {
    const told = createChangeTracker();
    told.messages(stateOf(['a', 'b']));
    const changed = toGroupSummary(groupLine({ ID: 'c', Healthy: 1 }));
    const state = stateOf([], {
      groups: new Map([
        ['a', toGroupSummary(groupLine({ ID: 'a' }))],
        ['c', changed],
      ]),
    });
    expect(told.messages(state)).toEqual([{ kind: 'groups', changed: [changed], gone: ['b'], all: false }]);
  });

  it('carry the details and new events of the open group', () => {
    const told = createChangeTracker('web');
    const detail = toGroupDetail(groupView(), []);
    const at = (events: readonly TimelineEvent[]) =>
      stateOf(['web'], { lookedAt: new Map([['web', { detail, events }]]) });
    expect(kinds(told.messages(at([event('1')])))).toEqual(['clock', 'groups', 'group', 'events']);
    expect(told.messages(at([event('1'), event('2')]))).toEqual([
      { kind: 'events', group: 'web', events: [event('2')], reset: false },
    ]);
    // An event of the same moment that was written late.
    expect(told.messages(at([event('1'), event('15'), event('2')]))).toEqual([
      { kind: 'events', group: 'web', events: [event('1'), event('15'), event('2')], reset: true },
    ]);
  });

  it('report an unknown group once', () => {
    const told = createChangeTracker('web');
    const state = stateOf([], {
      lookedAt: new Map([['web', { absent: { id: 'web', message: 'no group "web"' }, events: [] }]]),
    });
    expect(told.messages(state)).toContainEqual({ kind: 'no-group', id: 'web', message: 'no group "web"' });
    expect(told.messages(state)).toEqual([]);
  });

  it('report the start and the end of an error', () => {
    const told = createChangeTracker();
    told.messages(stateOf(['a']));
    expect(told.messages(stateOf(['a'], { trouble: 'no answer' }))).toEqual([
      { kind: 'trouble', message: 'no answer' },
    ]);
    expect(told.messages(stateOf(['a'], { trouble: 'no answer' }))).toEqual([]);
    expect(told.messages(stateOf(['a']))).toEqual([{ kind: 'trouble' }]);
    expect(told.messages(stateOf(['a']))).toEqual([]);
  });

  it('carry the clock when its speed changes', () => {
    const told = createChangeTracker();
    told.messages(stateOf([]));
    expect(told.messages(stateOf([], { clock: { now: 9, speed: 0 } }))).toEqual([
      { kind: 'clock', clock: { now: 9, speed: 0 } },
    ]);
  });
});

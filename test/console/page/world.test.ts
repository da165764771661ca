import { describe, expect, it } from 'vitest';
import { hashOfRoute, routeFromHash } from '../../../lib/console/page/state/place.js';
import {
  applyServerMessage,
  clearOpenGroupData,
  controlPlaneTimeAt,
  EMPTY_RECEIVED_STATE,
  prependOlderEvents,
  type ReceivedState,
} from '../../../lib/console/page/state/world.js';
import type { StreamMessage } from '../../../lib/console/protocol.js';
import { cellsOf, NOW, summaryOf } from './support/scenes.js';
import { STORIES } from './support/stories.js';

const told = (
  messages: readonly StreamMessage[],
  from: ReceivedState = EMPTY_RECEIVED_STATE,
): ReceivedState => messages.reduce((world, message) => applyServerMessage(world, message, 0), from);
const event = (key: string) => ({ key, time: 1, event: 'group.converged', reason: '' });
const events = (keys: readonly string[], reset: boolean): StreamMessage => ({
  kind: 'events',
  group: 'web',
  events: keys.map(event),
  reset,
});

describe("the page's state", () => {
  const web = summaryOf('web', cellsOf(['healthy']));

  it('is unchanged when a stream is replayed', () => {
    const messages = STORIES.breaker?.scene.messages('web') ?? [];
    const once = told(messages);
    expect(told(messages, once)).toEqual(once);
    expect(once.detail?.id).toBe('web');
  });

  it('updates single groups, and drops the others on a full update', () => {
    const list = (
      changed: readonly (typeof web)[],
      gone: readonly string[],
      all: boolean,
    ): StreamMessage => ({
      kind: 'groups',
      changed,
      gone,
      all,
    });
    const first = told([
      list([web, { ...web, id: 'db' }], [], true),
      list([{ ...web, healthy: 0 }], ['db'], false),
    ]);
    expect([...(first.groups?.values() ?? [])]).toEqual([{ ...web, healthy: 0 }]);
    expect([...(told([list([], [], true)], first).groups?.keys() ?? [])]).toEqual([]);
  });

  it('merges events without duplicates, and starts over on a reset', () => {
    const world = told([events(['1', '2'], true), events(['2', '3'], false)]);
    expect(world.events.map(({ key }) => key)).toEqual(['1', '2', '3']);
    expect(told([events(['9'], true)], world).events.map(({ key }) => key)).toEqual(['9']);
  });

  it('keeps older events that were loaded, unless there is a gap', () => {
    const world = prependOlderEvents(told([events(['5', '6'], true)]), 'web', ['3', '4', '5'].map(event));
    expect(world.events.map(({ key }) => key)).toEqual(['3', '4', '5', '6']);
    const keysAfter = (keys: readonly string[]) =>
      told([events(keys, true)], world).events.map(({ key }) => key);
    expect(keysAfter(['5', '55', '6'])).toEqual(['3', '4', '5', '55', '6']);
    expect(keysAfter(['8', '9'])).toEqual(['8', '9']);
    expect(prependOlderEvents(world, 'db', [event('1')])).toBe(world);
  });

  it('keeps the object identity of unchanged cells', () => {
    const [message] = (STORIES.breaker?.scene.messages('web') ?? []).filter(({ kind }) => kind === 'group');
    if (message?.kind !== 'group') throw new Error('the story tells of no group');
    const first = told([message]);
    const again = structuredClone(message);
    const [changed, ...others] = again.group.cells;
    if (changed === undefined) throw new Error('the group has no cell');
    const cells = [{ ...changed, reason: 'another' }, ...others];
    const second = told([{ ...again, group: { ...again.group, cells } }], first);
    expect(second.detail?.cells[0]?.reason).toBe('another');
    expect(second.detail?.cells.slice(1).every((cell, at) => cell === first.detail?.cells[at + 1])).toBe(
      true,
    );
  });

  it("keeps the fleet and drops the group's details when another group is opened", () => {
    const world = clearOpenGroupData(told(STORIES.checkpoint?.scene.messages('web') ?? []));
    expect([world.detail, world.events]).toEqual([undefined, []]);
    expect(world.groups?.size).toBe(3);
  });

  it('drops a group that no longer exists, and errors that have cleared', () => {
    const gone = told([
      ...(STORIES.checkpoint?.scene.messages('web') ?? []),
      { kind: 'no-group', id: 'web', message: 'no group "web"' },
      { kind: 'trouble', message: 'Throttled' },
    ]);
    expect([gone.detail, gone.unknown?.id, gone.trouble]).toEqual([undefined, 'web', 'Throttled']);
    expect(told([{ kind: 'trouble' }], gone).trouble).toBeUndefined();
  });

  it('runs the clock at the reported speed', () => {
    const world = (speed: number) =>
      applyServerMessage(EMPTY_RECEIVED_STATE, { kind: 'clock', clock: { now: NOW, speed } }, 1_000);
    expect([
      controlPlaneTimeAt(world(0), 9_000),
      controlPlaneTimeAt(world(10), 2_000),
      controlPlaneTimeAt(EMPTY_RECEIVED_STATE, 7),
    ]).toEqual([NOW, NOW + 10_000, 7]);
  });
});

describe('the page URL', () => {
  it.each(['web', 'a.b_c-1', 'mit leerzeichen/und %'])('round-trips the group %s', (group) =>
    expect(routeFromHash(hashOfRoute({ group }))).toEqual({ group }),
  );

  it('opens the fleet page when it cannot be parsed', () => {
    expect([
      routeFromHash(''),
      routeFromHash('#/'),
      routeFromHash('#/group/'),
      routeFromHash('#/group/%'),
    ]).toEqual([{}, {}, {}, {}]);
  });
});

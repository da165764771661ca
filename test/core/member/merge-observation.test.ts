import { describe, expect, it } from 'vitest';
import { instanceId, orderId } from '../../../lib/core/base/ids.js';
import { fleetDigest } from '../../../lib/core/group/fleet-digest.js';
import { applyHealthReports } from '../../../lib/core/member/apply-health.js';
import type {
  Health,
  InstanceDescription,
  InstanceRecord,
  InstanceState,
} from '../../../lib/core/member/instance.js';
import { type MembershipEvidence, mergeObservation } from '../../../lib/core/member/merge-observation.js';
import { newMemberRecord } from '../../../lib/core/member/transition.js';
import {
  absent,
  booting,
  destroyOrder,
  HOUR,
  healthy,
  launchOrder,
  MINUTE,
  NOON,
  SECOND,
  shuttingDown,
  terminated,
  unhealthy,
  vanished,
} from '../../support/planner/planner-samples.js';

const TAGS = { 'holdfast.stack': 'prod', 'infrakit.group': 'web', 'infrakit.config.hash': 'v1' };
const seen = (
  id: string,
  state: InstanceState = 'running',
  change: Partial<InstanceDescription> = {},
): InstanceDescription => ({ id: instanceId(id), state, tags: TAGS, launchedAt: NOON - 5 * HOUR, ...change });

const NONE: MembershipEvidence = { orders: [], closedTokens: [], owner: { stack: 'prod', group: 'web' } };

const merge = (
  records: readonly InstanceRecord[],
  listed: readonly InstanceDescription[],
  asked: readonly InstanceDescription[] = [],
  claims: Partial<MembershipEvidence> = {},
  now = NOON,
) => mergeObservation(records, { listed, describedById: asked }, { ...NONE, ...claims }, now);

const only = (records: readonly InstanceRecord[]): InstanceRecord => {
  const [record] = records;
  if (record === undefined || records.length > 1) throw new Error(`${records.length} records`);
  return record;
};

describe('a member that EC2 lists', () => {
  it('causes no change and no write when it matches its record', () => {
    const records = [healthy('i-1'), only(merge([healthy('i-2')], [seen('i-2', 'stopped')]).records)];
    const result = merge(records, [seen('i-1'), seen('i-2', 'stopped')]);
    expect(result).toEqual({ records, changed: [], foreign: [] });
  });

  it('becomes unknown, once, when it was stopped and started between two observations', () => {
    const started = [seen('i-1', 'running', { launchedAt: NOON - MINUTE })];
    const member = only(merge([healthy('i-1')], started).records);
    expect(member).toMatchObject({ health: 'unknown', startedAgainAt: NOON - MINUTE });
    expect(merge([{ ...member, health: 'healthy' }], started, [], {}, NOON + MINUTE).changed).toEqual([]);
  });

  it('is not considered started by a read from before its stop, for as long as reads can be that stale', () => {
    const stopped = merge([healthy('i-1')], [seen('i-1', 'stopped')]).records;
    const stateAfter = (minutes: number, change = {}) =>
      only(merge(stopped, [seen('i-1', 'running', change)], [], {}, NOON + minutes * MINUTE).records).state;
    expect(stateAfter(4)).toBe('stopped');
    expect(stateAfter(1, { launchedAt: NOON + SECOND })).toBe('running');
    expect(stateAfter(5)).toBe('running');
  });

  it('is recorded with its placement', () => {
    const before = booting('i-1', SECOND, { state: 'pending' });
    const result = merge(
      [before],
      [seen('i-1', 'running', { zone: 'a', subnet: 's', privateIp: '10.0.0.4' })],
    );
    expect(only(result.changed)).toEqual({
      ...before,
      state: 'running',
      zone: 'a',
      subnet: 's',
      privateIp: '10.0.0.4',
    });
  });

  it('is never revived after it was shutting down or terminated', () => {
    expect(only(merge([shuttingDown('i-1')], [seen('i-1')]).records).state).toBe('shutting-down');
    const ended = terminated('i-1');
    expect(only(merge([ended], [seen('i-1')]).records)).toBe(ended);
    const { goneAt: _, ...noted } = terminated('i-2');
    expect(only(merge([noted], [seen('i-2')]).records)).toMatchObject({ state: 'terminated', goneAt: NOON });
  });

  it('is recorded as ending with EC2’s reason, and as gone at once when terminated', () => {
    const stateReason = { code: 'Client.InternalError', message: 'no grant' };
    const going = only(merge([healthy('i-1')], [], [seen('i-1', 'shutting-down', { stateReason })]).records);
    expect(going).toMatchObject({ state: 'shutting-down', stateReason, destroyedByUs: false });
    expect(going.goneAt).toBeUndefined();
    const gone = only(merge([going], [], [seen('i-1', 'terminated', { tags: {} })]).records);
    expect(gone).toMatchObject({ state: 'terminated', goneAt: NOON, untagged: false });
  });
});

describe('a member that EC2 does not list', () => {
  const later = (record: InstanceRecord, ms: number) => only(merge([record], [], [], {}, NOON + ms).records);

  it('is absent at first, and gone after another read a minute later', () => {
    const first = later(healthy('i-1'), 0);
    expect(first.absentSince).toBe(NOON);
    expect(first.goneAt).toBeUndefined();
    expect(later(first, MINUTE - 1)).toBe(first);
    expect(later(first, MINUTE)).toMatchObject({
      absentSince: NOON,
      goneAt: NOON + MINUTE,
      state: 'running',
    });
  });

  it('is never gone after a single read, however late that is', () => {
    expect(later(healthy('i-1'), 100 * MINUTE).goneAt).toBeUndefined();
  });

  it('is gone only when it is older than the maximum read lag', () => {
    const first = later(booting('i-1', MINUTE), 0);
    expect(later(first, 4 * MINUTE - 1).goneAt).toBeUndefined();
    expect(later(first, 4 * MINUTE).goneAt).toBe(NOON + 4 * MINUTE);
  });

  it('stays a member when it is listed again in between', () => {
    const before = absent('i-1', 50 * SECOND);
    const { absentSince: _, ...present } = before;
    expect(only(merge([before], [seen('i-1')]).records)).toEqual(present);
    expect(only(merge([before], [], [seen('i-1')]).records)).toEqual(present);
  });

  it('is handled member by member when a read is empty', () => {
    const records = ['i-1', 'i-2', 'i-3'].map((id) => healthy(id));
    const first = merge(records, []);
    expect(first.records.map((record) => record.goneAt)).toEqual([undefined, undefined, undefined]);
    const back = merge(first.records, [seen('i-1')], [seen('i-2')], {}, NOON + MINUTE);
    expect(back.records.map((record) => record.goneAt)).toEqual([undefined, undefined, NOON + MINUTE]);
  });

  it('becomes a member again, with unknown health, when it was gone by absence and is listed again', () => {
    const before = vanished('i-1', MINUTE);
    const back = only(merge([before], [seen('i-1')]).records);
    expect(back).toMatchObject({ state: 'running', health: 'unknown', healthSince: NOON, everHealthy: true });
    expect(back.goneAt).toBeUndefined();
    expect(back.absentSince).toBeUndefined();
    const ending = vanished('i-2', MINUTE, { state: 'shutting-down' });
    expect(only(merge([ending], [seen('i-2')]).records)).toBe(ending);
    expect(only(merge([before], [], [seen('i-1')]).records)).toBe(before);
  });
});

describe('tags', () => {
  it('that a live member has lost mark it as untagged, and it stays a member', () => {
    const others: readonly Record<string, string>[] = [
      {},
      { 'holdfast.stack': 'prod' },
      { ...TAGS, 'infrakit.group': 'db' },
    ];
    for (const tags of others) {
      const lost = only(merge([healthy('i-1')], [], [seen('i-1', 'running', { tags })]).records);
      expect(lost).toMatchObject({ untagged: true, health: 'healthy' });
      expect(only(merge([lost], [seen('i-1')]).records).untagged).toBe(false);
    }
  });

  it('do not count as lost when an older read did not list the member', () => {
    expect(only(merge([healthy('i-1')], [], [seen('i-1')]).records).untagged).toBe(false);
  });
});

describe('an instance without a record', () => {
  const token = orderId('o-1');

  it('is unmanaged, whatever its tags', () => {
    expect(merge([], [seen('i-9'), seen('i-1', 'running', { token: orderId('o-2') })])).toEqual({
      records: [],
      changed: [],
      foreign: ['i-1', 'i-9'],
    });
  });

  it('becomes a member at once when it has the token of an open or closed order', () => {
    const late = seen('i-1', 'running', { token, launchIndex: 2 });
    for (const claims of [
      { orders: [launchOrder('o-1')] },
      { closedTokens: [{ token, at: NOON - MINUTE }] },
    ]) {
      const result = merge([], [late], [], claims);
      expect(result.foreign).toEqual([]);
      expect(only(result.changed)).toMatchObject({
        id: 'i-1',
        configHash: 'v1',
        token,
        health: 'unknown',
        everHealthy: false,
      });
    }
  });

  it('is recorded with its slot, and as formerly healthy when it was adopted', () => {
    const description = seen('i-1', 'running', { tags: { ...TAGS, 'infrakit.logical_id': 'a' } });
    expect(newMemberRecord(description, {}, NOON)).toMatchObject({
      logicalId: 'a',
      everHealthy: false,
    });
    expect(newMemberRecord(description, 'adopted', NOON)).toMatchObject({ everHealthy: true });
    expect(newMemberRecord(seen('i-1', 'running', { tags: {} }), {}, NOON).logicalId).toBeUndefined();
  });
});

describe('an instance that Holdfast terminates', () => {
  it('is marked as terminated by Holdfast as soon as the order exists, once', () => {
    const orders = [destroyOrder('i-1')];
    const marked = merge([healthy('i-1')], [seen('i-1')], [], { orders });
    expect(only(marked.changed).destroyedByUs).toBe(true);
    expect(merge(marked.records, [seen('i-1')], [], { orders }).changed).toEqual([]);
    expect(only(merge([healthy('i-2')], [], [], { orders }).records).destroyedByUs).toBe(false);
  });
});

describe('an instance that is stopped outside Holdfast', () => {
  it('is unhealthy from then on, and unknown when it is started again', () => {
    const off = only(merge([healthy('i-1')], [seen('i-1', 'stopping')]).records);
    expect(off).toMatchObject({ health: 'unhealthy', healthReason: 'stopped', healthSince: NOON });
    const still = merge([{ ...off, state: 'stopped' }], [seen('i-1', 'stopped')], [], {}, NOON + MINUTE);
    expect(still.changed).toEqual([]);
    const started = seen('i-1', 'pending', { launchedAt: NOON + 2 * MINUTE });
    const on = only(merge(still.records, [started], [], {}, NOON + 2 * MINUTE).records);
    expect(on).toMatchObject({ health: 'unknown', healthSince: NOON + 2 * MINUTE, everHealthy: true });
  });

  it('keeps the time at which it turned unhealthy, if it already was', () => {
    const before = unhealthy('i-1', 5 * MINUTE);
    const off = only(merge([before], [seen('i-1', 'stopped')]).records);
    expect(off).toMatchObject({ healthReason: 'stopped', healthSince: NOON - 5 * MINUTE });
  });
});

describe('applyHealthReports', () => {
  const apply = (record: InstanceRecord, health: Health, reason = 'said so') =>
    applyHealthReports([record], new Map([[record.id, { health, reason }]]), NOON);

  it('writes a change of health, and permanently records that the member was healthy once', () => {
    const first = apply(booting('i-1'), 'healthy');
    expect(only(first.changed)).toMatchObject({ health: 'healthy', healthSince: NOON, everHealthy: true });
    const second = apply(only(first.records), 'unhealthy');
    expect(only(second.changed)).toMatchObject({ health: 'unhealthy', everHealthy: true });
  });

  it('writes nothing when only the reason differs, and keeps the time of the last change', () => {
    const result = apply(unhealthy('i-1', MINUTE), 'unhealthy', 'other words');
    expect(result.changed).toEqual([]);
    expect(only(result.records)).toMatchObject({ healthReason: 'other words', healthSince: NOON - MINUTE });
  });

  it('counts a member as continuously unhealthy when only a response was lost in between', () => {
    const answers = (times: readonly (readonly [number, Health])[]) =>
      times.reduce<InstanceRecord>((record, [at, health]) => {
        const reports = new Map([[record.id, { health, reason: 'said so' }]]);
        return only(applyHealthReports([record], reports, NOON + at * SECOND).records);
      }, healthy('i-1'));
    const lost = answers([
      [0, 'unhealthy'],
      [20, 'unknown'],
      [40, 'unknown'],
      [60, 'unhealthy'],
    ]);
    expect(lost.healthSince).toBe(NOON);
    expect(
      answers([
        [0, 'unhealthy'],
        [20, 'unknown'],
        [200, 'unhealthy'],
      ]).healthSince,
    ).toBe(NOON + 200 * SECOND);
    expect(
      answers([
        [0, 'unhealthy'],
        [20, 'unknown'],
        [40, 'healthy'],
        [60, 'unhealthy'],
      ]).healthSince,
    ).toBe(NOON + 60 * SECOND);
  });

  it('keeps the health of a member that was not checked, is gone, or is not running', () => {
    const record = healthy('i-1');
    expect(applyHealthReports([record], new Map(), NOON)).toEqual({ records: [record], changed: [] });
    for (const other of [terminated('i-1'), shuttingDown('i-1'), unhealthy('i-1', 1, { state: 'stopped' })])
      expect(apply(other, other.health === 'healthy' ? 'unhealthy' : 'healthy').changed).toEqual([]);
  });
});

describe('fleetDigest', () => {
  const digest = (...states: readonly (readonly [string, InstanceState])[]) =>
    fleetDigest(states.map(([id, state]) => ({ id: instanceId(id), state })));

  it('is the same in any order, and changes when an instance differs or is not up', () => {
    const before = digest(['i-1', 'running'], ['i-2', 'pending']);
    expect(digest(['i-2', 'pending'], ['i-1', 'running'])).toBe(before);
    expect(digest(['i-1', 'running'], ['i-2', 'running'])).toBe(before);
    expect(digest(['i-1', 'running'], ['i-2', 'stopped'])).not.toBe(before);
    expect(digest(['i-1', 'running'])).not.toBe(before);
    expect(digest()).toBe('');
  });
});

describe('a warm member that EC2 lists', () => {
  const WARM = { ...TAGS, 'holdfast.warm': 'yes' };
  const itself = { code: 'Client.InstanceInitiatedShutdown', message: 'it shut itself down' };
  const byUser = { code: 'Client.UserInitiatedShutdown', message: 'somebody stopped it' };

  it('is ready when it has stopped itself, but not when a user stopped it', () => {
    const before = newMemberRecord(seen('i-1', 'running', { tags: WARM }), {}, NOON);
    expect(before).toMatchObject({ warm: 'preparing', everHealthy: false });
    const stopped = (stateReason: typeof itself) =>
      only(merge([before], [seen('i-1', 'stopped', { tags: WARM, stateReason })]).records);
    expect(stopped(itself)).toMatchObject({ warm: 'ready', health: 'unknown' });
    expect(stopped(byUser)).toMatchObject({ warm: 'preparing', health: 'unknown' });
  });

  it('is seen to stop, although EC2 started it long before the response arrived', () => {
    const drawn = booting('i-1', SECOND, { state: 'pending', drawn: true, drawnAt: NOON - 2 * MINUTE });
    const stopped = seen('i-1', 'stopped', { launchedAt: NOON - 2 * MINUTE, stateReason: itself });
    expect(only(merge([drawn], [stopped]).records).state).toBe('stopped');
  });

  it('ignores a read from before it was started', () => {
    const drawn = booting('i-1', SECOND, { state: 'pending', drawn: true });
    const old = seen('i-1', 'stopped', { launchedAt: NOON - 60 * MINUTE, stateReason: itself });
    expect(merge([drawn], [old]).changed).toEqual([]);
    const stopped = seen('i-1', 'stopped', { launchedAt: NOON - SECOND, stateReason: itself });
    expect(only(merge([drawn], [stopped]).records)).toMatchObject({ state: 'stopped', health: 'unhealthy' });
  });
});

import { describe, expect, it } from 'vitest';
import { classifyMembers } from '../../../lib/core/member/classify.js';
import type { InstanceRecord, InstanceState } from '../../../lib/core/member/instance.js';
import type { LedgerOrder } from '../../../lib/core/order.js';
import {
  absent,
  booting,
  destroyOrder,
  groupOf,
  healthy,
  MINUTE,
  member,
  NOON,
  revisionOf,
  SECOND,
  shuttingDown,
  terminated,
  unhealthy,
  unknown,
  V1,
  V2,
  vanished,
} from '../../support/planner/planner-samples.js';

const sort = (members: readonly InstanceRecord[], orders: readonly LedgerOrder[] = [], graceSeconds = 600) =>
  classifyMembers(members, groupOf({ orders }), revisionOf({ repair: { graceSeconds } }), NOON);

const one = (record: InstanceRecord, orders: readonly LedgerOrder[] = [], graceSeconds = 600) => {
  const [entry] = sort([record], orders, graceSeconds);
  if (entry === undefined) throw new Error('nothing was sorted');
  return entry;
};

describe('classifyMembers', () => {
  it('puts each member into one bucket', () => {
    expect(one(healthy('i-1')).bucket).toBe('healthy');
    expect(one(booting('i-1')).bucket).toBe('booting');
    expect(one(unhealthy('i-1')).bucket).toBe('unhealthy');
    expect(one(unknown('i-1')).bucket).toBe('unknown');
    expect(one(absent('i-1')).bucket).toBe('absent');
    expect(one(shuttingDown('i-1')).bucket).toBe('ending');
    expect(one(terminated('i-1')).bucket).toBe('gone');
    expect(one(vanished('i-1')).bucket).toBe('gone');
  });

  it('classifies a member with a destroy order as leaving, until EC2 shuts it down', () => {
    expect(one(healthy('i-1'), [destroyOrder('i-1')]).bucket).toBe('leaving');
    expect(one(absent('i-1'), [destroyOrder('i-1')]).bucket).toBe('leaving');
    expect(one(shuttingDown('i-1'), [destroyOrder('i-1')]).bucket).toBe('ending');
  });

  it('classifies a stopped instance as unhealthy, whatever its flavor last reported', () => {
    expect(one(member('i-1', { state: 'stopped' })).bucket).toBe('unhealthy');
    expect(one(member('i-1', { state: 'stopping' })).bucket).toBe('unhealthy');
  });

  it('classifies a member as unknown while reads are older than the event that says it is not running', () => {
    const told = (state: InstanceState, ago: number) => ({ told: { state, at: NOON - ago } });
    expect(one(member('i-1', told('shutting-down', MINUTE)))).toMatchObject({
      bucket: 'unknown',
      pastGrace: false,
    });
    expect(one(member('i-1', told('stopped', 5 * MINUTE))).bucket).toBe('healthy');
    expect(one(member('i-1', { ...told('stopped', MINUTE), startedAgainAt: NOON })).bucket).toBe('healthy');
    expect(one(member('i-1', { ...told('terminated', MINUTE), startedAgainAt: NOON })).bucket).toBe(
      'unknown',
    );
    expect(one({ ...shuttingDown('i-1'), ...told('terminated', MINUTE) }).bucket).toBe('ending');
  });

  it("starts a new instance's grace period at its launch, whatever its flavor reports meanwhile", () => {
    const late = booting('i-1', 10 * MINUTE - SECOND, {
      health: 'unhealthy',
      healthSince: NOON - 9 * MINUTE,
    });
    expect(one(late)).toMatchObject({ bucket: 'booting', pastGrace: false, graceEndsAt: NOON + SECOND });
    expect(one(booting('i-1', 10 * MINUTE))).toMatchObject({ bucket: 'unhealthy', pastGrace: true });
  });

  it('starts the grace period of a formerly healthy member when it turns unhealthy', () => {
    expect(one(unhealthy('i-1', 10 * MINUTE - 1))).toMatchObject({ bucket: 'unhealthy', pastGrace: false });
    expect(one(unhealthy('i-1', 10 * MINUTE))).toMatchObject({ bucket: 'unhealthy', pastGrace: true });
  });

  it('marks an unknown member as past grace after ten minutes, whatever the grace for unhealthy members', () => {
    expect(one(unknown('i-1', 9 * MINUTE), [], 60).pastGrace).toBe(false);
    expect(one(unknown('i-1', 10 * MINUTE), [], 3600).pastGrace).toBe(true);
  });

  it('never marks a healthy, absent or ending member as past grace', () => {
    for (const record of [healthy('i-1'), absent('i-1'), shuttingDown('i-1'), vanished('i-1')])
      expect(one(record, [], 1).pastGrace).toBe(false);
  });

  it('marks a member with another config hash, or none, as outdated', () => {
    const { configHash: _, ...unhashed } = healthy('i-2');
    expect(one(healthy('i-1')).outdated).toBe(false);
    expect(one(healthy('i-1', { configHash: V2 })).outdated).toBe(true);
    expect(one(unhashed).outdated).toBe(true);
  });

  it('does not mark an adopted member with another config as outdated until a config change or a restart', () => {
    const adopted = member('i-a', { configHash: V2, adoptedUnder: 3 });
    const compare = (declared: {
      configHash?: typeof V1;
      restartBefore?: number;
      rolls?: undefined;
      rollsSince?: number;
    }) => {
      const { configHash: hash = V1, ...rolls } = declared;
      const [entry] = classifyMembers([adopted], groupOf(rolls), revisionOf({ hash }), NOON);
      return [entry?.outdated, entry?.adoptedAsIs];
    };
    expect(compare({})).toEqual([false, true]);
    expect(compare({ configHash: V2 })).toEqual([false, false]);
    expect(compare({ rollsSince: 3 })).toEqual([false, true]);
    expect(compare({ rollsSince: 4 })).toEqual([true, false]);
    expect(compare({ rollsSince: 4, restartBefore: NOON })).toEqual([true, false]);
    expect(compare({ rollsSince: 4, rolls: undefined })).toEqual([false, true]);
  });

  it('sorts oldest first, for any order of its input', () => {
    const members = [booting('i-3', 1), booting('i-1', 3), booting('i-2', 2), booting('i-0', 2)];
    const ids = ['i-1', 'i-0', 'i-2', 'i-3'];
    expect(sort(members).map((entry) => entry.member.id)).toEqual(ids);
    expect(sort([...members].reverse()).map((entry) => entry.member.id)).toEqual(ids);
  });
});

import { describe, expect, it } from 'vitest';
import { instanceId, specHash } from '../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { Observation } from '../../../lib/core/group/observation.js';
import type { InstanceRecord, RolloutHealthChecks } from '../../../lib/core/member/instance.js';
import { planGroup } from '../../../lib/core/plan/plan-group.js';
import type { Rollout } from '../../../lib/core/rollout.js';
import {
  booting,
  type Change,
  count,
  type Declared,
  destroyed,
  groupOf,
  HOUR,
  healthy,
  launchOrder,
  MINUTE,
  NOON,
  revisionOf,
  rolloutOf,
  SECOND,
  shuttingDown,
  unknown,
  V1,
  V2,
  V3,
} from '../../support/planner/planner-samples.js';

const steady = { number: 1, specHash: specHash('s1'), configHash: V1 };
const old = (id: string, change: Change = {}) => healthy(id, { configHash: V1, ...change });
const fresh = (id: string, change: Change = {}) => healthy(id, { configHash: V2, ...change });
const proving = (id: string, ageMs = 30 * SECOND, change: Change = {}) =>
  booting(id, ageMs, { configHash: V2, proving: rolloutOf().id, ...change });

/** A plan of three that roll from v1 to v2. */
const roll = (
  members: readonly InstanceRecord[],
  rollout: Partial<Rollout> = {},
  {
    declared = {},
    group = {},
    observed = {},
  }: { declared?: Declared; group?: Partial<GroupRecord>; observed?: Partial<Observation> } = {},
) =>
  planGroup(
    groupOf({ configHash: V2, rolls: true, steady, rollout: rolloutOf(rollout), ...group }),
    { ...revisionOf({ hash: V2, ...declared }), number: 2 },
    { members, foreign: [], steady: revisionOf(), ...observed },
    NOON,
  );

const launches = (plan: ReturnType<typeof roll>) =>
  plan.actions.flatMap((action) =>
    action.kind === 'launch' ? [[action.count, action.steady ?? false]] : [],
  );

describe('the revision that a rolling group launches', () => {
  it("is the declared revision up to the phase's limit, and the steady one beyond it", () => {
    const two = roll([old('i-1')], { phase: 'canary' });
    expect(launches(two)).toEqual([
      [1, false],
      [1, true],
    ]);
    expect(two.actions[1]?.reason).toContain('from revision 1: the rollout is running');
    expect(launches(roll([old('i-1')], { phase: 'rolling' }))).toEqual([[2, false]]);
  });

  it('is the steady revision while the rollout is held', () => {
    for (const status of ['paused', 'stopped', 'failed'] as const)
      expect(launches(roll([old('i-1'), fresh('i-2')], { status }))).toEqual([[1, true]]);
  });

  it('is deferred until the first new instance is verified when no revision ever converged', () => {
    const plan = roll(
      [proving('i-1'), old('i-2')],
      { phase: 'canary' },
      { group: { steady: undefined }, observed: { steady: undefined } },
    );
    expect(plan.actions).toEqual([]);
    expect(plan.undone).toEqual([
      {
        kind: 'deferred',
        reason: 'rollout',
        ends: {},
        work: { kind: 'launch', cause: 'missing', count: 1 },
        what: 'launch 1 instance',
        why: 'the first instance of this revision is not verified yet',
      },
    ]);
  });

  it('is the declared one when the group has already converged with that config', () => {
    const known = { steady: { ...steady, configHash: V2 } };
    const plan = roll(
      [proving('i-1'), old('i-2')],
      { phase: 'canary' },
      { group: known, observed: { steady: undefined } },
    );
    expect(launches(plan)).toEqual([[1, false]]);
  });
});

describe('a rolling group', () => {
  const oneMore = { updating: { maxUnavailable: count(0), maxSurge: count(1) } };

  it('launches no outdated stand-in, which would be the next to be replaced', () => {
    const destroying = [{ instance: instanceId('i-2'), reason: 'named' }];
    const declared = { size: 2, updating: { maxSurge: count(1) } };
    const plan = roll([old('i-2'), proving('i-3')], { phase: 'canary' }, { declared, group: { destroying } });
    expect(plan.actions).toEqual([]);
    const held = roll(
      [old('i-2'), fresh('i-3')],
      { status: 'stopped' },
      { declared: { ...oneMore, size: 2 }, group: { destroying } },
    );
    expect(launches(held)).toEqual([[1, true]]);
  });

  it('grows only when all its earlier instances are replaced and verified', () => {
    const more = { declared: { size: 5 }, group: { basis: { kind: 'size' as const, size: 3 } } };
    const first = roll([fresh('i-1'), fresh('i-2'), proving('i-3')], {}, more);
    expect(first.actions).toEqual([]);
    expect(first.reasons).toContain('2 more will be launched after the rollout');
    const grows = roll([fresh('i-1'), fresh('i-2'), fresh('i-3')], {}, more);
    expect(grows.rollout?.phase).toBe('growing');
    expect(launches(grows)).toEqual([[2, false]]);
  });

  it('counts no failure of the revision that a rollback replaces', () => {
    const at = NOON - SECOND;
    const checks = { at, health: 'unknown' as const, reason: '', healthy: 0, notHealthyAt: at };
    const failing = proving('i-3', 20 * MINUTE, { configHash: V3, checks });
    const back = { status: 'rolling-back' as const, isRollback: true };
    const plan = roll([fresh('i-1'), fresh('i-2'), failing], back);
    expect(plan.rollout).toMatchObject({ status: 'rolling-back', failures: 0 });
    expect(destroyed(plan)).toEqual(['i-3']);
  });
});

describe('a rollout waits', () => {
  const pace = (...of: Parameters<typeof roll>) => {
    const plan = roll(...of);
    return { ...plan.pace, waitsFor: plan.rollout?.waitsFor, until: plan.rollout?.until };
  };

  it('first for the health of its new instances', () => {
    expect(pace([old('i-1'), old('i-2'), proving('i-3')])).toEqual({
      next: 'check',
      seconds: 1,
      waitsFor: 'waiting for 1 new instance to become healthy',
      until: NOON - 30 * SECOND + 15 * MINUTE,
    });
  });

  it('for a drain, which it polls less and less often', () => {
    const drain = (ageMs: number) => ({
      orders: [
        {
          kind: 'drain' as const,
          id: 'd' as never,
          instance: 'i-1' as never,
          at: NOON - ageMs,
          deadline: NOON + MINUTE,
          context: 'rolling_update' as const,
          reason: '',
        },
      ],
    });
    const members = [old('i-1'), old('i-2'), old('i-3')];
    const waits = (ageMs: number) => pace(members, {}, { group: drain(ageMs) });
    expect(waits(0)).toEqual({
      next: 'wait',
      seconds: 2,
      waitsFor: 'waiting for 1 instance to be drained',
      until: NOON + MINUTE,
    });
    expect(waits(MINUTE).seconds).toBe(20);
    expect(waits(HOUR).seconds).toBe(30);
    const overdue = { orders: drain(HOUR).orders.map((order) => ({ ...order, deadline: NOON })) };
    expect(pace(members, {}, { group: overdue })).toEqual({
      next: 'wait',
      seconds: 5,
      waitsFor: 'waiting for 1 instance to be drained',
    });
  });

  it('for an up-to-date member whose health stays unknown, which it names', () => {
    const silent = fresh('i-3', { health: 'unknown', healthSince: NOON - HOUR });
    expect(pace([old('i-1'), old('i-2'), silent], { phase: 'canary' })).toMatchObject({
      seconds: 60,
      waitsFor: 'waiting for i-3, whose health is unknown',
    });
  });

  it('for the answer to a hook, also after the hook was extended', () => {
    const at = NOON - 15 * MINUTE;
    const order = {
      kind: 'drain' as const,
      id: 'd' as never,
      instance: 'i-1' as never,
      at,
      deadline: at + 12 * MINUTE,
      context: 'rolling_update' as const,
      reason: '',
      hook: { token: 't', timeoutSeconds: 600, at },
    };
    const more = { result: 'more' as const, at: NOON - 6 * MINUTE, token: 't' };
    const members = [old('i-1', { endAnswer: more }), old('i-2'), old('i-3')];
    expect(pace(members, {}, { group: { orders: [order] } })).toMatchObject({
      seconds: 60,
      until: NOON + 4 * MINUTE,
    });
    expect(roll(members, {}, { group: { orders: [order] } }).lookAgainAt).toBe(NOON + MINUTE);
  });

  it("for EC2, or for a pet's slot", () => {
    const ordered = { group: { orders: [launchOrder('o-1', { configHash: V2 })] } };
    expect(pace([old('i-1'), old('i-2')], {}, ordered)).toMatchObject({
      seconds: 5,
      waitsFor: 'waiting for 1 instance being launched',
    });
    const going = shuttingDown('i-1', { configHash: V1, logicalId: 'a' });
    const pets = { declared: { pets: ['a', 'b'] } };
    expect(pace([going, old('i-2', { logicalId: 'b' })], {}, pets)).toMatchObject({
      seconds: 5,
      waitsFor: 'waiting for 1 instance to be terminated, because a pet never has two',
    });
  });

  it('for its window, an alarm or a freeze', () => {
    const three = [old('i-1'), old('i-2'), old('i-3')];
    const window = { open: false, changesAt: NOON + 20 * MINUTE };
    expect(pace(three, {}, { observed: { window } })).toEqual({
      next: 'wait',
      seconds: 1200,
      waitsFor: 'on hold: its maintenance window is closed',
      until: NOON + 20 * MINUTE,
    });
    const alarms = { declared: { updating: { alarms: ['a'] } }, observed: { alarms: 'unreadable' as const } };
    expect(pace(three, {}, alarms)).toMatchObject({
      seconds: 60,
      waitsFor: 'on hold: its alarms cannot be read',
    });
    const freeze = { reason: 'gala', since: NOON };
    expect(pace(three, {}, { group: { freeze } })).toMatchObject({
      seconds: 300,
      waitsFor: 'on hold: frozen: gala',
    });
  });

  it('for the end of a bake, at most an hour at a time, or a minute while alarms are watched', () => {
    const done = [fresh('i-1'), fresh('i-2'), fresh('i-3')];
    const bake = { phase: 'bake' as const, waitUntil: NOON + 3 * HOUR };
    expect(pace(done, bake)).toEqual({
      next: 'wait',
      seconds: 3600,
      waitsFor: 'waiting for the end of the bake',
      until: NOON + 3 * HOUR,
    });
    const watched = {
      declared: { updating: { alarms: ['a'] } },
      observed: { alarms: new Map([['a', 'OK' as const]]) },
    };
    expect(pace(done, bake, watched).seconds).toBe(60);
  });

  it('for the budget to allow the next termination, without planning a pass each minute', () => {
    const plan = roll([old('i-1'), unknown('i-2', SECOND, { configHash: V2 }), fresh('i-3')]);
    expect(plan.pace).toEqual({ next: 'wait', seconds: 60 });
    expect(plan.rollout?.waitsFor).toBe('waiting to terminate i-1: 1 would be healthy, fewer than 2');
    expect(plan.undone).toEqual([]);
  });

  it('for nothing once it is over or held', () => {
    const done = [fresh('i-1'), fresh('i-2'), fresh('i-3')];
    expect(pace(done)).toMatchObject({ next: 'end', seconds: 0, waitsFor: '' });
    expect(pace([old('i-1')], { status: 'paused' })).toMatchObject({ next: 'end', waitsFor: '' });
  });
});

describe('a new instance past HealthTimeout', () => {
  const late = (checks?: RolloutHealthChecks) =>
    roll([old('i-1'), old('i-2'), proving('i-3', 20 * MINUTE, checks === undefined ? {} : { checks })]);
  const check = (agoMs: number, healthy: number): RolloutHealthChecks => ({
    at: NOON - agoMs,
    health: healthy > 0 ? 'healthy' : 'unknown',
    reason: '',
    healthy,
    ...(healthy > 0 ? {} : { notHealthyAt: NOON - agoMs }),
  });

  it('has failed when a check after the timeout found it not healthy', () => {
    const plan = late(check(MINUTE, 0));
    expect(plan.rollout).toMatchObject({ status: 'paused', failures: 1, failed: ['i-3'] });
    expect(destroyed(plan)).toEqual(['i-3']);
    expect(plan.actions[0]?.reason).toContain('longer than 900 s');
  });

  it('has not failed without a check since then, or while it is healthy and being verified', () => {
    for (const plan of [late(), late(check(6 * MINUTE, 0)), late(check(SECOND, 1))]) {
      expect(plan.rollout).toMatchObject({ status: 'running', failures: 0 });
      expect(plan.actions).toEqual([]);
      expect(plan.pace?.next).toBe('check');
    }
  });

  it('is counted once, also after a resume', () => {
    const before = { failed: ['i-3'] as never };
    const plan = roll(
      [old('i-1'), old('i-2'), proving('i-3', 20 * MINUTE, { checks: check(MINUTE, 0) })],
      before,
    );
    expect(plan.rollout).toMatchObject({ status: 'running', failures: 0 });
  });
});

describe('a rollout at its end', () => {
  it('does not bake while its alarms are not known to be OK', () => {
    const done = [fresh('i-1'), fresh('i-2'), fresh('i-3')];
    const baked = { phase: 'bake' as const, waitUntil: NOON - 1 };
    const declared = { updating: { alarms: ['a'], bakeSeconds: 60 } };
    expect(roll(done, baked, { declared, observed: { alarms: 'unreadable' } }).rollout?.status).toBe(
      'running',
    );
    const alarms = new Map([['a', 'OK' as const]]);
    expect(roll(done, baked, { declared, observed: { alarms } }).rollout?.status).toBe('succeeded');
  });

  it('resumes replacing when an outdated member appears during its bake', () => {
    const plan = roll([fresh('i-1'), fresh('i-2'), old('i-3')], { phase: 'bake', waitUntil: NOON - 1 });
    expect(plan.rollout).toMatchObject({ status: 'running', phase: 'rolling' });
    expect(destroyed(plan)).toEqual(['i-3']);
  });

  it('asks for approval at 100 % before it grows', () => {
    const updating = { checkpoints: [{ atPercent: 100, wait: { kind: 'approval' as const } }] };
    const plan = roll([fresh('i-1'), fresh('i-2'), fresh('i-3')], {}, { declared: { updating } });
    expect(plan.rollout).toMatchObject({ status: 'paused', awaitsApproval: true });
    expect(plan.converged).toBe(false);
  });

  it('is converged, although a superseded rollout had waited for approval', () => {
    const superseded = { status: 'superseded', awaitsApproval: true, endedAt: NOON - 1 } as const;
    expect(roll([fresh('i-1'), fresh('i-2'), fresh('i-3')], superseded).converged).toBe(true);
  });

  it('is over at once when nothing is declared any more', () => {
    const none = roll([], {}, { declared: { size: 0 } });
    expect(none.rollout?.status).toBe('succeeded');
    const last = roll(
      [old('i-1')],
      { phase: 'canary' },
      { declared: { size: 0, updating: { maxUnavailable: count(1) } } },
    );
    expect(destroyed(last)).toEqual(['i-1']);
    expect(launches(last)).toEqual([]);
  });
});

describe('a member that the commit of a rollout has adopted with another config', () => {
  const adopted = old('i-0', { adoptedUnder: 2 });
  const others = [old('i-2'), old('i-3')];
  const plan = (members: readonly InstanceRecord[]) =>
    roll(
      [adopted, ...members],
      { phase: 'canary', total: 4 },
      { declared: { size: 4 }, group: { rollsSince: 2 } },
    );

  it('is no canary, and leaves room for one', () => {
    const first = plan([old('i-1'), ...others]);
    expect([first.rollout?.phase, destroyed(first)]).toEqual(['canary', ['i-1']]);
    expect(plan(others).actions).toEqual([{ kind: 'launch', count: 1, reason: '3 of 4 present' }]);
  });

  it('is no canary while the successor of the last outdated member boots', () => {
    const phaseBeside = (successor: InstanceRecord) =>
      roll(
        [adopted, successor],
        { phase: 'canary', total: 2 },
        {
          declared: { size: 2, updating: { canary: { size: count(1), bakeSeconds: 600 } } },
          group: { rollsSince: 2 },
        },
      ).rollout?.phase;
    expect([phaseBeside(proving('i-1')), phaseBeside(fresh('i-1'))]).toEqual(['canary', 'canary-bake']);
  });

  it('does not hold the rollout once the canary is proved', () => {
    expect(plan([fresh('i-4'), ...others]).rollout?.phase).toBe('rolling');
  });
});

describe.each([
  ['outdated', V1, proving('i-c'), fresh('i-c')],
  ['the canary', V2, old('i-2'), old('i-2')],
])('a named silent member that is %s, in the canary phase', (_, configHash, other, otherInService) => {
  const plan = (...members: readonly InstanceRecord[]) =>
    roll(
      [old('i-1'), unknown('i-s', HOUR, { configHash }), ...members],
      { phase: 'canary' },
      {
        declared: { updating: { maxSurge: count(1), maxUnavailable: count(0) } },
        group: { destroying: [{ instance: instanceId('i-s'), reason: 'named by a user' }] },
      },
    );

  it('gets a stand-in from the steady revision, which the rollout does not terminate', () => {
    expect(launches(plan(other))).toEqual([[1, true]]);
    expect(plan(other, booting('i-n', SECOND, { configHash: V1 })).actions).toEqual([]);
  });

  it('is terminated once its stand-in is healthy', () => {
    expect(destroyed(plan(otherInService, old('i-n')))).toEqual(['i-s']);
  });
});

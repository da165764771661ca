import { describe, expect, it } from 'vitest';
import { instanceId, orderId } from '../../../lib/core/base/ids.js';
import { classifyMembers } from '../../../lib/core/member/classify.js';
import type { BeforeServiceHook } from '../../../lib/core/member/hooks.js';
import { serviceHookHealthReport, serviceHookState } from '../../../lib/core/member/hooks.js';
import type { HookAnswer, InstanceRecord } from '../../../lib/core/member/instance.js';
import type { DrainOrder } from '../../../lib/core/order.js';
import {
  booting,
  count,
  destroyed,
  groupOf,
  HOUR,
  healthy,
  MINUTE,
  NOON,
  plan,
  revisionOf,
  V1,
} from '../../support/planner/planner-samples.js';

const HOOK: BeforeServiceHook = { timeoutSeconds: 600, onTimeout: 'fail' };
const wait = (ago: number) => ({ token: 't', timeoutSeconds: 600, at: NOON - ago });
const answered = (result: HookAnswer['result'], ago: number, token = 't'): HookAnswer => ({
  result,
  token,
  at: NOON - ago,
});

/** Healthy by its flavor twenty minutes ago, and on record as waiting. */
const waiting = (ago: number, more: Partial<InstanceRecord> = {}): InstanceRecord => ({
  ...booting('i-1'),
  launchedAt: NOON - ago - MINUTE,
  unanswered: true,
  serviceWait: wait(ago),
  ...more,
});

const sorted = (record: InstanceRecord, hook: BeforeServiceHook = HOOK) => {
  const revision = revisionOf({ repair: { graceSeconds: 300 } });
  const spec = { ...revision.spec, hooks: { beforeService: hook } };
  return classifyMembers([record], groupOf(), { ...revision, spec }, NOON)[0];
};

describe('a hook before service', () => {
  it('keeps a member out of service until it is answered, and skips members that were already in service', () => {
    const stand = (record: InstanceRecord, hook?: BeforeServiceHook) =>
      serviceHookState(hook, record, NOON).kind;
    expect(stand(booting('i-1'), HOOK)).toBe('unasked');
    expect(stand(waiting(MINUTE), HOOK)).toBe('waiting');
    expect(stand(waiting(MINUTE, { serviceAnswer: answered('done', 1) }), HOOK)).toBe('open');
    expect(stand(waiting(MINUTE, { serviceAnswer: answered('done', 1, 'other') }), HOOK)).toBe('waiting');
    expect(stand(healthy('i-1'), HOOK)).toBe('open');
    expect(stand(booting('i-1'))).toBe('open');
  });

  it('never causes a waiting member to be terminated, whatever its grace period', () => {
    expect(serviceHookHealthReport(serviceHookState(HOOK, waiting(MINUTE), NOON))).toMatchObject({
      health: 'unknown',
      unanswered: true,
    });
    expect(sorted(waiting(9 * MINUTE))).toMatchObject({ bucket: 'booting', pastGrace: false });
    const more = { serviceAnswer: answered('more', 5 * MINUTE) };
    expect(sorted(waiting(14 * MINUTE, more))).toMatchObject({ bucket: 'booting', pastGrace: false });
  });

  it('fails a member at once on a failure result, or at its deadline unless the user lets it continue', () => {
    const failed = { bucket: 'unhealthy', pastGrace: true };
    expect(sorted(waiting(MINUTE, { serviceAnswer: answered('fail', 1) }))).toMatchObject(failed);
    expect(sorted(waiting(10 * MINUTE))).toMatchObject(failed);
    expect(sorted(waiting(10 * MINUTE), { ...HOOK, onTimeout: 'continue' })?.failedHook).toBeUndefined();
  });
});

describe('planGroup, while a member waits for a hook', () => {
  const drain = (at: number): DrainOrder => ({
    kind: 'drain',
    id: orderId('d'),
    instance: instanceId('i-1'),
    at,
    deadline: at + 2 * HOUR,
    context: 'terminate',
    reason: '',
    hook: { token: 't', timeoutSeconds: 3600, at },
  });
  const looksAt = (record: InstanceRecord, orders: readonly DrainOrder[] = []) =>
    plan({ size: orders.length === 0 ? 1 : 0 }, [record], { orders }).lookAgainAt - NOON;

  it('plans a pass once a minute, even after the hook was extended', () => {
    expect(looksAt(waiting(12 * MINUTE, { serviceAnswer: answered('more', 5 * MINUTE) }))).toBe(MINUTE);
  });

  it('plans a pass early enough to clean up before a Spot interruption', () => {
    const taken = (inMs: number) =>
      healthy('i-1', { leavingBy: { kind: 'interruption', at: NOON + inMs, reason: 'spot interruption' } });
    expect(looksAt(taken(50_000), [drain(NOON - MINUTE)])).toBe(30_000);
    expect(looksAt(taken(10_000), [drain(NOON - MINUTE)])).toBe(10_000);
  });
});

describe('planGroup, while a hook keeps new instances out of service', () => {
  const moving = healthy('i-2', {
    leavingBy: { kind: 'advice', at: NOON, reason: 'rebalance recommendation' },
  });
  const declared = { size: 4, updating: { maxUnavailable: count(2) } };
  const backoff = { failures: 1, notBefore: NOON + MINUTE, lastAt: NOON, reason: 'i-9: not answered' };
  const ended = (members: readonly InstanceRecord[], byHook: boolean) =>
    destroyed(
      plan(declared, members, { backoff: { ...backoff, ...(byHook ? { byHook } : {}), configHash: V1 } }),
    );

  it('replaces no member in service while others are missing', () => {
    const three = [healthy('i-1'), moving, healthy('i-3')];
    expect(ended(three, false)).toEqual(['i-2']);
    expect(ended(three, true)).toEqual([]);
    expect(ended([...three, healthy('i-4')], true)).toEqual(['i-2']);
  });
});

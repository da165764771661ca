import { describe, expect, it } from 'vitest';
import { orderId } from '../../../lib/core/base/ids.js';
import { isOutdated } from '../../../lib/core/member/outdated.js';
import { applyMemberEvent } from '../../../lib/core/member/transition.js';
import type { StartOrder } from '../../../lib/core/order.js';
import { booting, HOUR, MINUTE, NOON, plan, SECOND, V1 } from '../../support/planner/planner-samples.js';

describe('a warm member whose start has waited for an hour', () => {
  const waiting = booting('i-1', 2 * HOUR, { state: 'stopped', warm: 'ready' });
  const order: StartOrder = {
    kind: 'start',
    id: orderId('o-1'),
    instance: waiting.id,
    at: NOON - HOUR,
    reason: 'needed',
  };

  it('is not given up, and is polled no more often than its order', () => {
    expect(plan({ size: 1 }, [waiting], { orders: [order] })).toMatchObject({
      actions: [],
      lookAgainAt: NOON + 5 * SECOND,
    });
  });

  it('counts as missing after the grace period, so that the divergence alarm fires', () => {
    expect(plan({ size: 1 }, [waiting], { orders: [order] })).toMatchObject({
      divergence: 1,
      counts: { missing: 1 },
    });
    expect(plan({ size: 1 }, [waiting], { orders: [{ ...order, at: NOON - SECOND }] }).divergence).toBe(0);
  });

  it('is replaced by a restart that was requested meanwhile', () => {
    const started = applyMemberEvent({ ...waiting, configHash: V1 }, { kind: 'warm-started', order }, NOON);
    expect(isOutdated(started, { configHash: V1 })).toBe(false);
    expect(isOutdated(started, { configHash: V1, restartBefore: NOON - MINUTE })).toBe(true);
  });
});

import { describe, expect, it } from 'vitest';
import { instanceId } from '../../../lib/core/base/ids.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import type { LedgerOrder } from '../../../lib/core/order.js';
import {
  absent,
  count,
  type Declared,
  destroyed,
  destroyOrder,
  healthy,
  MINUTE,
  NOON,
  plan,
  SECOND,
  shuttingDown,
  unknown,
  ZONES,
} from '../../support/planner/planner-samples.js';

const silent = (id: string) => unknown(id, 11 * MINUTE, { zone: 'c' });
const INTERRUPTED = absent('i-x', 30 * SECOND, {
  zone: 'c',
  leavingBy: { kind: 'interruption', at: NOON + MINUTE, reason: 'interruption' },
});
const NO_CAPACITY = ZONES.map(({ subnet }) => ({ subnet, until: NOON + MINUTE, reason: 'full' }));
const BUDGET = { pools: ZONES, updating: { maxUnavailable: count(0), maxSurge: count(1) } };

interface Scene {
  readonly declared: Declared;
  readonly others: readonly InstanceRecord[];
  readonly noRoom: typeof NO_CAPACITY;
}

const SCENES: Readonly<Record<string, Scene>> = {
  'no capacity, and an absent interrupted member': {
    declared: { ...BUDGET, size: 1 },
    others: [silent('i-c'), INTERRUPTED],
    noRoom: NO_CAPACITY,
  },
  'LaunchFirst: false, and a majority only without the first': {
    declared: { ...BUDGET, size: 3, repair: { launchFirst: false } },
    others: [healthy('i-1', { zone: 'a' }), healthy('i-2', { zone: 'b' })],
    noRoom: [],
  },
};

describe.each(Object.entries(SCENES))('of two named silent members, with %s', (_, scene) => {
  const terminated = (first: InstanceRecord, named: readonly string[], orders: readonly LedgerOrder[] = []) =>
    destroyed(
      plan(scene.declared, [first, silent('i-b'), ...scene.others], {
        destroying: named.map((id) => ({ instance: instanceId(id), reason: 'named' })),
        noRoom: scene.noRoom,
        orders,
      }),
    );

  it('the second waits while the first is being terminated', () => {
    expect(terminated(silent('i-a'), ['i-a', 'i-b'])).toEqual(['i-a']);
    expect(terminated(silent('i-a'), ['i-b'], [destroyOrder('i-a', { at: NOON })])).toEqual([]);
  });

  it('the second follows once the first shuts down', () => {
    const first = shuttingDown('i-a', { zone: 'c', health: 'unknown', destroyedByUs: true });
    expect(terminated(first, ['i-b'])).toEqual(['i-b']);
  });

  it('the second does not wait for a termination that EC2 refuses', () => {
    const refused = destroyOrder('i-a', { blocked: 'protected' });
    expect(terminated(silent('i-a'), ['i-b'], [refused])).toEqual(['i-b']);
  });
});

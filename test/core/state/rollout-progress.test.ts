import { describe, expect, it } from 'vitest';
import { rolloutId } from '../../../lib/core/base/ids.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import type { LedgerOrder } from '../../../lib/core/order.js';
import type { Rollout } from '../../../lib/core/rollout.js';
import { nextRolloutProgress, type RolloutProgress } from '../../../lib/core/state/rollout-progress.js';
import {
  booting,
  destroyOrder,
  groupOf,
  healthy,
  MINUTE,
  NOON,
  rolloutOf,
  specOf,
  V2,
} from '../../support/planner/planner-samples.js';

const at = (minute: number) => NOON + minute * MINUTE;
const OLD = [healthy('i-1'), healthy('i-2')];

type Pass = readonly [
  minute: number,
  rollout?: Partial<Rollout>,
  orders?: readonly LedgerOrder[],
  members?: readonly InstanceRecord[],
];

/** The minutes of the passes that find the rollout stuck. Its patience is 40 minutes. */
const stuckAt = (...passes: readonly Pass[]): readonly number[] => {
  let stored: RolloutProgress | undefined;
  return [[0] as Pass, ...passes].flatMap(([minute, change, orders = [], members = OLD]) => {
    const group = groupOf({
      configHash: V2,
      orders,
      status: { ...groupOf().status, rolloutProgress: stored },
    });
    stored = nextRolloutProgress(
      group,
      rolloutOf({ progressedAt: NOON, replaced: 1, ...change }),
      specOf(),
      members,
      at(minute),
    );
    return stored.stuckSince === undefined ? [] : minute;
  });
};

const draining = (minute: number, since: number): Pass => [
  minute,
  { until: at(minute + 5) },
  [{ ...destroyOrder('i-1'), kind: 'drain', at: at(since), deadline: at(minute + 5) }],
];
const boots = (minute: number, old = OLD): Pass => [
  minute,
  { until: at(minute + 15) },
  [],
  [...old, booting('i-3', -minute * MINUTE, { configHash: V2, proving: rolloutId('roll') })],
];

describe('a rollout', () => {
  it('is stuck although a retry is always under way', () => {
    expect(stuckAt(draining(41, 38), draining(44, 43), draining(50, 49))).toEqual([44, 50]);
    expect(stuckAt(boots(30), boots(45), boots(60))).toEqual([45, 60]);
  });

  it('stays stuck when a lost member is replaced, or a window closes and opens', () => {
    expect(stuckAt([41], [42, { replaced: 0 }], [45, { progressedAt: at(45) }])).toEqual([41, 42, 45]);
    expect(
      stuckAt([41], [50, { heldSince: at(50) }], [90, { heldUntil: at(90), progressedAt: at(90) }]),
    ).toEqual([41, 50, 90]);
  });

  it.each([{ replaced: 2 }, { phase: 'growing' }, { number: 2 }] as const)(
    'gets new patience with %o',
    (change) => {
      const advanced = { ...change, progressedAt: at(50) };
      expect(stuckAt([41], [50, advanced], [90, advanced], [91, advanced])).toEqual([41, 91]);
    },
  );

  it('is not stuck during a long hook, or during the boot that follows it', () => {
    expect(stuckAt(draining(120, 1), [121, {}, [destroyOrder('i-1')]], boots(122, OLD.slice(1)))).toEqual([]);
  });

  it('counts neither a bake nor a freeze', () => {
    expect(stuckAt([140, { waitUntil: at(100) }], [141, { waitUntil: at(100) }])).toEqual([141]);
    expect(stuckAt([90, { heldSince: at(5) }], [130, { heldUntil: at(100) }])).toEqual([]);
  });
});

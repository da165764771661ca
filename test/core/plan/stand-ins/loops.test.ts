import { expect, it } from 'vitest';
import { instanceId } from '../../../../lib/core/base/ids.js';
import type { InstanceRecord } from '../../../../lib/core/member/instance.js';
import { played } from '../../../support/planner/planner-rounds.js';
import {
  count,
  type Declared,
  groupOf,
  HOUR,
  healthy,
  MINUTE,
  NOON,
  revisionOf,
  unhealthy,
  unknown,
  unreached,
  ZONES,
} from '../../../support/planner/planner-samples.js';

const [a, b, c] = ZONES;
const healthyFor = (ms: number) => ({ launchedAt: NOON - ms, healthSince: NOON - ms });
const recovered = (size: number) =>
  ({ healthSince: NOON - MINUTE, hasStandIn: { cause: 'failed', size } }) as const;

const comesToRest = (declared: Declared, members: readonly InstanceRecord[]): boolean =>
  played({
    group: groupOf(),
    revision: revisionOf({ pools: ZONES, ...declared }),
    observedAt: () => ({ members, foreign: [] }),
  }).rests;

it('does not launch and terminate stand-ins in turn while a silent refill is in a failing zone', () => {
  const members = [
    healthy('i-0', { ...a, ...recovered(5) }),
    unreached('i-1', 11 * MINUTE, b),
    healthy('i-2', c),
    healthy('i-3', a),
    unhealthy('i-4', 5 * MINUTE, b),
    healthy('i-spare', { ...a, ...healthyFor(12 * MINUTE), standIn: 'probe' }),
  ];
  expect(comesToRest({ size: 5, repair: { maxUnhealthy: count(3) } }, members)).toBe(true);
});

it('does not launch and terminate refills in turn after a move is undone whose new instance has a spare', () => {
  const members = [
    healthy('i-taker', { ...a, ...recovered(4) }),
    healthy('i-2', a),
    unknown('i-3', MINUTE, { ...b, standIn: 'probe' }),
    healthy('i-spare', { ...c, ...healthyFor(2 * MINUTE), standIn: 'usual' }),
    healthy('i-back', {
      ...c,
      ...healthyFor(72 * HOUR),
      standIn: 'usual',
      movedTo: instanceId('i-taker'),
      moveRefused: { at: NOON - MINUTE, why: 'its drain failed' },
    }),
  ];
  expect(comesToRest({ size: 4, repair: { rebalance: true, maxUnhealthy: count(3) } }, members)).toBe(true);
});

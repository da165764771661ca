import { describe, expect, it } from 'vitest';
import { planClock } from '../../../../lib/core/base/plan-clock.js';
import type { LaunchHold } from '../../../../lib/core/group/launch-hold.js';
import {
  addCapacityShortage,
  type CapacityShortage,
  capacityOfferingOf,
} from '../../../../lib/core/group/shortage.js';
import { addLaunchHolds } from '../../../../lib/core/plan/capacity/holds.js';
import { NO_CAPACITY_AVOIDANCE_MS } from '../../../../lib/core/plan/capacity/spread.js';
import { poolsWorthTrying } from '../../../../lib/core/plan/placement/likely-pools.js';
import type { LaunchPool } from '../../../../lib/core/spec/group-spec.js';

const poolsOf = (types: number, zones: string): LaunchPool[] =>
  Array.from({ length: types }, (_, type) =>
    [...zones].map((zone) => ({ instanceType: `t${type}`, zone, subnet: `subnet-${zone}` })),
  ).flat();

const likely = (
  pools: LaunchPool[],
  noRoom: readonly LaunchHold[],
  shortages: CapacityShortage[] = [],
  now = 0,
  input = {},
) =>
  poolsWorthTrying(
    { group: { noRoom }, observed: { members: [], shortages }, now: planClock(now) } as never,
    { spec: { instance: { properties: { RunInstancesInput: input } } } } as never,
    pools,
  ).pools;

const shortage = (zone: string, more = {}): CapacityShortage => ({
  zone,
  instanceType: 't0',
  market: 'on-demand',
  until: 100,
  ...more,
});
const zonesOf = (pools: readonly LaunchPool[]): string => pools.map(({ zone }) => zone).join('');

describe('poolsWorthTrying', () => {
  it.each([
    ['avoids the zone of a shortage', [shortage('a')], {}, 'b'],
    ['tries all zones when all have one', [shortage('a'), shortage('b')], {}, 'ab'],
    ['ignores one that has expired', [shortage('a', { until: 0 })], {}, 'ab'],
    [
      'ignores those of other types',
      ['x', 'y', 'z'].map((instanceType) => shortage('a', { instanceType })),
      {},
      'ab',
    ],
    [
      'ignores one of the other market',
      [shortage('a')],
      { InstanceMarketOptions: { MarketType: 'spot' } },
      'ab',
    ],
    ['ignores all for a reservation', [shortage('a')], { CapacityReservationSpecification: {} }, 'ab'],
  ])('%s', (_, shortages, input, zones) => {
    expect(zonesOf(likely(poolsOf(1, 'ab'), [], shortages, 0, input))).toBe(zones);
  });

  it('tries each pool once until it reaches the only one with capacity, however slow the search is', () => {
    const pools = poolsOf(40, 'abc');
    const asked: LaunchPool[] = [];
    let noRoom: readonly LaunchHold[] = [];
    for (
      let now = 0;
      asked.at(-1) !== pools.at(-1) && asked.length < 500;
      now += NO_CAPACITY_AVOIDANCE_MS / 2
    ) {
      const [pool = {}] = likely(pools, noRoom, [], now);
      asked.push(pool);
      noRoom = addLaunchHolds(noRoom, [{ ...pool, until: now + NO_CAPACITY_AVOIDANCE_MS, reason: '' }], now);
    }
    expect(asked).toHaveLength(120);
  });
});

it('shares no shortage from a launch on dedicated hardware', () => {
  const request = { InstanceType: 't0', Placement: { Tenancy: 'dedicated' } };
  expect(capacityOfferingOf(request, { zone: 'a' })).toBeUndefined();
});

it('keeps the newest 40 shortages, each once', () => {
  const all = Array.from({ length: 50 }, (_, zone) => shortage(`${zone}`));
  const kept = [...all, shortage('20')].reduce<readonly CapacityShortage[]>(
    (list, it) => addCapacityShortage(list, it, 0),
    [],
  );
  expect([kept.length, kept[0]?.zone, kept.at(-1)?.zone]).toEqual([40, '10', '20']);
});

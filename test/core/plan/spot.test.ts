import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { Observation } from '../../../lib/core/group/observation.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import { planGroup } from '../../../lib/core/plan/plan-group.js';
import type { Plan } from '../../../lib/core/plan.js';
import type { LaunchPool } from '../../../lib/core/spec/group-spec.js';
import type { SpotPrice } from '../../../lib/core/spec/markets.js';
import { splitSizeByMarket } from '../../../lib/core/spec/markets.js';
import {
  booting,
  type Change,
  count,
  type Declared,
  destroyed,
  failedMembers,
  groupOf,
  HOUR,
  healthy,
  launchOrder,
  MINUTE,
  NOON,
  reasonsFor,
  revisionOf,
  SECOND,
  shuttingDown,
  specOf,
  standInsForFailing,
  terminated,
  unhealthy,
  V1,
  V2,
  whys,
  ZONES,
} from '../../support/planner/planner-samples.js';
import { thoroughly } from '../../support/thorough.js';

const TYPED: readonly LaunchPool[] = ['t3.small', 't3a.small'].flatMap((instanceType) =>
  ZONES.map((pool) => ({ ...pool, instanceType })),
);
const spotOf = (id: string, change: Change = {}) => healthy(id, { spot: true, zone: 'a', ...change });

const plan = (
  declared: Declared,
  members: readonly InstanceRecord[],
  group: Partial<GroupRecord> = {},
  seen: Partial<Observation> = {},
): Plan => planGroup(groupOf(group), revisionOf(declared), { members, foreign: [], ...seen }, NOON);

const bought = (result: Plan): readonly string[] =>
  result.actions.flatMap((action) =>
    action.kind === 'launch'
      ? [`${action.count} ${action.market} ${action.zone} ${action.instanceType ?? ''}`.trim()]
      : [],
  );

describe('a group with Spot', () => {
  it('launches the on-demand base first, then its share of the rest', () => {
    const declared = { size: 5, spot: { onDemandBase: 1, sharePercent: 70 } };
    expect(bought(plan(declared, []))).toEqual(['3 on-demand undefined', '2 spot undefined']);
    const ordered = { orders: [launchOrder('o-1', { market: 'on-demand', count: 3 })] };
    expect(bought(plan(declared, [], ordered))).toEqual(['2 spot undefined']);
  });

  it('spreads Spot over zones and types, the cheapest per vCPU first', () => {
    const price = (instanceType: string, zone: string, perHour: number, vcpus: number): SpotPrice => ({
      instanceType,
      zone,
      perHour,
      vcpus,
    });
    const prices = ['a', 'b', 'c'].flatMap((zone) => [
      price('t3.small', zone, 0.03, 2),
      price('t3a.small', zone, 0.04, 4),
    ]);
    const declared = { size: 4, pools: TYPED, spot: {} };
    const result = plan(declared, [], {}, { prices });
    expect([...bought(result)].sort()).toEqual([
      '1 spot a t3.small',
      '1 spot a t3a.small',
      '1 spot b t3a.small',
      '1 spot c t3a.small',
    ]);
    expect(reasonsFor(result).join()).toContain('Spot at $0.0400 an hour each');
    expect([...bought(plan(declared, []))].sort()).toEqual([
      '1 spot a t3.small',
      '1 spot a t3a.small',
      '1 spot b t3.small',
      '1 spot c t3.small',
    ]);
  });

  it('uses pools with an interruption in the last hour only as a last resort', () => {
    const taken = (zone: string, agoMs: number) =>
      terminated(`i-${zone}`, agoMs, {
        spot: true,
        zone,
        subnet: `subnet-${zone}`,
        stateReason: { code: 'Server.SpotInstanceTermination', message: '' },
      });
    const declared = { size: 1, pools: ZONES, spot: {} };
    expect(bought(plan(declared, [taken('a', MINUTE)]))).toEqual(['1 spot b']);
    expect(bought(plan(declared, [taken('a', HOUR)]))).toEqual(['1 spot a']);
    const only = { ...declared, pools: ZONES.slice(0, 1) };
    expect(bought(plan(only, [taken('a', SECOND)]))).toEqual(['1 spot a']);
  });

  it('launches on-demand instead of Spot when no pool has capacity, up to the limit', () => {
    const noRoom = ZONES.map(({ subnet = '' }) => ({
      market: 'spot' as const,
      subnet,
      until: NOON + MINUTE,
      reason: `no Spot in ${subnet}`,
    }));
    const declared = { size: 4, pools: ZONES, spot: {} };
    const result = plan(declared, [], { noRoom });
    expect(bought(result)).toEqual(['2 on-demand a', '1 on-demand b', '1 on-demand c']);
    expect(reasonsFor(result)[0]).toContain(
      'on-demand in place of Spot, which has insufficient capacity: no Spot in',
    );
    expect(result.spotFull).toMatchObject({ until: NOON + MINUTE });
    const none = plan({ ...declared, spot: { fallback: count(0) } }, [], { noRoom });
    expect(none.actions).toEqual([]);
    expect(whys(none)).toContain('Spot.Fallback allows no more on-demand');
    expect(bought(plan(declared, [], { noRoom: noRoom.slice(1) }))).toEqual(['4 spot a']);
  });

  it('continues in the other market when a quota closes one', () => {
    const quota = (market: 'spot' | 'on-demand') => ({
      noRoom: [{ market, quota: true as const, until: NOON + MINUTE, reason: 'quota' }],
    });
    const declared = { size: 4, pools: ZONES, spot: { onDemandBase: 2 } };
    expect(bought(plan(declared, [], quota('spot'))).every((one) => one.includes('on-demand'))).toBe(true);
    const base = plan(declared, [], quota('on-demand'));
    expect(bought(base)).toEqual(['1 spot a', '1 spot b']);
    expect(whys(base)).toContain('launch 2 instances: no capacity anywhere: quota');
  });

  it('does not count an interruption before the first healthy check as a failed launch', () => {
    const stateReason = { code: 'Server.SpotInstanceTermination', message: '' };
    const lost = terminated('i-1', SECOND, { spot: true, everHealthy: false, stateReason });
    expect(plan({ size: 1, spot: {} }, [lost]).backoff.failures).toBe(0);
    const died = { ...lost, stateReason: { code: 'Server.InternalError', message: '' } };
    expect(plan({ size: 1, spot: {} }, [died]).backoff.failures).toBe(1);
  });

  it('scales in from the market that has too many instances, unhealthy ones first', () => {
    const newer = { launchedAt: NOON - HOUR };
    const members = [healthy('i-1'), healthy('i-2', newer), spotOf('i-3'), spotOf('i-4', newer)];
    const spot = { onDemandBase: 1 };
    expect(destroyed(plan({ size: 3, spot }, members))).toEqual(['i-2']);
    expect(destroyed(plan({ size: 3, spot: { onDemandBase: 2 } }, members))).toEqual(['i-4']);
    const ill = [...members.slice(0, 3), unhealthy('i-4', MINUTE, { spot: true, zone: 'a' })];
    expect(destroyed(plan({ size: 3, spot }, ill))).toEqual(['i-4']);
  });
});

describe('the return from on-demand to Spot', () => {
  const declared = { size: 3, pools: ZONES, spot: { onDemandBase: 1 } };
  const members = [healthy('i-1'), healthy('i-2', { launchedAt: NOON - HOUR }), spotOf('i-3')];
  const spotFull = { until: NOON - HOUR, reason: 'no room' };

  it('begins with a stand-in, an hour after Spot had no capacity', () => {
    expect(bought(plan(declared, members, { spotFull }))).toEqual(['1 spot b']);
    const early = plan(declared, members, { spotFull: { ...spotFull, until: NOON - HOUR + SECOND } });
    expect(early.actions).toEqual([]);
    expect(early.lookAgainAt).toBe(NOON + SECOND);
    expect(early.converged).toBe(true);
    expect(early.spot).toEqual({
      instances: 1,
      wanted: 2,
      because: '1 on-demand in place of Spot, which had insufficient capacity: no room',
    });
  });

  it('waits for its window, and while any other change is in progress', () => {
    const closed = { window: { open: false, changesAt: NOON + HOUR } };
    const waiting = plan(declared, members, { spotFull }, closed);
    expect(waiting.actions).toEqual([]);
    expect(waiting.lookAgainAt).toBe(NOON + HOUR);
    const busy: readonly (readonly InstanceRecord[])[] = [
      [healthy('i-1'), healthy('i-2'), booting('i-3', SECOND, { spot: true })],
      [
        healthy('i-1'),
        healthy('i-2'),
        unhealthy('i-3', SECOND, { spot: true }),
        healthy('i-4', { spot: true, standIn: 'early' }),
      ],
    ];
    for (const some of busy) expect(plan(declared, some, { spotFull }).actions).toEqual([]);
  });

  it('terminates nothing before the stand-in is healthy', () => {
    const boots = plan(declared, [...members, booting('i-4', SECOND, { spot: true })], { spotFull });
    expect([boots.actions, boots.divergence]).toEqual([[], 0]);
    expect(destroyed(plan(declared, [...members, spotOf('i-4')], { spotFull }))).toEqual(['i-2']);
  });

  it('terminates the exchanged member before an outdated one, also when its window has closed', () => {
    const mixed = [
      ...members.slice(0, 2),
      spotOf('i-3', { configHash: V2 }),
      spotOf('i-4', { launchedAt: NOON }),
    ];
    const opportunistic = { ...declared, updating: { strategy: 'opportunistic' } } as const;
    for (const open of [true, false])
      expect(destroyed(plan(opportunistic, mixed, {}, { window: { open } }))).toEqual(['i-2']);
  });

  it('moves no pet', () => {
    const pets = ['a', 'b', 'c'].map((logicalId) => healthy(`i-${logicalId}`, { logicalId }));
    const result = plan({ pets: ['a', 'b', 'c'], spot: { onDemandBase: 2 } }, pets);
    expect([result.actions, result.converged]).toEqual([[], true]);
  });
});

describe('a plan with Spot never', () => {
  const scene = fc.record({
    size: fc.integer({ min: 0, max: 6 }),
    onDemandBase: fc.integer({ min: 0, max: 4 }),
    sharePercent: fc.constantFrom(0, 50, 70, 100),
    surge: fc.integer({ min: 0, max: 1 }),
    onRebalance: fc.constantFrom('ignore' as const, 'replace' as const),
    full: fc.subarray(['spot a', 'spot b', 'spot c', 'on-demand a', 'on-demand b', 'on-demand c']),
    members: fc.array(
      fc.record({
        make: fc.constantFrom('healthy', 'healthy', 'healthy', 'booting', 'unhealthy', 'ending'),
        spot: fc.boolean(),
        leaving: fc.constantFrom(undefined, undefined, undefined, 'interruption' as const, 'advice' as const),
      }),
      { maxLength: 8 },
    ),
  });
  const check = (judge: (given: { readonly result: Plan; readonly scene: Given }) => void) =>
    fc.assert(
      fc.property(scene, (given) => {
        const members = given.members.map(({ make, spot, leaving }, index) => {
          const change: Change = {
            zone: 'abc'.charAt(index % 3),
            configHash: V1,
            ...(spot ? { spot: true as const } : {}),
            ...(leaving ? { leavingBy: { kind: leaving, at: NOON + MINUTE, reason: leaving } } : {}),
          };
          if (make === 'booting') return booting(`i-${index}`, SECOND, change);
          if (make === 'unhealthy') return unhealthy(`i-${index}`, MINUTE, change);
          return make === 'ending' ? shuttingDown(`i-${index}`, change) : healthy(`i-${index}`, change);
        });
        const { size, onDemandBase, sharePercent, surge, onRebalance } = given;
        const noRoom = given.full.map((place) => {
          const [market, zone] = place.split(' ');
          return {
            market: market as 'spot',
            subnet: `subnet-${zone}`,
            until: NOON + MINUTE,
            reason: place,
          };
        });
        const declared = {
          size,
          pools: ZONES,
          updating: { maxSurge: count(surge) },
          spot: { onDemandBase, sharePercent, onRebalance },
        };
        judge({ result: plan(declared, members, { noRoom }), scene: { ...given, declared, there: members } });
      }),
      { numRuns: thoroughly(2_000, 300) },
    );
  interface Given {
    readonly size: number;
    readonly onDemandBase: number;
    readonly surge: number;
    readonly full: readonly string[];
    readonly declared: Declared;
    readonly there: readonly InstanceRecord[];
  }
  const stays = ({ state, leavingBy }: InstanceRecord) =>
    state === 'running' && leavingBy?.kind !== 'interruption';

  it('launches Spot while the on-demand base is not filled and on-demand has capacity', () => {
    check(({ result, scene: { size, onDemandBase, full, there } }) => {
      const launches = result.actions.flatMap((action) => (action.kind === 'launch' ? [action] : []));
      const hasRoom = !['on-demand a', 'on-demand b', 'on-demand c'].every((place) => full.includes(place));
      const ended = new Set(destroyed(result));
      const before = there.filter((member) => stays(member) && !member.spot && !ended.has(member.id)).length;
      const more = launches.reduce((sum, { market, count: n }) => sum + (market === 'spot' ? 0 : n), 0);
      if (hasRoom && launches.some(({ market }) => market === 'spot'))
        expect(before + more).toBeGreaterThanOrEqual(Math.min(size, onDemandBase));
    });
  });

  it('exceeds the size by more than one instance or the surge, apart from the stand-ins of failed members', () => {
    check(({ result, scene: { size, surge, there } }) => {
      const launched = result.actions.reduce((sum, one) => sum + (one.kind === 'launch' ? one.count : 0), 0);
      if (launched > 0)
        expect(there.filter(stays).length + launched).toBeLessThanOrEqual(
          size +
            Math.max(1, surge) +
            Math.max(standInsForFailing(size, there), Math.min(size, failedMembers(there))),
        );
    });
  });

  it('terminates on-demand instances below the base to remove a surplus', () => {
    check(({ result, scene: { size, declared, there } }) => {
      const { spot } = specOf(declared);
      const ended = new Set(destroyed(result));
      const onDemand = there.filter((member) => stays(member) && !member.spot);
      const left = onDemand.filter(({ id }) => !ended.has(id)).length;
      const isWell = onDemand.every(({ health }) => health === 'healthy');
      const wanted = spot === undefined ? 0 : splitSizeByMarket(spot, size)['on-demand'];
      if (isWell) expect(left).toBeGreaterThanOrEqual(Math.min(onDemand.length, wanted));
    });
  });
});

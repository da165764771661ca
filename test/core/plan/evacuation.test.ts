import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { logicalId, specHash, volumeId } from '../../../lib/core/base/ids.js';
import type { Evacuation } from '../../../lib/core/group/evacuation.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import { planGroup } from '../../../lib/core/plan/plan-group.js';
import { asideFor } from '../../support/planner/planner-aside.js';
import {
  booting,
  destroyed,
  destroyOrder,
  groupOf,
  HOUR,
  healthy,
  launched,
  MINUTE,
  NOON,
  plan,
  reasonsFor,
  revisionOf,
  rolloutOf,
  unhealthy,
  unknown,
  V1,
  V2,
  whys,
  ZONES,
} from '../../support/planner/planner-samples.js';
import { thoroughly } from '../../support/thorough.js';

const of = (...zones: readonly string[]): { readonly evacuations: readonly Evacuation[] } => ({
  evacuations: zones.map((zone) => ({ zone, reason: 'half dead', at: NOON - MINUTE, until: NOON + HOUR })),
});
const inZone = (zone: string) => ({ zone, subnet: `subnet-${zone}` });
const three: readonly InstanceRecord[] = ['a', 'b', 'c'].map((zone) => healthy(`i-${zone}`, inZone(zone)));
const declared = { size: 3, pools: ZONES };
const zonesLaunched = ({ actions }: ReturnType<typeof plan>) =>
  actions.flatMap((action) => (action.kind === 'launch' ? [action.zone] : []));

const well = (id: string, _: number, change: object) => healthy(id, change);
const KINDS = [well, unhealthy, unknown, booting] as const;
const herd = fc
  .array(fc.record({ kind: fc.nat(3), zone: fc.constantFrom('a', 'b', 'c'), ends: fc.boolean() }), {
    maxLength: 8,
  })
  .map((all) => ({
    members: all.map(({ kind, zone }, index) => (KINDS[kind] ?? well)(`i-${index}`, MINUTE, inZone(zone))),
    ending: all.flatMap(({ ends }, index) => (ends && index % 4 === 0 ? [`i-${index}`] : [])),
  }));

describe('the plan of a group whose zone is evacuated', () => {
  it('terminates a member only when the declared number is healthy without it', () => {
    fc.assert(
      fc.property(herd, fc.integer({ min: 1, max: 8 }), ({ members, ending }, size) => {
        const orders = ending.map((id) => destroyOrder(id));
        const result = plan({ size, pools: ZONES }, members, { ...of('a'), orders });
        expect(zonesLaunched(result)).not.toContain('a');
        const gone = new Set([...ending, ...destroyed(result)]);
        const left = members.filter(({ id, health }) => health === 'healthy' && !gone.has(id)).length;
        const zoneOf = (id: string) => members.find((member) => member.id === id)?.zone;
        const moved = destroyed(result).filter((id) => zoneOf(id) === 'a');
        const isVoluntary = members.length <= size;
        if (moved.length > 0 && isVoluntary) expect(left).toBeGreaterThanOrEqual(size);
      }),
      { numRuns: 300 },
    );
  });

  it('launches stand-ins above the maximum size, and only in the remaining zones', () => {
    const result = plan(declared, three, of('a', 'b'));
    expect(zonesLaunched(result)).toEqual(['c']);
    expect(launched(result)).toBe(2);
    expect(result.converged).toBe(false);
    expect(result.divergence).toBe(0);
    expect(result.reasons.join('\n')).toContain(
      'a is evacuated until 2026-06-01T13:00:00.000Z (half dead): 1 to leave',
    );
  });

  it('keeps a protected member, and a member without its tag', () => {
    const [first, ...others] = three;
    const guarded = plan(declared, three, { ...of('a'), ...asideFor('protected', NOON, HOUR, 'i-a') });
    expect(guarded.actions).toEqual([]);
    expect(guarded.converged).toBe(true);
    const untagged = plan(declared, first ? [{ ...first, untagged: true }, ...others] : [], of('a'));
    expect(untagged.actions).toEqual([]);
  });

  it('never lets a quorum of two lose a member, though a rolling update may', () => {
    const pets = ['a', 'b'].map((zone) => healthy(`i-${zone}`, { ...inZone(zone), logicalId: zone }));
    const updating = { allowQuorumLoss: true };
    const result = plan({ pets: ['a', 'b'], pools: ZONES, quorum: 2, updating }, pets, of('a'));
    expect(result.actions).toEqual([]);
    expect(result.reasons.join('\n')).toContain('1 stays: i-a (a quorum of 2 cannot lose a member)');
  });

  it('keeps a pet whose volume is in the zone, and does not replace it for a new config either', () => {
    const pets = ['a', 'b'].map((zone) => healthy(`i-${zone}`, { ...inZone(zone), logicalId: zone }));
    const volumes = [{ name: 'data', mount: '/data', type: 'gp3' }];
    const record = {
      id: volumeId('vol-1'),
      slot: logicalId('a'),
      name: 'data',
      zone: 'a',
      letter: 'p',
      at: 0,
    };
    const group = { ...of('a'), volumes: [record] };
    const result = plan({ pets: ['a', 'b'], pools: ZONES, volumes }, pets, group);
    expect(destroyed(result)).toEqual([]);
    expect(result.reasons.join('\n')).toContain('i-a (its volume vol-1 is in a)');
  });

  it('does not let an earlier back-off or breaker delay launches in other zones', () => {
    const sick = ['1', '2', '3'].map((id) => unhealthy(`i-a${id}`, 11 * MINUTE, inZone('a')));
    const others = ['1', '2', '3'].map((id) => healthy(`i-b${id}`, inZone('b')));
    const backoff = {
      failures: 5,
      notBefore: NOON + 4 * MINUTE,
      lastAt: NOON - 5 * MINUTE,
      reason: 'x',
      configHash: V1,
    };
    const six = { size: 6, pools: ZONES };
    expect(launched(plan(six, [...sick, ...others], { backoff }))).toBe(0);
    const result = plan(six, [...sick, ...others], { backoff, ...of('a') });
    expect(launched(result)).toBe(3);
    expect(result.breaker.openSince).toBeUndefined();
  });

  it('does not terminate an unhealthy member that cannot be replaced in any zone', () => {
    const only = { size: 1, pools: ZONES.slice(0, 1) };
    const sick = [unhealthy('i-a', 11 * MINUTE, inZone('a'))];
    expect(destroyed(plan(only, sick))).toEqual(['i-a']);
    const result = plan(only, sick, of('a'));
    expect(result.actions).toEqual([]);
    expect(whys(result)).toContain('its group has no subnet elsewhere');
  });

  it('prepares warm members in other zones, and then terminates those that cannot be started', () => {
    const pool = { ...declared, warm: { size: 1 } };
    const warm = (id: string, zone: string) =>
      healthy(id, { ...inZone(zone), warm: 'ready', state: 'stopped' });
    const others = [...three.slice(1), healthy('i-d', inZone('b'))];
    const begun = plan(pool, [...others, warm('i-w', 'a')], of('a'));
    expect(begun.actions).toMatchObject([{ kind: 'launch', warm: true, count: 1 }]);
    expect(zonesLaunched(begun)).not.toContain('a');
    expect(begun.warm).toMatchObject({ ready: 0, wanted: 1 });
    const next = plan(pool, [...others, warm('i-w', 'a'), warm('i-x', 'b')], of('a'));
    expect(destroyed(next)).toEqual(['i-w']);
    expect(plan({ ...pool, pools: ZONES.slice(0, 1) }, [warm('i-w', 'a')], of('a')).actions).toEqual([]);
  });

  it('leaves members alone where EC2 chooses the zone', () => {
    const result = plan({ size: 3, pools: [{}] }, three, of('a'));
    expect(result.actions).toEqual([]);
    expect(result.reasons.join('\n')).toContain('name their Subnets');
  });

  it('waits for no maintenance window', () => {
    const spare = [...three, healthy('i-d', inZone('b'))];
    expect(reasonsFor(plan(declared, spare, of('a')))).toEqual([
      'a is evacuated (half dead); 3 healthy, minimum available 3',
    ]);
  });
});

describe('a rollout while a zone is evacuated', () => {
  it('never replaces a member whose slot only the steady revision may fill', () => {
    const steady = { number: 1, specHash: specHash('s1'), configHash: V1 };
    const rollout = rolloutOf({ phase: 'canary' });
    const group = groupOf({ ...of('a'), configHash: V2, rolls: true, steady, rollout });
    const canary = (zone: string) =>
      booting('i-new', 10_000, { ...inZone(zone), configHash: V2, proving: rollout.id });
    fc.assert(
      fc.property(
        herd,
        fc.integer({ min: 1, max: 5 }),
        fc.constantFrom('a', 'b'),
        ({ members }, size, zone) => {
          const sized = { size, pools: ZONES };
          const planWith = (all: readonly InstanceRecord[]) =>
            planGroup(
              group,
              revisionOf({ ...sized, hash: V2 }),
              { members: all, foreign: [], steady: revisionOf(sized) },
              NOON,
            );
          const before = [...members, canary(zone)];
          const { actions } = planWith(before);
          const [first] = actions;
          if (actions.length !== 1 || first?.kind !== 'destroy' || first.context !== 'rolling_update') return;
          const next = planWith(before.filter(({ id }) => id !== first.instance));
          expect(next.actions.filter((it) => it.kind === 'launch' && it.steady)).toEqual([]);
        },
      ),
      { numRuns: thoroughly(1000, 300), seed: 1 },
    );
  });
});

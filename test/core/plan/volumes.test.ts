import { describe, expect, it } from 'vitest';
import { logicalId, orderId, volumeId } from '../../../lib/core/base/ids.js';
import { OBSERVE_ONLY_FREEZE } from '../../../lib/core/group/freeze.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import { planGroup } from '../../../lib/core/plan/plan-group.js';
import type { DeclaredVolume, VolumeDescription, VolumeRecord } from '../../../lib/core/volumes/volume.js';
import {
  groupOf,
  HOUR,
  MINUTE,
  member,
  NOON,
  revisionOf,
  rolloutOf,
  ZONES,
} from '../../support/planner/planner-samples.js';

const DATA: DeclaredVolume = {
  name: 'data',
  mount: '/data',
  type: 'gp3',
  sizeGib: 100,
  iops: 3000,
  throughput: 125,
};

const record = (change: Partial<VolumeRecord> = {}): VolumeRecord => ({
  id: volumeId('vol-1'),
  slot: logicalId('one'),
  name: 'data',
  zone: 'b',
  letter: 'p',
  at: NOON - 5 * HOUR,
  ...change,
});

const seen = (id = 'vol-1', change: Partial<VolumeDescription> = {}): VolumeDescription => ({
  id: volumeId(id),
  state: 'available',
  zone: 'b',
  sizeGib: 100,
  type: 'gp3',
  iops: 3000,
  throughput: 125,
  tags: { 'infrakit.logical_id': 'one', 'holdfast.volume': 'data' },
  attachments: [],
  ...change,
});

const plan = (
  group: Partial<GroupRecord>,
  volumes: readonly VolumeDescription[] | undefined,
  members: readonly InstanceRecord[] = [],
  declared = DATA,
) => {
  const revision = { ...revisionOf({ pets: ['one'], pools: ZONES }), volumes: [declared] };
  const {
    actions,
    undone,
    lookAgainAt,
    volumes: wanted = [],
  } = planGroup(
    groupOf(group),
    revision,
    { members, foreign: [], ...(volumes === undefined ? {} : { volumes }) },
    NOON,
  );
  return { actions, wanted, lookAgainAt, why: undone.map(({ kind, why }) => `${kind}: ${why}`).join('\n') };
};

const running = (change: Parameters<typeof member>[1] = {}) =>
  member('i-1', {
    logicalId: 'one',
    zone: 'b',
    everHealthy: false,
    health: 'unknown',
    launchedAt: NOON - MINUTE,
    ...change,
  });

describe('planGroup with volumes', () => {
  it('creates the volumes of a new pet before its instance', () => {
    const { actions, wanted } = plan({}, []);
    expect(actions).toEqual([]);
    expect(wanted).toMatchObject([{ kind: 'create', slot: 'one', name: 'data', zone: 'a', volume: DATA }]);
  });

  it('launches a pet in the zone of its volumes, and nowhere else', () => {
    expect(plan({ volumes: [record()] }, [seen()]).actions).toMatchObject([{ kind: 'launch', zone: 'b' }]);
    const full = { subnet: 'subnet-b', until: NOON + MINUTE, reason: 'no capacity' };
    const { actions, why } = plan({ volumes: [record()], noRoom: [full] }, [seen()]);
    expect(actions).toEqual([]);
    expect(why).toBe('deferred: its volumes are in b: no capacity anywhere: no capacity');
    expect(plan({ volumes: [record({ zone: 'd' })] }, [seen('vol-1', { zone: 'd' })]).why).toContain(
      'blocked: its volumes are in d',
    );
  });

  it.each([
    ['is missing', [], 'no longer exists'],
    ['has a stranger in its place', [seen('vol-2')], 'vol-2 claims its place'],
    ['is in error', [seen('vol-1', { state: 'error' })], 'is in error'],
    ['may be shared', [seen('vol-1', { shared: true })], 'several instances at once'],
    [
      'is held by a stranger',
      [
        seen('vol-1', {
          state: 'in-use',
          attachments: [{ instance: member('i-9').id, state: 'attached', at: 0 }],
        }),
      ],
      'attached to i-9',
    ],
  ])('never creates another volume or launches when a volume %s', (_, volumes, said) => {
    const { actions, wanted, why } = plan({ volumes: [record()] }, volumes);
    expect([actions, wanted]).toEqual([[], []]);
    expect(why).toMatch(/^blocked: /);
    expect(why).toContain(said);
  });

  it('launches on the recorded volume although a copy has its tags, and on neither without a record', () => {
    const volumes = [seen('vol-0', { zone: 'a' }), seen()];
    expect(plan({ volumes: [record()] }, volumes).actions).toMatchObject([{ kind: 'launch', zone: 'b' }]);
    expect(plan({}, volumes)).toMatchObject({ actions: [], why: expect.stringContaining('both claim') });
  });

  it('creates no volume before volumes were listed, while one is on order, or when one claims the slot', () => {
    const order = {
      id: orderId('o'),
      slot: logicalId('one'),
      name: 'data',
      zone: 'a',
      at: NOON,
      notAfter: NOON,
      reason: '',
    };
    for (const given of [
      plan({}, undefined),
      plan({ volumeOrders: [{ ...order, request: 'r' as never }] }, []),
      plan({}, [seen()]),
    ]) {
      expect([given.actions, given.wanted]).toEqual([[], []]);
      expect(given.why).toMatch(/^deferred: /);
    }
  });

  it('continues with a volume that is too new for any read to show', () => {
    expect(plan({ volumes: [record({ at: NOON - MINUTE })] }, []).actions).toHaveLength(1);
  });

  it('attaches a free volume only to the pet that waits for it', () => {
    const group = { volumes: [record()] };
    expect(plan(group, [seen()], [running()]).wanted).toMatchObject([
      { kind: 'attach', instance: 'i-1', letter: 'p' },
    ]);
    const others = [
      running({ state: 'pending' }),
      running({ zone: 'a' }),
      running({ untagged: true }),
      running({ disks: { wrong: 'taken', why: 'lost' } }),
    ];
    for (const other of others) expect(plan(group, [seen()], [other]).wanted).toEqual([]);
    expect(plan(group, [seen('vol-1', { state: 'in-use' })], [running()]).wanted).toEqual([]);
    const ending = {
      ...group,
      orders: [
        {
          kind: 'destroy' as const,
          id: orderId('d'),
          instance: member('i-1').id,
          at: NOON,
          context: 'terminate' as const,
          reason: '',
        },
      ],
    };
    expect(plan(ending, [seen()], [running()]).wanted).toEqual([]);
  });

  it('plans a pass some seconds after an attachment, however long EC2 shows the volume as available', () => {
    const { lookAgainAt } = plan({ volumes: [record()] }, [seen()], [running()]);
    expect(lookAgainAt - NOON).toBeGreaterThan(0);
    expect(lookAgainAt - NOON).toBeLessThanOrEqual(30_000);
  });

  it('plans a pass for when the disks may be mounted, also long after the launch', () => {
    const since = NOON - 40_000;
    const held = seen('vol-1', { state: 'in-use' });
    const mounting = running({ disks: { since }, launchedAt: NOON - HOUR, unanswered: true });
    expect(plan({ volumes: [record()] }, [held], [mounting]).lookAgainAt).toBe(since + MINUTE);
  });

  it('plans a pass soon while an instance starts, also in a rollout, since it is out of service without its volumes', () => {
    const roll = rolloutOf({ total: 1 });
    const { wanted, lookAgainAt } = plan(
      { volumes: [record()], rollout: roll },
      [seen()],
      [running({ state: 'pending', proving: roll.id })],
    );
    expect(wanted).toEqual([]);
    expect(lookAgainAt - NOON).toBeLessThanOrEqual(5_000);
  });

  it('grows and modifies volumes, and never shrinks them', () => {
    const group = { volumes: [record()] };
    const held = seen('vol-1', { state: 'in-use' });
    const to = (declared: DeclaredVolume, volume = held) =>
      plan(group, [volume], [running()], declared).wanted;
    expect(to(DATA)).toEqual([]);
    expect(to({ ...DATA, sizeGib: 50 })).toEqual([]);
    expect(to({ ...DATA, sizeGib: 200 })).toMatchObject([{ kind: 'change', to: { sizeGib: 200 } }]);
    expect(to({ ...DATA, sizeGib: 50, iops: 4000 })).toMatchObject([
      { kind: 'change', to: { sizeGib: 100, iops: 4000 } },
    ]);
    const busy = { volumes: [record({ unchangedUntil: { at: NOON + HOUR, reason: 'EC2 is changing it' } })] };
    expect(plan(busy, [held], [running()], { ...DATA, sizeGib: 200 })).toMatchObject({
      wanted: [],
      why: 'deferred: EC2 is changing it',
    });
    const serving = running({ everHealthy: true, health: 'healthy', disks: { since: NOON - HOUR } });
    expect(plan(busy, [held], [serving], { ...DATA, sizeGib: 200 }).lookAgainAt).toBe(NOON + MINUTE);
  });

  it('does nothing to volumes of a frozen group, except for a pet that has just launched', () => {
    const freeze = { reason: 'maintenance', since: NOON };
    const wanted = (launchedAt: number, group: Partial<GroupRecord> = { freeze }) =>
      plan({ ...group, volumes: [record()] }, [seen()], [running({ launchedAt })]).wanted;
    expect(wanted(NOON - MINUTE)).toMatchObject([{ kind: 'attach' }]);
    expect(wanted(NOON - 3 * MINUTE)).toEqual([]);
    expect(wanted(NOON - MINUTE, { fleetFreeze: OBSERVE_ONLY_FREEZE })).toEqual([]);
    expect(plan({ freeze }, []).why).toContain('frozen: maintenance');
  });
});

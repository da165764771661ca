import { describe, expect, it } from 'vitest';
import { groupId, instanceId } from '../../../../lib/core/base/ids.js';
import {
  addQuotaRefusal,
  type QuotaRefusal,
  quotaReservedUntil,
  type VcpuQuota,
} from '../../../../lib/core/group/quota-refusal.js';
import type { InstanceRecord } from '../../../../lib/core/member/instance.js';
import { planGroup } from '../../../../lib/core/plan/plan-group.js';
import {
  booting,
  type Declared,
  destroyed,
  groupOf,
  HOUR,
  healthy,
  MINUTE,
  NOON,
  revisionOf,
  unhealthy,
} from '../../../support/planner/planner-samples.js';

const DB = groupId('db');
const STANDARD: VcpuQuota = { market: 'on-demand', class: 'standard' };
const hasStandIn = { cause: 'failed', size: 3 } as const;
const two = [healthy('i-1'), healthy('i-2')];
const withSpare = [
  ...two,
  healthy('i-3', { hasStandIn, healthSince: NOON }),
  healthy('i-s', { standIn: 'early' }),
];
const failed = [healthy('i-1'), unhealthy('i-2', MINUTE), unhealthy('i-3', MINUTE)];
const withProbe = [...failed, booting('i-s', 0, { standIn: 'probe' })];

const planOf = (
  records: readonly InstanceRecord[],
  quota = STANDARD,
  declared: Declared = {},
  group = groupOf(),
) => {
  const members = records.map((it) => ({ ...it, instanceType: 't3.small' }));
  const quotaRefusals = addQuotaRefusal([], DB, quota, NOON);
  return planGroup(group, revisionOf(declared), { members, foreign: [], quotaRefusals }, NOON);
};

describe.each([
  ['a spare', withSpare],
  ['a booting probe', withProbe],
])('%s', (_, members) => {
  it('yields its quota, and the reason names the group', () => {
    expect(planOf(members).actions).toMatchObject([
      { instance: 'i-s', reason: expect.stringContaining('group "db" needs the vCPU quota') },
    ]);
  });

  it.each<VcpuQuota>([
    { market: 'spot', class: 'standard' },
    { market: 'on-demand', class: 'g' },
  ])('stays if the quota %j is full', (quota) => {
    expect(planOf(members, quota).actions).toEqual([]);
  });

  it('stays while it is protected', () => {
    const aside = [
      { instance: instanceId('i-s'), as: 'protected', reason: 'job', at: NOON, until: NOON + HOUR } as const,
    ];
    expect(planOf(members, STANDARD, {}, groupOf({ aside })).actions).toEqual([]);
  });
});

describe('a full quota', () => {
  it('holds the next probe of a group that shares it', () => {
    expect(planOf(failed).actions).toEqual([]);
    expect(planOf(failed).undone.at(-1)).toMatchObject({ reason: 'probe', ends: { at: NOON + 4 * MINUTE } });
    expect(planOf(failed, { market: 'on-demand', class: 'g' }).actions).toMatchObject([{ standIn: 'probe' }]);
  });

  it("leaves a runner's spare, a healthy probe and other stand-ins alone", () => {
    const one = [...two, unhealthy('i-3', MINUTE)];
    expect(planOf(withSpare, STANDARD, { ephemeral: true }).actions).toEqual([]);
    expect(destroyed(planOf([...failed, healthy('i-s', { standIn: 'probe' })]))).toEqual([]);
    expect(planOf(one).actions).toMatchObject([{ standIn: 'early' }]);
    expect(planOf([...one, booting('i-s', 0, { standIn: 'early' })]).actions).toEqual([]);
  });

  it.each([
    [[0], 4],
    [[0, 3], 7],
    [[0, 14], 15],
    [[0, 50, 109], 15],
    [[0, 50, 110], 114],
  ])('with refusals at the minutes %j is yielded until minute %i', (minutes, end) => {
    const list = minutes.reduce<readonly QuotaRefusal[]>(
      (all, at) => addQuotaRefusal(all, DB, STANDARD, at * MINUTE),
      [],
    );
    expect(list.map(quotaReservedUntil)).toEqual([end * MINUTE]);
  });

  it('gives a group no new time by another quota or by a full list', () => {
    let list = addQuotaRefusal([], DB, STANDARD, 0);
    list = addQuotaRefusal(list, DB, { market: 'spot' }, 20 * MINUTE);
    for (let n = 0; n < 50; n += 1) list = addQuotaRefusal(list, groupId(`g${n}`), STANDARD, 20 * MINUTE);
    list = addQuotaRefusal(list, DB, STANDARD, 30 * MINUTE);
    expect(list).toHaveLength(40);
    expect(list.filter(({ group }) => group === DB).map(quotaReservedUntil)).toEqual([
      15 * MINUTE,
      15 * MINUTE,
    ]);
  });
});

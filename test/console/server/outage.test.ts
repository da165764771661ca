import { expect, it, onTestFinished } from 'vitest';
import { lineWithOutage, viewWithOutage } from '../../../lib/console/outage.js';
import { toGroupDetail } from '../../../lib/console/view-group.js';
import { toGroupSummary } from '../../../lib/console/view-state.js';
import { startLocalPlane } from '../../support/local-plane.js';
import { PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';

const withEtcd = async () => {
  const plane = await startLocalPlane({ strict: false });
  onTestFinished(plane.stop);
  await plane.api('Group.CommitGroup', { Spec: pets('kv', PET_ADDRESSES, { plugin: 'etcd' }) });
  await plane.clock.advance(305_000);
  return plane;
};

it('counts no member as healthy in any second in which the stored status has no quorum', async () => {
  const plane = await withEtcd();
  for (const { id } of plane.members('kv').slice(1)) plane.machines.cutOff(id);
  await plane.api('Group.DescribeGroup', { ID: 'kv', Fresh: true });
  const storedHealthy = new Set<number>();
  for (let second = 0; second < 90; second += 1) {
    await plane.clock.advance(1_000);
    const stored = await plane.api('Group.DescribeGroup', { ID: 'kv' });
    if (!stored.State.NoQuorum) continue;
    storedHealthy.add(stored.Counts.Healthy);
    const detail = toGroupDetail(viewWithOutage(stored, plane.clock.now()), []);
    const lines = (await plane.api('Group.List', {})).Groups.map((it) => toGroupSummary(lineWithOutage(it)));
    expect(detail.cells.filter(({ bucket, leader }) => bucket === 'healthy' || leader)).toEqual([]);
    for (const { healthy, state } of [detail, ...lines])
      expect([healthy, state.outage ?? state.name]).toEqual([
        0,
        expect.stringMatching(/cluster down|electing/),
      ]);
  }
  // The control plane keeps the health of members for a while, which is the case that matters here.
  expect([...storedHealthy]).toContain(3);
});

it('calls dead servers no election, once a health check has answered or an election would be over', async () => {
  const plane = await withEtcd();
  for (const { id } of plane.members('kv')) plane.machines.kill(id);
  await plane.api('Group.DescribeGroup', { ID: 'kv', Fresh: true });
  await plane.clock.advance(2_000);
  const [stored, now] = [await plane.api('Group.DescribeGroup', { ID: 'kv' }), plane.clock.now()];
  const check = { ...(await plane.api('Flavor.Healthy', { ID: 'kv' })), at: now };
  expect(viewWithOutage(stored, now, check).State).toMatchObject({
    Name: 'cluster down',
    Cause: expect.stringContaining('etcd does not answer'),
  });
  expect(viewWithOutage(stored, now + 30_000).State.Name).toBe('cluster down');
});

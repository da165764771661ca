import { expect, it } from 'vitest';
import { LATEST_RELEASE } from '../../released/releases.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { leaderCluster } from '../support/leader-cluster.js';
import { POSTGRES } from '../support/leader-examples.js';

const ETCD = 'postgres-etcd';

describeOnNodes("etcd and PostgreSQL on the previous release's boot scripts", () => {
  const cluster = leaderCluster({ ...POSTGRES, world: { release: LATEST_RELEASE } });
  const all = () => [...cluster.ids(ETCD), ...cluster.ids()];

  it("pass today's health checks, and keep their instances", async () => {
    const before = all();
    const upgrade = async () => {
      cluster.world().plane.deploy();
      await cluster.world().sweep();
      await cluster.world().settle(ETCD, 120);
    };
    expect((await cluster.underWrites('upgrade', upgrade)).lost).toBe(0);
    const { Instances } = await cluster.world().api('Flavor.Healthy', { ID: ETCD });
    expect(Instances.map(({ Health }) => Health)).toEqual(['healthy', 'healthy', 'healthy']);
    expect(all()).toEqual(before);
  });

  it("are drained and replaced by today's code, and lose no write", async () => {
    const before = all();
    const restartEtcd = async () => {
      await cluster.world().api('Group.Restart', { ID: ETCD, Confirm: true });
      await cluster.world().settle(ETCD, 400);
    };
    expect((await cluster.underWrites('restart of etcd', restartEtcd)).lost).toBe(0);
    expect((await cluster.roll()).lost).toBe(0);
    expect(all().filter((id) => before.includes(id))).toEqual([]);
    for (const group of [ETCD, POSTGRES.name]) {
      const events = (await cluster.world().events(group)).map(({ event }) => event);
      expect(events.filter((event) => event === 'instance.draining')).toHaveLength(3);
      expect(
        events.filter((event) => ['cluster.quorum-lost', 'instance.drain-forced'].includes(event)),
      ).toEqual([]);
    }
  });
});

import { afterAll, expect, it } from 'vitest';
import { restsBetweenSweeps } from '../support/at-rest.js';
import { fetchCertificate } from '../support/clients.js';
import { ADDRESSES, type ClusterInUse, clusterInUse, ID } from '../support/cluster-in-use.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { ZOOKEEPER } from '../support/software.js';

const [FIRST, ...OTHERS] = ADDRESSES;
const MODE = `printf srvr | timeout 3 bash -c 'exec 3<>/dev/tcp/127.0.0.1/2181; cat >&3; cat <&3' | sed -n 's/^Mode: //p'`;

describeOnNodes(
  'ZooKeeper servers that a recovery has left out',
  () => {
    let cluster: ClusterInUse;
    afterAll(() => cluster?.stop());

    it('rest while their ensemble is sound', async () => {
      cluster = await clusterInUse(ZOOKEEPER, 'a split ensemble', { sweepMs: 20_000 });
      await cluster.declare('formed', { properties: { Repair: { Grace: '5m', UnhealthyTimeout: '2m' } } });
      await fetchCertificate(cluster.world, cluster.client, ID);
      await cluster.setUp(cluster.idAt(FIRST));
      await cluster.underWrites('encrypted', () => restsBetweenSweeps(cluster.world, ID));
    });

    it('are unhealthy when they form the old ensemble again, and are replaced', async () => {
      const { world, idAt, on } = cluster;
      const [survivor, old] = [idAt(FIRST), OTHERS.map(idAt)];
      await world.api('Group.Freeze', { ID, Reason: 'no repair may end the split' });
      await Promise.all(old.map(world.cutOff));
      await world.recover(ID, survivor);
      // They find each other before the survivor.
      const routes = (verb: string) => OTHERS.map((it) => `ip route ${verb} blackhole ${it}`).join('; ');
      await on(survivor, routes('add'));
      await Promise.all(old.map(world.reconnect));
      const hasLeader = async () => (await Promise.all(old.map((id) => on(id, MODE)))).includes('leader');
      await world.until('a second leader', hasLeader, 120);
      await on(survivor, routes('del'));

      const { Instances } = await world.api('Flavor.Healthy', { ID });
      expect(Instances.filter(({ Health }) => Health === 'healthy').map((it) => it.ID)).toEqual([survivor]);
      for (const id of old)
        expect(Instances.find((it) => it.ID === id)).toMatchObject({
          Health: 'unhealthy',
          Reason: expect.stringContaining('is in ensemble'),
        });

      await world.api('Group.Thaw', { ID });
      await world.until('two successors', () => OTHERS.every((it) => !old.includes(idAt(it))), 200);
      await world.settle(ID, 200);
      expect(idAt(FIRST)).toBe(survivor);
      await cluster.expectNothingLost('encrypted');
    });
  },
  ZOOKEEPER.programs,
);

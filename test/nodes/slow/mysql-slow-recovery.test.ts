import { afterAll, expect, it } from 'vitest';
import { fetchCertificate } from '../support/clients.js';
import { type ClusterInUse, clusterInUse, ID } from '../support/cluster-in-use.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { GALERA } from '../support/software.js';

const addresses = [20, 21, 22, 23, 24].map((host) => `10.0.1.${host}`);

/** InnoDB's next crash recovery needs 75 s, and starts over if it is interrupted. */
const SLOW_RECOVERY = `mkdir -m 777 /srv/recovery; touch /srv/recovery/slow
  sed -i '1a [ ! -e /srv/recovery/slow ] || { sleep 75; rm -f /srv/recovery/slow; }' /usr/bin/galera_recovery`;
const SIZE = `timeout 8 mariadb -NBe "show status like 'wsrep_cluster_size'" | cut -f 2`;

describeOnNodes(
  'five Galera servers that crash together',
  () => {
    let cluster: ClusterInUse;
    afterAll(() => cluster?.stop());

    it('return with every write, although one crash recovery takes over a minute', async () => {
      cluster = await clusterInUse({ ...GALERA, addresses }, 'a slow crash recovery');
      const { world, idAt, on } = cluster;
      const Repair = { Grace: '24h', UnhealthyTimeout: '24h' };
      await cluster.declare('formed', { disks: true, properties: { Repair } });
      await fetchCertificate(world, cluster.client, ID);
      const ids = addresses.map(idAt);
      const [first = ''] = ids;
      await cluster.setUp(first);
      await on(first, SLOW_RECOVERY);

      await cluster.underWrites('encrypted', async () => {
        await Promise.all(ids.map((id) => on(id, 'systemctl kill -s STOP mariadb')));
        await Promise.all(ids.map((id) => on(id, 'systemctl kill -s KILL mariadb')));
        const sizes = () => Promise.all(ids.map((id) => on(id, SIZE)));
        await world.until('five members', async () => (await sizes()).every((it) => it === '5'), 200);
      });

      expect(addresses.map(idAt)).toEqual(ids);
    });
  },
  GALERA.programs,
);

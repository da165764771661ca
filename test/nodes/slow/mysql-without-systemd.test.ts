import { afterAll, beforeAll, expect, it } from 'vitest';
import { fetchCertificate } from '../support/clients.js';
import { ADDRESSES, type ClusterInUse, clusterInUse, ID } from '../support/cluster-in-use.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { galeraSteps, halfCopy, NO_REPAIR } from '../support/galera-crashes.js';
import { GALERA } from '../support/software.js';

const [FIRST, SECOND, THIRD] = ADDRESSES;
const CRASH = 'kill -KILL "$(cat /run/mysqld/mysqld.pid)"';

// The containers of the instance plugin `docker` have no systemd.
describeOnNodes(
  'a Galera cluster without systemd',
  () => {
    let cluster: ClusterInUse;
    const { at, replace, expectReturn } = galeraSteps(() => cluster);

    beforeAll(async () => {
      cluster = await clusterInUse(GALERA, 'crashes without systemd', { image: 'plain', sweepMs: 30_000 });
      await cluster.declare('formed', { disks: true, properties: NO_REPAIR });
      await fetchCertificate(cluster.world, cluster.client, ID);
      await cluster.setUp(cluster.idAt(FIRST));
      await cluster.underWrites('encrypted', async () => {});
    });
    afterAll(() => cluster?.stop());

    it('returns after one server has crashed, and the hosts of the others have failed', async () => {
      await Promise.all([at(FIRST, CRASH), replace(SECOND, THIRD)]);
      await expectReturn('a crash and two failed hosts');
    });

    it('copies again to a member whose host has failed during its copy', async () => {
      await at(THIRD, halfCopy('/var/lib/mysql/galera.data'));
      await replace(THIRD);
      await expectReturn('half a copy');
      expect(await at(THIRD, 'cat /var/log/holdfast.log')).toContain('deletes half a copy');
    });
  },
  GALERA.programs,
);

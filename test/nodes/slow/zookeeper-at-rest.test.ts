import { afterAll, it } from 'vitest';
import { restsBetweenSweeps } from '../support/at-rest.js';
import { fetchCertificate } from '../support/clients.js';
import { ADDRESSES, type ClusterInUse, clusterInUse, ID } from '../support/cluster-in-use.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { ZOOKEEPER } from '../support/software.js';

const [FIRST] = ADDRESSES;

describeOnNodes(
  'ZooKeeper servers',
  () => {
    let cluster: ClusterInUse;
    afterAll(() => cluster?.stop());

    it('rest while their ensemble is sound', async () => {
      cluster = await clusterInUse(ZOOKEEPER, 'an ensemble at rest', { sweepMs: 20_000 });
      await cluster.declare('formed', { properties: { Repair: { Grace: '5m', UnhealthyTimeout: '2m' } } });
      await fetchCertificate(cluster.world, cluster.client, ID);
      await cluster.setUp(cluster.idAt(FIRST));
      await cluster.underWrites('encrypted', () => restsBetweenSweeps(cluster.world, ID));
    });
  },
  ZOOKEEPER.programs,
);

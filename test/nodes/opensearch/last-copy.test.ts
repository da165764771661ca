import { expect, it } from 'vitest';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { opensearchCluster } from './opensearch-cluster.js';

describeOnNodes('examples/opensearch.yaml without volumes', () => {
  const cluster = opensearchCluster((properties) => {
    delete properties.Instance.Properties.Volumes;
    properties.Allocation.LogicalIDs.length = 3;
    // Nothing but the rule for shards may keep the member.
    properties.Repair = { UnhealthyTimeout: '30s', MaxUnhealthy: '100%' };
    properties.Updating = { DrainTimeout: '20s' };
  });
  const { world, ids, idAt } = cluster;

  it('keeps a hung member that has the last copy of a shard', async () => {
    const [first, second] = (await cluster.copies()).filter(({ shard }) => shard === '0');
    const [ended, hung] = [idAt(first?.node ?? ''), idAt(second?.node ?? '')];
    const { lost } = await cluster.underWrites('hung last copy', async () => {
      await cluster.throttle('1kb');
      await world().kill(ended);
      world().terminate(ended);
      await world().until('its successor', () => !ids().includes(ended) && ids().length === 3, 120);
      await world().settle('opensearch', 200);
      await world().cutOff(hung);
      const isDecided = async () => !ids().includes(hung) || (await cluster.causes()).includes('last-shard');
      await world().until('the decision', isDecided, 200);
      expect(ids()).toContain(hung);
      expect((await cluster.os('GET', '_cluster/health')).status).toBe('red');
      await cluster.throttle(null);
      await world().reconnect(hung);
    });
    expect(lost).toBe(0);
  });
}, ['micromamba']);

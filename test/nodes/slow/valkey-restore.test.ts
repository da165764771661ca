import { expect, it } from 'vitest';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { leaderCluster } from '../support/leader-cluster.js';
import { VALKEY } from '../support/leader-examples.js';
import { restoredData } from '../support/restored-data.js';

describeOnNodes('Valkey with a snapshot', () => {
  const cluster = leaderCluster(VALKEY);
  const steps = restoredData(cluster, 'valkey');

  it('refuses restored data, and starts no other member of the copy', async () => {
    const world = cluster.world();
    const { lost } = await cluster.underWrites('refused clone', async (leader) => {
      const ID = await steps.clone(await steps.snapshotOf(leader), ['10.0.1.85', '10.0.2.85', '10.0.3.85']);
      const hasFailed = async () => JSON.stringify(await world.view(ID)).includes('Init exited with 1');
      await world.until('the refusal is reported', hasFailed, 120);
      const [seed = '', ...others] = cluster.ids(ID);
      expect(world.console(seed)).toContain('refuses restored data');
      expect(await cluster.on(seed, 'test -s /data/valkey/sentinel.conf && { pgrep -c valkey || :; }')).toBe(
        '0',
      );
      expect(others).toEqual([]);
    });
    expect(lost).toBe(0);
  });
});

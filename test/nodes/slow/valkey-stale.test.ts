import { expect, it } from 'vitest';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { leaderCluster } from '../support/leader-cluster.js';
import { VALKEY } from '../support/leader-examples.js';
import { staleData } from '../support/stale-data.js';

const ID = 'valkey';
const LONG = { timeout: 1_800_000 };

describeOnNodes('Valkey with a stale member', () => {
  const cluster = leaderCluster(VALKEY);
  const steps = staleData(cluster, ID);

  it('starts it after five minutes, and its Sentinel helps to elect the current replica', LONG, async () => {
    const world = cluster.world();
    const { lost } = await cluster.underWrites('election with a stale member', async (leader) => {
      const { primary, stale, current } = steps.rolesUnder(leader);
      const letStaleIn = await steps.leaveBehind(stale);
      const letPrimaryIn = steps.keepOut(primary);
      const since = world.now();
      await cluster.lose([leader]);
      letStaleIn();
      await steps.expectHeld(stale, 'valkey');
      const leads = async () =>
        (await world.view(ID)).Instances.some((it) => it.ID === current.id && it.Leader);
      await world.until('the current replica leads', leads, 300);
      const released = (await world.events(ID)).find(({ reason }) =>
        reason.includes('starts with stale data'),
      );
      expect(released?.time).toBeGreaterThanOrEqual(since + 300_000);
      letPrimaryIn();
    });
    // The primary's last second.
    expect(lost).toBeLessThanOrEqual(4);
    for (const id of cluster.ids())
      expect(await cluster.on(id, 'valkey-cli config get replica-priority')).toContain('100');
  });

  it('recovers from it while it waits', LONG, async () => {
    const world = cluster.world();
    const { lost } = await cluster.underWrites('recovery from a stale member', async (leader) => {
      const { primary, stale, current } = steps.rolesUnder(leader);
      const [early = ''] = await cluster.lines('cat /srv/acknowledged');
      const letStaleIn = await steps.leaveBehind(stale);
      const letOthersIn = steps.keepOut(primary, current);
      await cluster.lose([leader, current.id]);
      letStaleIn();
      await steps.expectHeld(stale, 'valkey');
      const survivor = steps.successorOf(stale);
      await world.recover(ID, survivor);
      expect(await cluster.on(survivor, `valkey-cli sismember numbers ${early.split(' ')[0]}`)).toBe('1');
      letOthersIn();
      expect(await cluster.settled()).toBe(survivor);
    });
    expect(lost).toBeGreaterThanOrEqual(30);
  });
});

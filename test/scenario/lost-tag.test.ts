import { describe, expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { cattle } from '../support/scenario/scenario-specs.js';

const inSwarm = { flavor: { Cluster: 'demo' }, properties: { Repair: { Grace: '2m' } } };

describe('a manager that lost our tag', () => {
  scenario(
    'it may not be sent a command, and the sweeps and passes of all groups continue without it',
    async (world) => {
      await world.commit(cattle('managers', 3, { plugin: 'swarm/manager', ...inSwarm }));
      await world.commit(cattle('workers', 2, { plugin: 'swarm/worker', ...inSwarm }));
      await world.commit(cattle('web', 2));
      for (const group of ['managers', 'workers', 'web']) await world.settle(group);
      const [untagged = ''] = idsOf(world, 'managers');
      world.others.untag(untagged, ['holdfast.stack']);
      await world.advance(180);

      // Only a sweep can tell of what ends from now on.
      world.faults.add({ kind: 'events', how: 'never' });
      for (const group of ['web', 'workers']) {
        const [victim = ''] = idsOf(world, group);
        world.others.terminate(victim);
        await world.until(`"${group}" has lost one`, () => !idsOf(world, group).includes(victim));
        await world.settle(group, 240);
      }
      const failed = world.logs.filter(({ level }) => level === 'error');
      expect(failed).toEqual([]);
      expect(world.cloud.ec2.instance(untagged)?.state).toBe('running');
      expect((await world.view('managers')).Reasons.join()).toContain(untagged);

      expect(world.denials.length).toBeGreaterThan(0);
      for (const denial of (world.denials as string[]).splice(0)) expect(denial).toMatch(/SSM:SendCommand/i);
      world.others.tag(untagged, { 'holdfast.stack': world.plane.stack });
      await world.settle('managers');
    },
    { models: true, alone: true },
  );
});

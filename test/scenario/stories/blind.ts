import { describe, expect } from 'vitest';
import { scenario } from '../../support/scenario/scenario.js';
import { cattle } from '../../support/scenario/scenario-specs.js';

export const blind = () =>
  describe('the reported state of a group', () => {
    scenario.slow(
      'it is not converged while the fleet cannot be read from EC2, and says since when',
      async (world) => {
        await world.commit(cattle('web', 2));
        await world.settle('web');
        await world.advance(60);
        world.faults.add({ kind: 'throttle', service: 'EC2', forMs: 600_000 });
        const since = world.clock.now();
        world.others.terminate(world.members('web')[0]?.id ?? '');
        await world.advance(240);
        const view = await world.api('Group.DescribeGroup', { ID: 'web' });
        expect(view.Converged).toBe(false);
        expect(Date.parse(view.NotObservedSince ?? '')).toBeLessThanOrEqual(since);
        expect(view.Reasons[0]).toBe(`not observed since ${view.NotObservedSince}`);
        const { Groups } = await world.api('Group.List', {});
        expect(Groups).toMatchObject([{ Converged: false, NotObservedSince: view.NotObservedSince }]);
        await world.advance(600);
        await world.settle('web');
        expect((await world.api('Group.DescribeGroup', { ID: 'web' })).NotObservedSince).toBeUndefined();
      },
    );

    scenario.slow('it is not converged either when no sweep has ever seen the fleet', async (world) => {
      world.faults.add({
        kind: 'throttle',
        service: 'EC2',
        operation: 'DescribeInstanceStatus',
        times: 1000,
      });
      await world.commit(cattle('web', 0));
      await world.advance(300);
      const view = await world.api('Group.DescribeGroup', { ID: 'web' });
      expect(view.NotObservedSince).toBeDefined();
      expect(view.Converged).toBe(false);
    });

    scenario(
      'it is observed again for a reader that sets Fresh, and is not converged until then',
      async (world) => {
        await world.commit(cattle('web', 2));
        await world.settle('web');
        const ask = (Fresh?: true) =>
          world.api('Group.DescribeGroup', { ID: 'web', ...(Fresh ? { Fresh } : {}) }, { alias: 'read' });
        expect((await ask()).Converged).toBe(true);
        expect((await ask(true)).Converged).toBe(false);
        await world.advance(10);
        expect((await ask()).Converged).toBe(true);
      },
    );
  });

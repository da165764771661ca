import { describe, expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const destroy = async (world: World) => {
  await world.api('Group.Destroy', { ID: 'web' });
  await world.until('it is destroyed', async () => (await world.record('web')).watch === 'destroyed');
};

describe('a group that is destroyed and created again', () => {
  scenario(
    "does not wait for its predecessor's back-off",
    async (world) => {
      world.faults.add({ kind: 'launch-dies', code: 'Client.VolumeLimitExceeded', times: 7 });
      await world.commit(cattle('web', 1));
      await world.until(
        'seven launches have failed',
        async () => (await world.record('web')).backoff.failures === 7,
        3_600,
      );
      await destroy(world);
      await world.commit(cattle('web', 1));
      await world.advance(5);
      expect(world.members('web')).toHaveLength(1);
      await world.settle('web');
    },
    { alone: true },
  );

  scenario.slow(
    "returns to its predecessor's revision only when a rollback names it",
    async (world) => {
      await world.commit(cattle('web', 1));
      await world.settle('web');
      await destroy(world);
      await world.commit(cattle('web', 1, { run: { ImageId: 'ami-0def' } }));
      await world.settle('web');
      await expect(world.api('Group.Rollback', { ID: 'web' })).rejects.toThrow(/has converged$/);
      const { Plan } = await world.api('Group.Rollback', { ID: 'web', Revision: 1 });
      expect(Plan).toContain('Revision 1 comes from an earlier group "web", which was destroyed');
      await world.settle('web');
    },
    { alone: true },
  );

  scenario.slow(
    "does not report its predecessor's automatic rollback",
    async (world) => {
      const properties = { Updating: { OnFailure: 'rollback' } };
      await world.commit(cattle('web', 1, { properties }));
      await world.settle('web');
      world.faults.add({ kind: 'launch-dies', code: 'Client.InternalError', times: 1 });
      await world.commit(cattle('web', 1, { properties, run: { ImageId: 'ami-0def' } }));
      const rolledBack = async () => (await world.record('web')).status.rolledBack;
      await world.until('it has rolled back', async () => (await rolledBack()) !== undefined);
      await destroy(world);
      await world.commit(cattle('web', 1, { properties }));
      await world.settle('web');
      expect(await rolledBack()).toBeUndefined();
    },
    { alone: true },
  );
});

import { expect } from 'vitest';
import { scenario } from '../../support/scenario/scenario.js';
import { cattle } from '../../support/scenario/scenario-specs.js';

scenario.slow(
  'a rollback restores the earlier image after twelve changes of size',
  async (world) => {
    for (const ImageId of ['ami-0abc', 'ami-0def']) {
      await world.commit(cattle('web', 1, { run: { ImageId } }));
      await world.settle('web');
    }
    for (const Size of [2, 1, 2, 1, 2, 1, 2, 1, 2, 1, 2, 3]) {
      await world.api('Group.SetSize', { ID: 'web', Size });
      await world.settle('web');
    }
    expect((await world.api('Group.Rollback', { ID: 'web' })).Plan).toContain('rollback to revision 1\n');
    await world.settle('web');
    expect(world.members('web').map(({ imageId }) => imageId)).toEqual(Array(3).fill('ami-0abc'));
  },
  { alone: true },
);

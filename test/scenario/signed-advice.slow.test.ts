import { describe, expect } from 'vitest';
import { ENVIRONMENT_VARIABLES } from '../../lib/core/deployment.js';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { ada, eve, signedNow } from '../support/signed-plane.js';
import type { World } from '../support/world.js';

const trust = (world: World, ...owners: (typeof ada)[]) =>
  world.plane.redeploy(
    {
      [ENVIRONMENT_VARIABLES.signers]: JSON.stringify({ threshold: 1, keys: owners.map(({ line }) => line) }),
    },
    ['group-api', 'config-uploaded'],
  );

const commit = (world: World, signer: typeof ada, ImageId: string) => {
  const spec = cattle('web', 2, { run: { ImageId }, properties: { Updating: { HealthTimeout: '3m' } } });
  return world.api('Group.CommitGroups', signedNow(world, [spec], [signer], world.plane.stack));
};

const views = async (world: World) => [
  (await holdfast(world, 'status')).out.replace(/\s+/g, ' '),
  (await holdfast(world, 'group describe web')).out.replace(/\s+/g, ' '),
];

describe('the steps on a control plane with signers', () => {
  scenario(
    'offer a rollback only while its target has valid signatures, and never the unsigned group edit',
    async (world) => {
      trust(world, ada, eve);
      await commit(world, eve, 'ami-0abc');
      await world.settle('web');
      const fault = world.faults.add({ kind: 'checks-never-pass', status: 'impaired', times: 1 });
      await commit(world, ada, 'ami-0def');
      await world.advance(10 * 60);
      world.faults.remove(fault);
      for (const text of await views(world)) expect(text).toContain('holdfast group rollback web');

      trust(world, ada);
      expect((await holdfast(world, 'group rollback web --pretend')).err).toContain(
        'no signature that counts',
      );
      for (const text of await views(world)) {
        expect(text).not.toMatch(/holdfast group (?:rollback|edit)/);
        expect(text).toContain('revision 1 has too few valid signatures');
        expect(text).toContain('edit the document, sign it and commit it');
      }

      await commit(world, ada, 'ami-0abc');
      await world.settle('web');
    },
    { alone: true },
  );
});

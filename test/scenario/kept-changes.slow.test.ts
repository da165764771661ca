import { describe, expect } from 'vitest';
import { ENVIRONMENT_VARIABLES } from '../../lib/core/deployment.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { ada, eve, signedNow } from '../support/signed-plane.js';
import type { World } from '../support/world.js';

const ID = 'web';

const trust = (world: World, ...owners: (typeof ada)[]) =>
  world.plane.redeploy(
    {
      [ENVIRONMENT_VARIABLES.signers]: JSON.stringify({ threshold: 1, keys: owners.map(({ line }) => line) }),
    },
    ['group-api', 'config-uploaded', 'sweep'],
  );

describe.each(['rollback', 'pause'])('a rollback with OnFailure: %s', (OnFailure) => {
  const web = (ImageId: string, more = {}) =>
    cattle(ID, 2, {
      run: { ImageId },
      properties: { Updating: { HealthTimeout: '3m', OnFailure }, ...more },
    });
  const LATER = { Protect: true, Tags: { backup: 'yes' } };

  /** Ada's release fails. Eve changes the group meanwhile. */
  const rolledBack = async (world: World, ...trusted: (typeof ada)[]) => {
    const commit = async (signer: typeof ada, ...spec: Parameters<typeof web>) => {
      await world.api('Group.CommitGroups', signedNow(world, [web(...spec)], [signer], world.plane.stack));
      await world.advance(5);
    };
    trust(world, ada, eve);
    await commit(ada, 'ami-0abc');
    await world.settle(ID);
    world.faults.add({ kind: 'checks-never-pass', status: 'impaired', times: 1 });
    await commit(ada, 'ami-0def');
    await commit(eve, 'ami-0def', LATER);
    trust(world, ...trusted);
    await world.advance(7 * 60);
    if (OnFailure === 'pause') await world.api('Group.Rollback', { ID });
    await world.settle(ID);
    const { Events } = await world.api('Group.Events', { ID });
    return {
      ...(await world.api('Group.Inspect', { ID })),
      events: Events.map(({ Reason }) => Reason).join(),
    };
  };

  scenario(
    'keeps later changes, and cannot be restored once their signer is revoked',
    async (world) => {
      const { Spec, Revision, events } = await rolledBack(world, ada, eve);
      expect(Spec).toEqual(web('ami-0abc', LATER));
      expect(events).toContain('Keeps Protect, Tags.backup');
      expect(world.members(ID).map(({ imageId, tags }) => [imageId, tags.backup])).toEqual(
        Array(2).fill(['ami-0abc', 'yes']),
      );
      trust(world, ada);
      await expect(world.api('Group.Rollback', { ID, Revision })).rejects.toThrow(
        'tags or target groups with too few',
      );
    },
    { alone: true },
  );

  scenario(
    'drops the tags that a revoked key has signed',
    async (world) => {
      const { Spec, events } = await rolledBack(world, ada);
      expect(Spec).toEqual(web('ami-0abc', { Protect: true }));
      expect(events).toContain('Does not keep Tags.backup');
    },
    { alone: true },
  );
});

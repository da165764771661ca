import { describe, expect } from 'vitest';
import { scenario } from '../../support/scenario/scenario.js';
import { cattle } from '../../support/scenario/scenario-specs.js';

const large = { run: { InstanceType: 't3.large' } };

export const sentences = () =>
  describe('the messages about a group', () => {
    scenario(
      'it names the changes of a commit that neither scale nor roll, with old and new value',
      async (world) => {
        await world.commit(cattle('web', 0));
        const graced = { properties: { Repair: { Grace: '5m' } } };
        expect((await world.commit(cattle('web', 0, graced))).Plan).toBe(
          'Changes without a roll: Repair.Grace (5m, not set before)',
        );
        const shorter = { properties: { Repair: { Grace: '2m' } } };
        expect((await world.commit(cattle('web', 0, shorter))).Plan).toBe(
          'Changes without a roll: Repair.Grace (5m to 2m)',
        );
        expect((await world.commit(cattle('web', 0, { ...shorter, ...large }))).Plan).toBe(
          'Changes new instances only: Instance.Properties.RunInstancesInput.InstanceType (t3.small to t3.large)\nNo fallback, because no earlier revision has converged: every new instance gets this config',
        );
      },
    );

    scenario(
      'it announces no termination and no successful rollout when a rollback finds the instances unchanged',
      async (world) => {
        await world.commit(cattle('web', 4));
        await world.settle('web');
        await world.commit(cattle('web', 5, large));
        const { Plan } = await world.api('Group.Rollback', { ID: 'web' });
        expect(Plan).toMatch(/^Reducing the group size to 4, which terminates no instance\n/);
        await world.settle('web');
        const { Rollout } = await world.api('Group.DescribeGroup', { ID: 'web' });
        expect(Rollout?.Status).not.toBe('succeeded');
        expect(world.members('web').every(({ instanceType }) => instanceType === 't3.small')).toBe(true);
      },
    );

    scenario(
      'it gives growth as the reason for a launch, and names a termination only for the slot that it emptied',
      async (world) => {
        await world.commit(cattle('web', 2));
        await world.settle('web');
        world.others.terminate(world.members('web')[0]?.id ?? '');
        await world.settle('web');
        await world.commit(cattle('web', 3));
        await world.settle('web');
        const reasons = (await world.events('web'))
          .filter(({ event }) => event === 'launch.ordered')
          .map(({ reason }) => reason.replace(/i-[0-9a-f]+/, 'i-x'));
        expect(reasons.map((reason) => reason.split(': ').slice(1).join(': '))).toEqual([
          '0 of 2 present',
          '1 of 2 present; last terminated: i-x (Client.UserInitiatedShutdown)',
          '2 of 3 present; 2 were declared before',
        ]);
      },
    );
  });

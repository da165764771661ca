import { describe, expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { abandoning } from '../support/scenario/scenario-losses.js';
import { pets } from '../support/scenario/scenario-specs.js';

const pet = (logicalId: string, Subnets: string[], name: string, Ebs = {}) =>
  pets('ci', [logicalId], {
    instance: {
      RunInstancesInput: { ImageId: 'ami-0abc', InstanceType: 't3.small' },
      Subnets,
      Volumes: { [name]: { Mount: '/srv', Ebs: { VolumeSize: 20, ...Ebs } } },
    },
    properties: { Protect: true },
  });

describe('a protected pet is restored from a snapshot by one commit', () => {
  for (const [title, logicalId, subnets, zone] of [
    ['in its zone', '10.0.1.20', ['subnet-1'], 'eu-west-1a'],
    ['in another zone, and keeps its name', 'main', ['subnet-2'], 'eu-west-1b'],
  ] as const)
    scenario(title, async (world) => {
      await world.commit(pet(logicalId, ['subnet-1'], 'home'));
      await world.settle('ci');
      const [old] = world.cloud.ec2.volumes();
      const SnapshotId = world.cloud.ec2.others.snapshotVolume(old?.id ?? '');

      await world.commit(await abandoning(world, pet(logicalId, [...subnets], 'restored', { SnapshotId })));
      await world.settle('ci');

      const { Volumes } = await world.api('Volume.List', { ID: 'ci' });
      const restored = world.cloud.ec2.volumes().filter(({ id }) => id !== old?.id);
      expect(restored).toMatchObject([{ snapshot: SnapshotId, zone }]);
      expect(Volumes).toContainEqual(
        expect.objectContaining({ ID: restored[0]?.id, Instance: idsOf(world, 'ci')[0] }),
      );
    });
});

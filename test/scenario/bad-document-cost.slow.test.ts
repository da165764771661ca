import { describe, expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';

const inNinePools = (ImageId: string) => ({
  ID: 'web',
  Properties: {
    Allocation: { Size: 6 },
    Instance: {
      Plugin: 'aws/ec2-instance',
      Properties: {
        RunInstancesInput: { ImageId },
        InstanceTypes: ['t3.small', 't3.medium', 't3.large'],
        Subnets: ['subnet-1', 'subnet-2', 'subnet-3'],
      },
    },
    Flavor: { Plugin: 'vanilla', Properties: {} },
  },
});

/** `released` is the number of instances that 0.3.0 launches in the same scenario. */
const CASES = [
  { how: 'is terminated by EC2', image: 'ami-0abc', dies: true, released: 105 },
  { how: 'never becomes healthy', image: 'ami-0bad', dies: false, released: 65 },
];

describe.each(CASES)('a document whose every instance $how', ({ image, dies, released }) => {
  scenario(
    'it launches at most twice as many instances in a day as 0.3.0, and keeps trying',
    async (world) => {
      if (dies) world.faults.add({ kind: 'launch-dies', code: 'Client.InternalError', afterMs: 1_000 });
      await world.commit(inNinePools(image));
      await world.advance(23 * 3_600);
      const beforeLastHour = world.books.all().length;
      await world.advance(3_600);
      expect(world.books.all().length).toBeLessThanOrEqual(2 * released);
      expect(world.books.all().length).toBeGreaterThan(beforeLastHour);
    },
    { alone: true },
  );
});

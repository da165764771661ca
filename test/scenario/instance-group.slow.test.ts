import type { Stack } from 'aws-cdk-lib';
import { Tags } from 'aws-cdk-lib';
import { InstanceType } from 'aws-cdk-lib/aws-ec2';
import { describe, expect } from 'vitest';
import { addAccountResource } from '../../lib/local/account/account.js';
import { groupsOfTemplate } from '../../lib/local/account/template-groups.js';
import { AWS_TIMINGS } from '../support/aws-timings.js';
import { templateOf } from '../support/cdk-assembly.js';
import { scenario } from '../support/scenario/scenario.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import { shopApp } from '../support/shop-app.js';
import type { World, WorldOptions } from '../support/world.js';

/** The installation is added to the status checks, although they overlap on AWS. Target groups drain for 300 s by default. */
const AT_AWS_TIMINGS: WorldOptions = {
  alone: true,
  cloud: { timing: { checksMs: AWS_TIMINGS.checksMs + AWS_TIMINGS.installMs } },
  // This world's control plane was not synthesized with the app, so it may not pass the app's roles.
  allows: ({ operation }) => operation === 'RunInstances',
};

const deployedFrom = (stack: Stack) =>
  groupsOfTemplate(templateOf(stack), { region: 'eu-west-1', account: '123456789012' });

const specOf = (stack: Stack, ID: string) => ({
  ID,
  Properties: Object(deployedFrom(stack).groups.find(({ id }) => id === ID)?.properties),
});

/** Creates one group of a stack through the handler of its resource. */
async function create(world: World, stack: Stack, id: string) {
  const spec = specOf(stack, id);
  for (const { Kind, ID, Fields } of deployedFrom(stack).facts)
    await addAccountResource(world.cloud, Kind, ID, Fields);
  const { Wait, TimeoutSeconds, OnDelete } = Object(
    Object.values(templateOf(stack).Resources).find((it) => it.Properties?.GroupId === id)?.Properties,
  );
  const send = stackResource(world, `Shop/${id}`, spec, { Wait, TimeoutSeconds, OnDelete });
  const { Status, Reason } = await send('Create');
  expect(Status, Reason).toBe('SUCCESS');
  expect((await world.view(id)).Converged).toBe(true);
  return send;
}

describe("an InstanceGroup at AWS's timings", () => {
  scenario(
    'rolls 30 cattle behind a load balancer within the wait, and launches first',
    async (world) => {
      const fleet = { size: 30, properties: {} };
      const send = await create(world, shopApp(fleet).stack, 'web');
      const spec = specOf(shopApp({ ...fleet, instanceType: new InstanceType('t3.medium') }).stack, 'web');
      const start = world.now();
      let fewest = Number.POSITIVE_INFINITY;
      world.cloud.events.onEvent(() => {
        fewest = Math.min(fewest, world.members('web').filter(({ state }) => state === 'running').length);
      });
      expect(await send('Update', { spec })).toMatchObject({ Status: 'SUCCESS' });
      expect(world.members('web').map((it) => it.instanceType)).toEqual(Array(30).fill('t3.medium'));
      expect(fewest).toBe(30);
      expect((world.now() - start) / 1000).toBeGreaterThan(2 * AWS_TIMINGS.drainSeconds);
    },
    AT_AWS_TIMINGS,
  );

  scenario(
    'keeps its pets through a newer image and a new tag, and their volumes through its deletion',
    async (world) => {
      const send = await create(world, shopApp().stack, 'store');
      const ids = world.members('store').map(({ id }) => id);
      expect(await addAccountResource(world.cloud, 'images', 'ami-0new', { architecture: 'x86_64' })).toEqual(
        [],
      );
      const { stack } = shopApp();
      Tags.of(stack).add('team', 'shop');
      expect(await send('Update', { spec: specOf(stack, 'store') })).toMatchObject({ Status: 'SUCCESS' });
      await world.advance(600);
      expect(world.members('store').map(({ id, tags }) => [id, tags.team])).toEqual(
        ids.map((id) => [id, 'shop']),
      );
      expect(await send('Delete')).toMatchObject({ Status: 'SUCCESS' });
      expect(world.members('store')).toEqual([]);
      expect(
        world.cloud.ec2.volumes().filter(({ tags }) => tags['holdfast.volume'] === 'data'),
      ).toMatchObject(Array(3).fill({ encrypted: true }));
    },
    AT_AWS_TIMINGS,
  );
});

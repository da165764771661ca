import { expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { ALIAS, age, publishImage } from '../support/scenario/scenario-images.js';
import { AS_ON_AWS, BAD, deploy, OLD, release, running } from '../support/scenario/scenario-rollbacks.js';
import { became, ID } from '../support/scenario/scenario-rollouts.js';

scenario(
  'the previous file passes an alarm after a restart that found new images, and many scales',
  async (world) => {
    const file = (image: string) => release(image, { Updating: { Alarms: ['errors'] } });
    world.cloud.cloudwatch.setAlarm('errors', 'OK');
    publishImage(world);
    await deploy(world, file(OLD), file(ALIAS));
    publishImage(world);
    await world.api('Group.Restart', { ID, Confirm: true });
    await world.settle(ID, 3_600);
    for (let n = 1; n <= 10; n += 1) await world.api('Group.SetSize', { ID, Size: 2 + (n % 2) });
    world.cloud.cloudwatch.setAlarm('errors', 'ALARM');
    await deploy(world, file(OLD));
    expect(running(world, OLD)).toHaveLength(2);
  },
  AS_ON_AWS,
);

scenario(
  'a Refresh runs after the revert of a failed rollout has replaced no member',
  async (world) => {
    const Updating = { OnFailure: 'continue', Deadline: '10m' };
    const good = release(ALIAS, { Updating, Refresh: '7d' });
    publishImage(world);
    await deploy(world, good);
    await world.commit(release(BAD, { Updating }));
    await became(world, 'failed', 2, 3_600);
    for (const id of running(world, BAD)) world.others.terminate(id);
    await world.advance(400);
    await world.commit(good);
    await world.advance(60);
    const next = publishImage(world);
    await age(world, ID, 8);
    await world.api('Group.DescribeGroup', { ID, Fresh: true });
    await world.advance(900);
    expect(running(world, next)).toHaveLength(2);
  },
  AS_ON_AWS,
);

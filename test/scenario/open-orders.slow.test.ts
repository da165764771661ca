import { EC2ServiceException } from '@aws-sdk/client-ec2';
import { describe, expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { cattle, pets, spreadCattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

/** EC2 answers an operation with a server error, until the returned function is called. */
const failing = (world: World, name: string, code: string, subnet?: string) =>
  world.before(({ operation, input }) => {
    const { DryRun, SubnetId } = Object(input);
    if (operation !== name || DryRun || (subnet !== undefined && SubnetId !== subnet)) return;
    const $metadata = { httpStatusCode: 500 };
    throw new EC2ServiceException({ name: code, message: 'Try again later.', $fault: 'server', $metadata });
  });

const loseOneInFirstSubnet = async (world: World, code: string) => {
  await world.commit(spreadCattle('web', 3));
  await world.settle('web');
  const end = failing(world, 'RunInstances', code, 'subnet-1');
  world.others.terminate(world.members('web').find(({ subnet }) => subnet === 'subnet-1')?.id ?? '');
  await world.advance(120);
  return end;
};

const CODE = 'SomeNewServerError';

const expectShownUntilItEnds = async (world: World, end: () => void) => {
  expect((await world.view('web')).Reasons.join()).toContain(`${CODE}: Try again later.`);
  expect(JSON.stringify(world.logs)).toContain(CODE);
  end();
  await world.advance(300);
  await world.settle('web');
  expect(JSON.stringify(await world.view('web'))).not.toContain(CODE);
};

describe('an EC2 server error', () => {
  for (const code of ['InsufficientVolumeCapacity', 'InsufficientAddressCapacity'])
    scenario(`moves the launch to another zone if it is ${code}`, async (world) => {
      await loseOneInFirstSubnet(world, code);
      await world.settle('web');
      expect(world.members('web').map(({ subnet }) => subnet)).not.toContain('subnet-1');
      expect(JSON.stringify(await world.events('web'))).toContain(code);
    });

  scenario('keeps the launch order open if it is not listed, and the state shows its code', async (world) => {
    const end = await loseOneInFirstSubnet(world, CODE);
    const orders = async () => (await world.record('web')).orders.map(({ id }) => id);
    const first = await orders();
    expect((await world.view('web')).State).toMatchObject({ Cause: expect.stringContaining(CODE) });
    await world.advance(1_500);
    expect((await world.view('web')).State).toMatchObject({
      Name: 'diverged',
      Cause: expect.stringContaining(CODE),
    });
    expect([first.length, await orders(), world.members('web').length]).toEqual([1, first, 2]);
    await expectShownUntilItEnds(world, end);
  });

  scenario('is shown while it keeps a termination open', async (world) => {
    await world.commit(cattle('web', 2));
    await world.settle('web');
    const end = failing(world, 'TerminateInstances', CODE);
    await world.commit(cattle('web', 1));
    await world.advance(120);
    await expectShownUntilItEnds(world, end);
  });

  scenario('is shown while it keeps the start of a warm instance open', async (world) => {
    const web = (size: number) => cattle('web', size, { properties: { Warm: { Size: 1, Ready: '1m' } } });
    await world.commit(web(1));
    await world.until('one is warm', () => world.members('web').some(({ state }) => state === 'stopped'));
    await world.advance(120);
    const end = failing(world, 'StartInstances', CODE);
    await world.commit(web(2));
    await world.advance(120);
    await expectShownUntilItEnds(world, end);
  });

  for (const code of [CODE, 'InsufficientVolumeCapacity'])
    scenario(`is shown while it keeps a volume from being created: ${code}`, async (world) => {
      const end = failing(world, 'CreateVolume', code);
      const Volumes = { data: { Mount: '/data', Ebs: { VolumeSize: 10 } } };
      await world.commit(pets('web', ['10.0.1.10'], { instance: { Volumes } }));
      await world.advance(120);
      expect((await world.view('web')).Reasons.join()).toContain(code);
      end();
      await world.settle('web');
    });
});

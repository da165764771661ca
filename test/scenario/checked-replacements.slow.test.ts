import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import type { Json } from '../../lib/core/base/json.js';
import { refusal } from '../../lib/local/ec2/errors.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { cattle, spreadCattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ALONE = { alone: true };
const MINUTE = 60;
const NEW = 'ami-0def';
/** It opens five minutes after the world's start. */
const LATER = { MaintenanceWindows: [{ Cron: '5 0 * * *', Duration: '2h' }] };

const start = async (world: World, document: SpecDocument) => {
  await world.commit(document);
  await world.settle('web');
  return idsOf(world, 'web');
};

/** A policy denies the launches whose request has this text, until the result is called. */
const deny = (world: World, text = '') =>
  world.before(({ operation, input }) => {
    if (operation === 'RunInstances' && JSON.stringify(input).includes(text))
      throw refusal('UnauthorizedOperation', 'A service control policy denies it.', 403);
  });

const rollout = async (world: World) => (await world.record('web')).rollout;

const web = (size: number, ImageId: string, Updating: Json) =>
  cattle('web', size, { run: { ImageId }, properties: { Updating } });

const petsWith = (instance: Readonly<Record<string, Json>>, Updating: Json = {}): SpecDocument => ({
  ID: 'web',
  Properties: {
    Allocation: { LogicalIDs: ['a', 'b'] },
    Instance: {
      Plugin: 'aws/ec2-instance',
      Properties: { RunInstancesInput: { ImageId: 'ami-0abc', InstanceType: 't3.small' }, ...instance },
    },
    Flavor: { Plugin: 'vanilla', Properties: {} },
    Updating,
  },
});

describe('a rollout whose launches are denied after its commit', () => {
  scenario(
    'keeps its members when the window opens, fails once that is confirmed, and can be resumed at once',
    async (world) => {
      const document = (ImageId: string) => {
        const instance = { InstanceTypes: ['t3.small', 'c5.large'] };
        const properties = spreadCattle('web', 1, { instance, properties: { Updating: LATER } });
        Object(properties).Properties.Instance.Properties.RunInstancesInput = { ImageId };
        return properties;
      };
      const before = await start(world, document('ami-0abc'));
      await world.commit(document(NEW));
      const allow = deny(world);
      await world.advance(4 * MINUTE);
      expect(await rollout(world)).toMatchObject({ status: 'running', failures: 0 });
      await world.until('it pauses', async () => (await rollout(world))?.status === 'paused', 5 * MINUTE);
      expect((await rollout(world))?.failure?.why).toMatch(/^EC2 would refuse the launch: Unauthorized/);
      expect(idsOf(world, 'web')).toEqual(before);
      allow();
      await world.api('Group.Resume', { ID: 'web' });
      await world.settle('web');
      expect(await rollout(world)).toMatchObject({ status: 'succeeded', failures: 0 });
    },
    ALONE,
  );

  scenario(
    'keeps its members after the bake of its canary, and proceeds by itself with OnFailure: continue',
    async (world) => {
      const updating = { Canary: { Size: 1, Bake: '6m' }, OnFailure: 'continue' };
      await start(world, web(2, 'ami-0abc', updating));
      await world.commit(web(2, NEW, updating));
      await world.until('it bakes', async () => (await rollout(world))?.phase === 'canary-bake');
      const before = idsOf(world, 'web');
      const allow = deny(world);
      await world.advance(14 * MINUTE);
      expect([idsOf(world, 'web'), (await rollout(world))?.failures]).toEqual([before, 1]);
      allow();
      await world.settle('web', 4 * MINUTE);
    },
    ALONE,
  );

  scenario(
    'does not hold back a named destroy or a scale-in',
    async (world) => {
      const [Instance = ''] = await start(world, web(3, 'ami-0abc', {}));
      deny(world);
      await world.api('Group.SetSize', { ID: 'web', Size: 2, Confirm: true });
      await world.until('it scales in', () => idsOf(world, 'web').length === 2, MINUTE);
      const [left = Instance] = idsOf(world, 'web');
      await world.api('Group.DestroyInstances', { ID: 'web', Instances: [left] });
      await world.until('it is terminated', () => idsOf(world, 'web').length === 1, MINUTE);
    },
    ALONE,
  );
});

describe('an automatic rollback', () => {
  const bake = async (world: World) => {
    const updating = { Bake: '1h', OnFailure: 'rollback', Alarms: ['errors'] };
    world.cloud.cloudwatch.setAlarm('errors', 'OK');
    await start(world, web(1, 'ami-0abc', updating));
    await world.commit(web(1, NEW, updating));
    await world.until('it bakes', async () => (await rollout(world))?.phase === 'bake');
    world.cloud.cloudwatch.setAlarm('errors', 'ALARM');
    return idsOf(world, 'web');
  };

  scenario(
    'keeps the members if the image of its target is gone',
    async (world) => {
      const before = await bake(world);
      world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
      await world.until('it fails', async () => (await rollout(world))?.status === 'failed', 6 * MINUTE);
      expect(idsOf(world, 'web')).toEqual(before);
    },
    ALONE,
  );

  scenario(
    'does not wait for an inconclusive check',
    async (world) => {
      await bake(world);
      world.faults.add({ kind: 'throttle', service: 'EC2', operation: 'DescribeImages' });
      await world.until(
        'it is back',
        async () => (await rollout(world))?.status === 'rolled-back',
        5 * MINUTE,
      );
    },
    ALONE,
  );
});

describe('a healthy pet', () => {
  scenario(
    'stays in an evacuated zone while launches into the others are denied',
    async (world) => {
      const before = await start(world, petsWith({ Subnets: ['subnet-1', 'subnet-2'] }));
      const allow = deny(world, 'subnet-2');
      await world.api('Group.Evacuate', { Zone: 'eu-west-1a', For: '4h', Reason: 'an outage' });
      await world.advance(5 * MINUTE);
      expect(idsOf(world, 'web')).toEqual(before);
      allow();
      await world.until(
        'it has moved',
        () => world.members('web').filter(({ subnet }) => subnet === 'subnet-2').length === 2,
      );
    },
    ALONE,
  );

  scenario(
    'keeps its network interface while a launch on its new one is denied',
    async (world) => {
      const interfaces = [1, 2, 3].map((n) => ({
        id: `eni-0a${n}`,
        subnet: 'subnet-1',
        address: `10.0.1.5${n}`,
      }));
      world.cloud.ec2.changeWorld((it) => ({ ...it, interfaces }));
      const on = (b: string) => petsWith({ NetworkInterfaceIds: { a: 'eni-0a1', b } }, LATER);
      const before = await start(world, on('eni-0a2'));
      await world.commit(on('eni-0a3'));
      const allow = deny(world, 'eni-0a3');
      await world.advance(12 * MINUTE);
      expect(idsOf(world, 'web')).toEqual(before);
      expect((await world.record('web')).status.problems).toMatchObject([{ name: 'cannot replace' }]);
      allow();
      await world.until('it is replaced', () => idsOf(world, 'web').some((id) => !before.includes(id)));
    },
    ALONE,
  );
});

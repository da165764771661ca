import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { ALIAS, publish } from '../support/scenario/scenario-images.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ALONE = { alone: true };
const KEY = 'groups/web.json';

const web = (ImageId: string, properties = {}) => cattle('web', 1, { run: { ImageId }, properties });
/** One subnet is given as `SubnetId`, which a rollback has to replace. */
const placed = (ImageId: string, Subnets: string[], instance = {}) =>
  Subnets.length === 1
    ? { run: { ImageId }, instance }
    : { instance: { ...instance, Subnets, RunInstancesInput: { ImageId, InstanceType: 't3.small' } } };
const images = (world: World) => world.members('web').map(({ imageId }) => imageId);
const merge = (world: World, spec: SpecDocument, flags = '--strict') =>
  holdfast(world, `group commit - --changed --wait --timeout 30m ${flags}`, { stdin: JSON.stringify(spec) });
const upload = async (world: World, spec: SpecDocument, key = KEY) => {
  await world.upload(key, JSON.stringify(spec));
  await world.advance(300);
  return world.result(key);
};
const rollBack = async (world: World) => {
  await world.api('Group.Rollback', { ID: 'web' });
  await world.settle('web', 1800);
};

describe('a revert while the alarm of its release fires', () => {
  for (const [route, send] of Object.entries({ merge, upload }))
    scenario(
      `restores the earlier image by ${route}`,
      async (world) => {
        const watched = (image: string) => web(image, { Updating: { Alarms: ['errors'] } });
        const good = watched(ALIAS);
        world.cloud.cloudwatch.setAlarm('errors', 'OK');
        publish(world, 'ami-0111');
        await send(world, good);
        await send(world, watched('ami-0def'));
        expect(images(world)).toEqual(['ami-0def']);
        publish(world, 'ami-0222');
        world.cloud.cloudwatch.setAlarm('errors', 'ALARM');
        expect(JSON.stringify(await send(world, watched('ami-0abc')))).toContain(
          'holdfast group rollback web',
        );
        expect(await send(world, good)).toMatchObject(
          route === 'merge' ? { exitCode: 0 } : { outcome: 'committed' },
        );
        await world.settle('web');
        expect(images(world)).toEqual(['ami-0111']);
        expect((await holdfast(world, 'group inspect web --revision 2')).out).toContain('ami-0def');
      },
      ALONE,
    );
});

describe('a strict job that runs again', () => {
  for (const OnFailure of ['pause', 'rollback'])
    scenario(
      `fails like its first run with OnFailure: ${OnFailure}, and other jobs pass`,
      async (world) => {
        const job = (image: string, flags: string) =>
          merge(world, web(image, { Updating: { OnFailure, HealthTimeout: '2m' } }), flags);
        await job('ami-0abc', '--strict -m one');
        const codes = [];
        for (const flags of ['--strict -m two', '--strict -m two', '-m two'])
          codes.push((await job('ami-0bad', flags)).exitCode);
        expect(codes).toEqual([3, 3, 0]);
        expect(await job('ami-0bad', '--strict -m other')).toMatchObject({
          exitCode: 0,
          out: expect.stringMatching(/web: warning: .*(is paused|was rolled back)/),
        });
        for (let n = 0; n < 2; n += 1) expect((await job('ami-0abc', '--strict -m revert')).exitCode).toBe(0);
        await world.settle('web');
      },
      ALONE,
    );

  scenario(
    'fails after an operator has rolled its release back',
    async (world) => {
      await merge(world, web('ami-0abc'));
      const job = () => merge(world, web('ami-0def'), '--strict -m two');
      expect([(await job()).exitCode, (await job()).exitCode]).toEqual([0, 0]);
      await rollBack(world);
      expect(await job()).toMatchObject({ exitCode: 3, err: expect.stringContaining('was rolled back') });
    },
    ALONE,
  );
});

describe('an upload', () => {
  scenario(
    'keeps a rollback, and a notice lasts until the revert',
    async (world) => {
      for (const image of ['ami-0abc', 'ami-0def']) await upload(world, web(image));
      await rollBack(world);
      expect(await upload(world, web('ami-0def'))).toMatchObject({
        groups: [{ skipped: true, warnings: [expect.stringContaining('rolled back')] }],
      });
      expect(images(world)).toEqual(['ami-0abc']);
      for (const line of ['status', 'group describe web'])
        expect(await holdfast(world, line)).toMatchObject({
          exitCode: 0,
          out: expect.stringMatching(/differs from file.*ImageId/is),
        });
      await upload(world, web('ami-0abc'));
      await world.api('Group.SetSize', { ID: 'web', Size: 2 });
      await world.settle('web');
      expect((await holdfast(world, 'status')).out).not.toContain('differs');
    },
    ALONE,
  );

  scenario(
    'refuses a conflict, and leaves a destroyed group alone',
    async (world) => {
      await upload(world, web('ami-0abc'));
      await upload(world, web('ami-0def'));
      expect(await upload(world, web('ami-0abc'))).toMatchObject({
        groups: [{ changed: true, warnings: [] }],
      });
      await world.commit(web('ami-0abc', { Tags: { a: 'b' } }));
      for (const key of ['proposed/web.json', KEY])
        expect(await upload(world, web('ami-0def'), key)).toMatchObject({
          outcome: 'refused',
          issues: [expect.stringContaining('conflict at Tags.a')],
        });
      await world.api('Group.Destroy', { ID: 'web' });
      await world.advance(300);
      expect(await upload(world, web('ami-0abc'))).toMatchObject({
        groups: [{ differs: 'the group is destroyed' }],
      });
      expect(images(world)).toEqual([]);
    },
    ALONE,
  );

  scenario(
    'of a hidden file or another type is ignored, and its result says so',
    async (world) => {
      for (const key of ['groups/zk.conf', 'groups/._web.json', 'groups/.old/web.json'])
        expect(await upload(world, web('ami-0abc'), key)).toMatchObject({ outcome: 'ignored' });
      expect(await world.api('Group.List', {})).toEqual({ Groups: [] });
    },
    ALONE,
  );
});

describe('a pet that was added in the subnet of a bad release', () => {
  for (const OnFailure of ['pause', 'rollback'])
    scenario(
      `runs after the rollback, with OnFailure: ${OnFailure}`,
      async (world) => {
        const commit = (ImageId: string, ids: string[], Subnets: string[]) =>
          world.commit(
            pets('web', ids, {
              ...placed(ImageId, Subnets),
              properties: { Updating: { OnFailure, HealthTimeout: '3m' } },
            }),
          );
        await commit('ami-0abc', ['10.0.1.20'], ['subnet-1']);
        await world.settle('web');
        await commit('ami-0bad', ['10.0.1.20'], ['subnet-1', 'subnet-2']);
        await world.advance(60);
        await commit('ami-0bad', ['10.0.1.20', '10.0.2.20'], ['subnet-1', 'subnet-2']);
        await (OnFailure === 'pause' ? rollBack(world) : world.settle('web', 1800));
        expect(images(world)).toEqual(['ami-0abc', 'ami-0abc']);
      },
      ALONE,
    );

  scenario(
    'keeps the zone of its volume',
    async (world) => {
      const Volumes = { data: { Mount: '/data', Ebs: { VolumeSize: 10 } } };
      const commit = async (ImageId: string, ids: string[], Subnets: string[]) => {
        await world.commit(pets('web', ids, placed(ImageId, Subnets, { Volumes })));
        await world.settle('web', 1800);
      };
      await commit('ami-0abc', ['a'], ['subnet-1']);
      for (const ids of [['a'], ['a', 'b']]) await commit('ami-0def', ids, ['subnet-1', 'subnet-2']);
      await rollBack(world);
      expect(
        world
          .members('web')
          .map((it) => `${it.imageId} ${it.subnet}`)
          .sort(),
      ).toEqual(['ami-0abc subnet-1', 'ami-0abc subnet-2']);
    },
    ALONE,
  );
});

import { describe, expect } from 'vitest';
import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';
import { scenario } from '../../support/scenario/scenario.js';
import { PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

const [A, B] = PET_ADDRESSES;

const instance = { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 100 } } } };
const db = (...ids: readonly string[]) => pets('db', ids, { instance });
const CONFIGS = [
  ['the same', db(A)],
  ['another', pets('db', [A], { instance, run: { ImageId: 'ami-0def' } })],
] as const;

const unwatch = async (world: World): Promise<string> => {
  await world.api('Group.Unwatch', { ID: 'db' });
  await world.until('it is free', async () => (await world.record('db')).watch === 'free', 120);
  return world.members('db')[0]?.id ?? '';
};

const all = (world: World) => world.cloud.ec2.volumes().filter(({ state }) => state !== 'deleted');

const expectReplaced = (world: World, pet: string): void => {
  const [successor] = world.members('db');
  expect(successor?.id).not.toBe(pet);
  expect(all(world)).toMatchObject([{ attachment: { instance: successor?.id }, formats: 1 }]);
};

const EC2 = { service: 'EC2' } as const;
const TROUBLE: readonly (readonly [string, FaultRule])[] = [
  ['a pass dies before it asks for it', { kind: 'crash', when: 'before', ...EC2, operation: 'CreateVolume' }],
  ['a pass dies when it is made', { kind: 'crash', when: 'after', ...EC2, operation: 'CreateVolume' }],
  ['the answer that names it is lost', { kind: 'answer-lost', ...EC2, operation: 'CreateVolume', times: 1 }],
  ['a pass dies when it is attached', { kind: 'crash', when: 'after', ...EC2, operation: 'AttachVolume' }],
  ['EC2 never ends an attachment', { kind: 'attach-sticks', times: 1 }],
];

export const volumeTrouble = () =>
  describe('a volume in trouble', () => {
    for (const [what, fault] of TROUBLE)
      scenario(
        `exactly one exists, formatted once, although ${what}`,
        async (world) => {
          world.faults.add(fault);
          await world.commit(db(A));
          await world.advance(1800);
          await world.settle('db', 3600);
          expect(all(world)).toMatchObject([{ state: 'in-use', formats: 1 }]);
        },
        { alone: true },
      );

    for (const [which, again] of CONFIGS) {
      scenario(
        `a pet that was unwatched too early gets it, under ${which} config`,
        async (world) => {
          world.faults.add({ kind: 'slow-boot', ms: 90_000, times: 1 });
          await world.commit(db(A));
          await world.advance(20);
          const pet = await unwatch(world);
          expect(all(world)).toMatchObject([{ state: 'available' }]);
          await world.commit(again);
          await world.settle('db');
          expect(all(world)).toMatchObject([{ attachment: { instance: pet } }]);
        },
        { alone: true },
      );

      scenario(
        `a pet that lost it while unwatched is replaced, under ${which} config`,
        async (world) => {
          await world.commit(db(A));
          await world.settle('db');
          const pet = await unwatch(world);
          world.others.detachVolume(all(world)[0]?.id ?? '');
          await world.advance(600);
          await world.commit(again);
          await world.advance(60);
          expect((await world.view('db')).Reasons.join('\n')).toContain('was taken from it');
          await world.settle('db', 1800);
          expectReplaced(world, pet);
        },
        { alone: true },
      );
    }

    scenario(
      'a pet whose volume was deleted and forgotten while unwatched is replaced',
      async (world) => {
        await world.commit(db(A));
        await world.settle('db');
        const pet = await unwatch(world);
        const Volume = all(world)[0]?.id ?? '';
        world.others.detachVolume(Volume);
        await world.advance(600);
        world.others.deleteVolume(Volume);
        await world.advance(600);
        await world.api('Volume.Forget', { ID: 'db', Volume });
        await world.commit(db(A));
        await world.advance(900);
        await world.settle('db');
        expectReplaced(world, pet);
      },
      { alone: true },
    );

    scenario(
      'a pet that lost it and was started again while unwatched gets it back',
      async (world) => {
        await world.commit(db(A));
        await world.settle('db');
        const pet = await unwatch(world);
        world.others.stop(pet);
        await world.advance(600);
        world.others.detachVolume(all(world)[0]?.id ?? '');
        world.others.start(pet);
        await world.advance(30);
        await world.commit(db(A));
        await world.settle('db');
        expect(all(world)).toMatchObject([{ attachment: { instance: pet }, formats: 1 }]);
      },
      { alone: true },
    );

    scenario(
      'a successor waits for it as long as EC2 takes to release it',
      async (world) => {
        await world.commit(db(A));
        await world.settle('db');
        const [before] = all(world);
        world.faults.add({ kind: 'slow-volume-release', ms: 600_000, times: 1 });
        world.others.terminate(world.members('db')[0]?.id ?? '');
        await world.advance(540);
        const [successor] = world.members('db');
        expect((await world.view('db')).Reasons.join('\n')).toContain(
          `waits for volume "data" (${before?.id})`,
        );
        await world.settle('db', 3600);
        expect(world.members('db').map(({ id }) => id)).toEqual([successor?.id]);
        expect(all(world)).toMatchObject([{ id: before?.id, state: 'in-use', formats: 1 }]);
      },
      { alone: true },
    );

    for (const [when, wait] of [
      ['waits for it', 20],
      ['has only just got it', 150],
    ] as const)
      scenario(
        `forgetting a lost volume replaces the instance that ${when}`,
        async (world) => {
          await world.commit(db(A));
          await world.settle('db');
          const [before] = all(world);
          if (wait < 60) world.faults.add({ kind: 'slow-volume-release', ms: 600_000, times: 1 });
          world.others.terminate(world.members('db')[0]?.id ?? '');
          await world.advance(wait + 60);
          const [successor] = world.members('db');
          world.others.deleteVolume(before?.id ?? '');
          await world.advance(60);
          await world.api('Volume.Forget', { ID: 'db', Volume: before?.id ?? '' });
          await world.advance(30);
          expect((await world.view('db')).Instances).toMatchObject([
            { ID: successor?.id, Health: 'unhealthy' },
          ]);
          await world.settle('db', 3600);
          expect(world.members('db')[0]?.id).not.toBe(successor?.id);
          expect(all(world)).toMatchObject([{ state: 'in-use', formats: 1 }]);
        },
        { alone: true },
      );

    scenario(
      'another volume takes its place, as after a restore, when the two exchange their tags',
      async (world) => {
        await world.commit(db(A, B));
        await world.settle('db');
        await world.commit(db(A));
        await world.settle('db');
        await world.advance(600);
        const [old, restored] = [A, B].map((slot) =>
          all(world).find(({ tags }) => tags['infrakit.logical_id'] === slot),
        );
        if (old === undefined || restored === undefined) throw new Error('there are no two volumes');
        const { 'holdfast.volume': _, ...untagged } = old.tags;
        world.others.tagVolume(restored.id, old.tags);
        world.others.tagVolume(old.id, untagged);
        await world.advance(200);
        await world.api('Volume.Forget', { ID: 'db', Volume: old.id });
        await world.advance(1200);
        await world.settle('db', 3600);
        expect(all(world).map(({ id, state, formats }) => ({ id, state, formats }))).toEqual(
          expect.arrayContaining([
            { id: old.id, state: 'available', formats: 1 },
            { id: restored.id, state: 'in-use', formats: 1 },
          ]),
        );
      },
      { alone: true },
    );
  });

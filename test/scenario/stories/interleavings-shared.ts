import { describe, expect } from 'vitest';
import { scenario } from '../../support/scenario/scenario.js';
import type { Call } from '../../support/scenario/scenario-calls.js';
import { became, begun, ID, QUICK, web } from '../../support/scenario/scenario-rollouts.js';
import { PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';
import { once } from './at-a-call.js';

const [A, B] = PET_ADDRESSES;

const db = (...ids: readonly string[]) =>
  pets('db', ids, { instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 100 } } } } });

/** A write of the group's item by this function, with all these words in it. */
const isWrite =
  (name: Call['function'], ...words: readonly string[]) =>
  (call: Call): boolean =>
    call.function === name &&
    call.operation === 'UpdateItem' &&
    words.every((word) => JSON.stringify(call.input).includes(word));

/** The command reads the group just before that write of a pass, and writes a second after it. @returns its answer or its error. */
const across = (world: World, isOfPass: (call: Call) => boolean, command: () => Promise<unknown>) => {
  let answer: unknown;
  const keep = (outcome: unknown) => {
    answer = outcome;
  };
  once(world, isOfPass, async () => {
    once(world, isWrite('group-api', '"intent"'), () => world.cloud.clock.sleep(2_000));
    void world.cloud.clock.run(command, 'user').then(keep, keep);
    await world.cloud.clock.sleep(1_000);
  });
  return async () => {
    await world.until('the answer', () => answer !== undefined, 600);
    return answer;
  };
};

/** Of two pets the first has lost its volume, which is on record still. */
const lostVolume = async (world: World): Promise<string> => {
  await world.commit(db(A));
  await world.settle('db');
  await world.advance(300);
  const Volume = world.cloud.ec2.volumes()[0]?.id ?? '';
  world.others.deleteVolume(Volume);
  await world.advance(10);
  return Volume;
};

export const sharedInterleavings = () =>
  describe('fields that both a command and a pass write', () => {
    scenario(
      'it keeps a member in standby although a command for another member read the list earlier',
      async (world) => {
        await begun(world);
        const [first = '', second = ''] = world.members(ID).map(({ id }) => id);
        const how = { ID, For: '30m', Reason: 'a look' };
        const answered = across(world, isWrite('reconcile', ':set_aside', '"since"'), () =>
          world.apiWithin('Group.SetAside', { ...how, Instance: second, As: 'protected' }),
        );
        await world.api('Group.SetAside', { ...how, Instance: first, As: 'standby' });
        const asked = world.now();
        await answered();
        const [standing, guarded] = (await world.record(ID)).aside ?? [];
        expect(guarded).toMatchObject({ instance: second, as: 'protected' });
        expect(standing?.since).toBeLessThan(asked + 1_500);
        await world.api('Group.TakeBack', { ID, Instance: first, As: 'standby' });
        await world.settle(ID);
      },
      QUICK,
    );

    scenario(
      'it refuses to stop a rollout that has succeeded since the command read it',
      async (world) => {
        await begun(world, 1);
        const answered = across(world, isWrite('reconcile', ':set_rollout', '"succeeded"'), () =>
          world.apiWithin('Group.StopUpdate', { ID }),
        );
        await world.commit(web(2, 1));
        expect(String(await answered())).toContain('is not being updated');
        await became(world, 'succeeded');
      },
      QUICK,
    );

    scenario(
      "it keeps a new volume's record although another volume is forgotten at that moment",
      async (world) => {
        const Volume = await lostVolume(world);
        const answered = across(world, isWrite('reconcile', ':set_volumes', B), () =>
          world.apiWithin('Volume.Forget', { ID: 'db', Volume }),
        );
        await world.commit(db(A, B));
        expect(await answered()).toEqual({ ID: 'db', Volume });
        await world.settle('db', 3600);
        const kept = world.cloud.ec2.volumes().filter(({ state }) => state !== 'deleted');
        expect(kept.map(({ formats }) => formats)).toEqual([1, 1]);
      },
      { alone: true },
    );

    scenario(
      'it does not restore the record of a volume that was forgotten while a pass wrote another',
      async (world) => {
        const Volume = await lostVolume(world);
        const happened = once(world, isWrite('reconcile', ':set_volumes', B), () =>
          world.apiWithin('Volume.Forget', { ID: 'db', Volume }),
        );
        await world.commit(db(A, B));
        await world.advance(60);
        expect(happened()).toBe(true);
        expect((await world.record('db')).volumes?.map(({ id }) => id)).not.toContain(Volume);
        await world.settle('db', 3600);
      },
      { alone: true },
    );
  });

import { expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { ID, petDocument, TWO_VOLUMES, withBadData } from '../support/scenario/pet-data.js';
import { answerOf, entriesIn, planAnswer } from '../support/scenario/scenario-losses.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';
import { stackResource } from '../support/scenario/scenario-stack.js';

petStory('refuses an older file that exchanges the serving pet', async (pets) => {
  await pets.start({ names: ['a'] });
  const exchange = { names: ['b'], properties: { Abandon: ['pet a'] } };
  const { Plan } = await pets.commit(exchange);
  expect(Plan).toContain('The snapshots of a no longer expire');
  await pets.world.settle(ID, 1_800);
  pets.write('newest');
  expect(entriesIn(await answerOf(pets.commit({ names: ['a'] })))).toEqual(['pet b']);
  expect(pets.served()).toEqual(['newest']);
});

petStory('needs Abandon for a move to a copy, which lacks the later writes', async (pets) => {
  const snapshot = await withBadData(pets);
  await pets.world.api('Volume.Restore', { ID, From: [snapshot], Pet: 'copy' });
  await pets.minutes(5);
  expect(entriesIn(await planAnswer(pets.world, petDocument({ names: ['copy'] })))).toEqual(['pet main']);
});

petStory('reverts an exchange whose new pet was never healthy, without Abandon', async (pets) => {
  await pets.start({ names: ['a'] });
  pets.write('good');
  await pets.commit({ names: ['b'], properties: { Abandon: ['pet a'] } });
  await pets.world.until('the volume of b', async () => (await pets.world.record(ID)).volumes?.length === 2);
  await pets.commit({ names: ['a'] });
  await pets.world.settle(ID, 1_800);
  expect(pets.served()).toEqual(['good']);
});

petStory('needs Abandon for a lower Keep, also in a commit that reverts a release', async (pets) => {
  const keeping = (Snapshots: Json, run = {}) => ({ run, properties: { Backup: { Snapshots } } });
  await pets.start(keeping({ Keep: 28 }));
  await pets.start(keeping(false));
  await pets.commit(keeping(false, { InstanceType: 't3.large' }));
  const answer = (Keep: number) => planAnswer(pets.world, petDocument(keeping({ Keep })));
  expect(entriesIn(await answer(2))).toEqual(['28 snapshots every 360m']);
  expect(await answer(28)).toBe('accepted');
});

const subnets = ['subnet-1', 'subnet-2'];

petStory('does not roll back to a volume that a restore has left in another zone', async (pets) => {
  const { world } = pets;
  const both = petDocument({ subnets, volumes: TWO_VOLUMES });
  const stack = stackResource(world, 'Prod/Db', both);
  await stack('Create');
  await world.settle(ID, 1_800);
  await stack('Update', { spec: petDocument({ subnets, properties: { Abandon: ['volume wal at /wal'] } }) });
  await world.settle(ID, 1_800);
  pets.write('good');
  const { sets } = JSON.parse((await pets.holdfast(`volume snapshot ${ID} --json -q`)).text);
  const Zone = pets.inUse()[0]?.zone === 'eu-west-1a' ? 'eu-west-1b' : 'eu-west-1a';
  await pets.holdfast(`volume restore ${ID} ${sets.at(-1).snapshots[0].id} --zone ${Zone} --yes`);

  const stranded = /main could not be launched again: its volume "wal" \(vol-\w+\) is in eu-west-1/;
  expect(await answerOf(world.api('Group.Rollback', { ID, Revision: 1, Confirm: true }))).toMatch(stranded);
  expect(await planAnswer(world, both)).toMatch(stranded);
  expect((await stack('Update', { spec: both, rollsBack: true })).Status).toBe('SUCCESS');
  world.others.terminate(pets.instance());
  await pets.minutes(10);
  expect(pets.served()).toEqual(['good']);
});

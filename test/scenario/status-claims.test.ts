import { describe, expect } from 'vitest';
import { ID, petDocument } from '../support/scenario/pet-data.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';
import { pets as petGroup } from '../support/scenario/scenario-specs.js';

describe('`status`', () => {
  petStory('calls software that nothing checks unchecked, in every view', async ({ world, holdfast }) => {
    await world.commit(petGroup(ID, ['main']));
    const waited = await holdfast(`group wait ${ID}`);
    for (const { text, exitCode } of [
      waited,
      await holdfast('status'),
      await holdfast('group ls'),
      await holdfast(`group describe ${ID}`),
    ]) {
      expect([exitCode, text]).toEqual([0, expect.stringContaining('unchecked')]);
      expect(text).not.toMatch(/All is well|(?<!0 )healthy/);
    }
    expect(JSON.parse((await holdfast('status --json')).text)).toMatchObject({ ok: true, unchecked: [ID] });
    await world.commit(petDocument({ volumes: {} }), { Confirm: true });
    await world.settle(ID, 1_800);
    expect((await holdfast('status')).text).toMatch(
      /^All is well: .*\(on the local cloud; for AWS, add --stack NAME\)/,
    );
  });

  petStory('says since when a group is unwatched, and never that all is well beside it', async (pets) => {
    await pets.start();
    await pets.world.api('Group.Unwatch', { ID });
    await pets.minutes(30);
    const { text, exitCode } = await pets.holdfast('status');
    expect([exitCode, text]).toEqual([0, expect.stringMatching(/not checked or repaired since .*00:0\d/)]);
    expect(text).toContain(`holdfast group watch ${ID}`);
    expect(text).not.toContain('All is well');
  });
});

describe('a command that takes a member', () => {
  petStory('takes its logical ID too', async (pets) => {
    await pets.start({ names: ['a', 'b'] });
    const b = pets.running().find(({ tags }) => tags['infrakit.logical_id'] === 'b')?.id ?? 'none';
    for (const line of [
      `flavor healthy ${ID} b`,
      `group events ${ID} --instance b`,
      `group protect ${ID} b --reason test`,
      `group protect ${ID} b --end`,
      `group report-unhealthy ${ID} b --healthy`,
      `group destroy-instance ${ID} b --yes`,
    ])
      expect(await pets.holdfast(line), line).toMatchObject({
        exitCode: 0,
        text: expect.stringContaining(b),
      });
    pets.world.faults.add({ kind: 'no-capacity' });
    await pets.minutes(6);
    expect((await pets.holdfast(`flavor healthy ${ID} b`)).text).toContain(
      '"b" of group "db" has no instance now',
    );
  });
});

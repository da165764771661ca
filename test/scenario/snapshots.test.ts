import { describe, expect } from 'vitest';
import { ID, TWO_VOLUMES } from '../support/scenario/pet-data.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';

describe('a pet with no key for backups', () => {
  petStory('gets earlier data back with two commands, and undoes that with one', async (pets) => {
    const Backup = { Snapshots: { Every: '10m', Keep: 1 } };
    await pets.start({ volumes: TWO_VOLUMES });
    expect(pets.taken()).toEqual(['scheduled:completed', 'scheduled:completed']);
    pets.write('yesterday');
    await pets.commit({ volumes: TWO_VOLUMES, properties: { Backup, Abandon: ['28 snapshots every 360m'] } });
    await pets.minutes(11);
    pets.write('today');

    const listed = await pets.holdfast(`volume snapshots ${ID}`);
    const [, newest] =
      /(snap-\w+) +main +data +20 GiB +2026-01-01 00:1\S+ +scheduled +completed\nsnap-\w+ +main +wal/.exec(
        listed.text,
      ) ?? [];
    const restored = await pets.holdfast(`volume restore ${ID} ${newest} --yes`);
    expect(restored, listed.text).toMatchObject({
      exitCode: 0,
      text: expect.stringContaining('Restored main, which is healthy'),
    });
    expect(pets.served()).toEqual(['yesterday', 'yesterday']);
    expect((await pets.holdfast(`volume ls ${ID}`)).text.match(/ replaced/g)).toHaveLength(2);

    const [, undo] = /To undo this: holdfast (.*)/.exec(restored.text) ?? [];
    expect(await pets.holdfast(`${undo} --yes`)).toMatchObject({ exitCode: 0 });
    expect(pets.served()).toEqual(['today', 'today']);
    expect((await pets.world.record(ID)).revision).toBe(2);
    // The first set has expired. The policy's test needs that call.
    expect(pets.world.seen.map(({ operation }) => operation)).toContain('DeleteSnapshot');
  });
});

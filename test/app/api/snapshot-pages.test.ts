import { expect, it } from 'vitest';
import { listSnapshotSets } from '../../../lib/app/api/snapshots.js';
import type { Runtime } from '../../../lib/app/runtime.js';
import type { SnapshotDescription } from '../../../lib/core/volumes/snapshots.js';

it('answers 72 sets of each of 400 pets in pages that Lambda can return, newest first and each set once', async () => {
  const listed = Array.from({ length: 72 * 400 }, (_, index): SnapshotDescription => {
    const description = `scheduled/${index.toString(16).padStart(12, '0')}`;
    return {
      id: `snap-${index.toString(16).padStart(17, '0')}`,
      volume: `vol-${(index % 400).toString(16).padStart(17, '0')}`,
      state: 'completed',
      at: Math.floor(index / 7) * 1_000,
      sizeGib: 100,
      description,
      tags: { 'holdfast.snapshot': description, 'holdfast.snapshot-pet': `${index % 400}`.padStart(63, 'p') },
    };
  });
  const runtime = {
    snapshots: { ofGroups: async () => new Map([['db', listed]]) },
    store: { read: async () => undefined },
  } as unknown as Runtime;
  const ids: (string | undefined)[] = [];
  let After: string | undefined;
  do {
    const page = await listSnapshotSets(runtime, { After });
    expect(JSON.stringify(page).length).toBeLessThan(5_000_000);
    ids.push(...page.Sets.map(({ Snapshots }) => Snapshots[0]?.ID));
    After = page.Next;
  } while (After !== undefined);
  expect(ids).toEqual(listed.map(({ id }) => id).reverse());
});

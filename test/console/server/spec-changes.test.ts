import { describe, expect, it } from 'vitest';
import { CommandFailure } from '../../../lib/cli/failure.js';
import { revisionChangesReader } from '../../../lib/console/revision-changes.js';
import { specChanges } from '../../../lib/console/spec-changes.js';
import { aTarget } from './a-target.js';

describe('specChanges', () => {
  it('lists changed, added and removed values by path', () => {
    const before = { Size: 3, Run: { Image: 'ami-1', Key: 'ada' }, Unset: null, Port: 80 };
    const after = { Run: { Image: 'ami-2' }, Size: 3, Tags: { constructor: 'x' }, Port: '80' };
    expect(specChanges(before, after).listed).toEqual([
      { path: 'Port', before: '80', after: '"80"' },
      { path: 'Run.Image', before: 'ami-1', after: 'ami-2' },
      { path: 'Run.Key', before: 'ada' },
      { path: 'Tags.constructor', after: 'x' },
    ]);
  });

  it('shows an inserted item as one change', () => {
    expect(specChanges({ Init: ['a', 'c', 'd'] }, { Init: ['a', 'b', 'c', 'd'] }).listed).toEqual([
      { path: 'Init[1]', after: 'b' },
    ]);
  });

  it('cuts long values around their first difference, and counts the changes that it omits', () => {
    const script = (version: number) => `${'x'.repeat(500)} install v${version} ${'y'.repeat(500)}`;
    const [change] = specChanges({ Init: script(1) }, { Init: script(2) }).listed;
    expect([change?.before, change?.after]).toEqual([
      `…${'x'.repeat(10)} install v1 ${'y'.repeat(56)}…`,
      `…${'x'.repeat(10)} install v2 ${'y'.repeat(56)}…`,
    ]);
    const many = specChanges({ Init: [] }, { Init: Array.from({ length: 20 }, String) });
    expect([many.listed.length, many.more]).toEqual([8, 12]);
  });
});

describe('revisionChangesReader', () => {
  it('reads each revision once, and works without one that cannot be read', async () => {
    const target = aTarget({
      'Group.Inspect': ({ Revision = 0 }) => {
        if (Revision === 1) throw new CommandFailure('InvalidInput', 'no longer parses');
        return { ID: 'web', Revision, Spec: { ID: 'web', Properties: { Size: Revision } } };
      },
    });
    const revisions = (...numbers: number[]) =>
      numbers.map((Revision) => ({
        Revision,
        At: '',
        ConfigHash: '',
        Origin: '',
        Current: false,
        Steady: false,
      }));
    const changesOf = revisionChangesReader(target, 'web');
    await changesOf(revisions(1, 2));
    const between = await changesOf(revisions(1, 2, 3));
    expect([between(1, 2), between(2, 3)?.listed]).toEqual([
      undefined,
      [{ path: 'Size', before: '2', after: '3' }],
    ]);
    expect(target.calls).toHaveLength(3);
  });
});

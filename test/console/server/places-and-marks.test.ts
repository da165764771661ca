import { describe, expect, it } from 'vitest';
import { historyMarksOf } from '../../../lib/console/marks.js';
import { assignCellsToSquares } from '../../../lib/console/places.js';
import type { AuthorInfo, InstanceCell, InstanceCellStatus } from '../../../lib/console/protocol.js';

const cell = (
  instance: string,
  bucket: InstanceCellStatus,
  more: Partial<InstanceCell> = {},
): InstanceCell => ({
  bucket,
  reason: '',
  instance,
  zone: 'a',
  launchedAt: Number(instance.slice(2)),
  ...more,
});

const shown = (cells: readonly InstanceCell[], declared: number) =>
  assignCellsToSquares(cells, declared).map(({ cell: { instance }, beside }) =>
    beside === undefined ? instance : `${instance}+${beside.instance ?? beside.bucket}`,
  );

describe('the slots of a group', () => {
  it('match the declared size throughout a rollout', () => {
    const old = cell('i-1', 'outdated', { upToDate: false });
    const other = cell('i-2', 'outdated', { upToDate: false });
    const isNew = { upToDate: true };
    // A stand-in boots, serves, and takes over from the old one, which drains and ends.
    expect(shown([old, other, cell('i-3', 'booting', isNew)], 2)).toHaveLength(2);
    expect(
      shown([cell('i-1', 'leaving', { upToDate: false }), other, cell('i-3', 'healthy', isNew)], 2),
    ).toEqual(['i-2', 'i-3+i-1']);
    expect(shown([cell('i-1', 'terminating'), other, cell('i-3', 'healthy', isNew)], 2)).toEqual([
      'i-2',
      'i-3+i-1',
    ]);
    expect(shown([other, cell('i-3', 'healthy', isNew)], 2)).toEqual(['i-2', 'i-3']);
  });

  it('never hide an instance', () => {
    const old = { upToDate: false };
    const cells = [cell('i-1', 'leaving', old), cell('i-2', 'outdated', old), cell('i-3', 'booting')];
    expect(shown(cells, 1)).toEqual(['i-2', 'i-3+i-1']);
  });

  it('pair a pet only with the successor that has its logical ID', () => {
    const pets = [
      cell('i-1', 'terminating', { logicalId: 'one' }),
      cell('i-2', 'healthy', { logicalId: 'two' }),
      cell('i-3', 'booting', { logicalId: 'one' }),
    ];
    expect(shown(pets, 2)).toEqual(['i-2', 'i-3+i-1']);
  });

  it('exceed the declared size during a scale-in', () => {
    const leaving = cell('i-1', 'leaving', { upToDate: true, health: 'healthy' });
    expect(shown([leaving, cell('i-2', 'healthy')], 1)).toEqual(['i-1', 'i-2']);
  });
});

describe('the timeline marks of a group', () => {
  it('are its commits, rollouts and failures, oldest first', () => {
    const revision = { configHash: '', origin: 'api', current: false, steady: false };
    const rollout = { status: 'paused', reason: '', from: 1, replaced: 0, total: 3, startedAt: 21 };
    const events = [
      { key: '1', time: 5, event: 'instance.gone', instance: 'i-1', reason: 'terminated' },
      { key: '2', time: 6, event: 'instance.healthy', instance: 'i-2', reason: 'ready' },
      { key: '3', time: 7, event: 'instance.draining', instance: 'i-2', reason: 'outdated' },
      { key: '4', time: 8, event: 'instance.unhealthy', instance: 'i-2', reason: 'left the swarm' },
    ];
    const revisions = [
      { ...revision, revision: 2, at: 20, rollout, failure: 'never healthy' },
      { ...revision, revision: 1, at: 1 },
    ];
    expect(historyMarksOf(revisions, events)).toEqual([
      { kind: 'commit', time: 1, text: 'revision 1, committed by api' },
      { kind: 'failure', time: 5, text: 'instance.gone i-1 terminated' },
      { kind: 'commit', time: 20, text: 'revision 2, committed by api' },
      { kind: 'rollout', time: 21, status: 'failed', text: 'rollout to revision 2, 0 of 3 replaced' },
    ]);
  });
});

describe('the mark of a commit', () => {
  const textOf = (origin: string, by?: AuthorInfo) =>
    historyMarksOf(
      [{ revision: 7, configHash: '', at: 1, origin, ...(by && { by }), current: true, steady: true }],
      [],
    )
      .map(({ text }) => text)
      .join();

  it('names the caller, with its verification status before the name', () => {
    expect(textOf('scale', { kind: 'proved', name: 'user/alice' })).toBe(
      'revision 7, committed by the verified caller user/alice',
    );
    expect(textOf('api', { kind: 'stated', name: 'alice, proved' })).toBe(
      'revision 7, committed by an unverified caller named alice, proved',
    );
    expect(textOf('s3:web.json', { kind: 'upload', name: 'web.json' })).toBe(
      'revision 7, committed by s3:web.json',
    );
  });
});

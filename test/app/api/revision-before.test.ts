import { describe, expect, it } from 'vitest';
import { requireRollbackTarget } from '../../../lib/app/api/revision-before.js';
import { configHash, specHash } from '../../../lib/core/base/ids.js';
import type { CommittedRevision, GroupRecord } from '../../../lib/core/group/group-record.js';
import { prependRevisionToHistory } from '../../../lib/core/revision/history.js';
import { groupOf, NOON } from '../../support/planner/planner-samples.js';

/** A history such as `A B A:rollback`, oldest first; the numbers count from 1. */
const grouped = (said: string, finished: readonly number[], more: Partial<GroupRecord> = {}) => {
  let history: readonly CommittedRevision[] = [];
  for (const [index, word] of said.split(' ').entries()) {
    const [config = '', origin = 'api'] = word.split(':');
    const number = index + 1;
    const entry = {
      number,
      specHash: specHash(`s${number}`),
      configHash: configHash(config),
      at: NOON,
      origin,
    };
    history = prependRevisionToHistory({ history }, entry);
  }
  const [last] = history;
  if (last === undefined) throw new Error('no history');
  const steady = history.find(({ number }) => number === finished[0]);
  return groupOf({
    history,
    revision: last.number,
    specHash: last.specHash,
    configHash: last.configHash,
    finished,
    ...(steady === undefined ? {} : { steady }),
    ...more,
  });
};
const goesTo = (...about: Parameters<typeof grouped>) => requireRollbackTarget(grouped(...about)).number;

describe('requireRollbackTarget', () => {
  it('is the last finished revision when the current one has not finished', () => {
    expect(goesTo('A B C', [2, 1])).toBe(2);
    expect(goesTo('A B B:scale', [1])).toBe(1);
  });

  it('is the last revision with another config when the current one has finished', () => {
    expect(goesTo('A B', [2, 1])).toBe(1);
    expect(goesTo('A B B:scale', [3, 2, 1])).toBe(1);
  });

  it('is never a revision that was rolled back', () => {
    expect(goesTo('A B A:rollback C', [4, 2, 1])).toBe(1);
    expect(goesTo('A B A:rollback C', [4, 3, 2, 1])).toBe(3);
  });

  it('is the revision before an unfinished restart', () => {
    expect(goesTo('A B B:restart', [2, 1])).toBe(2);
  });

  it('is the revision before a Refresh that found other images', () => {
    expect(goesTo('A B B:refresh', [3, 2, 1])).toBe(2);
    expect(goesTo('A B B:refresh', [2, 1])).toBe(2);
    expect(goesTo('A B B:refresh B:scale', [4, 3, 2, 1])).toBe(2);
    expect(goesTo('A B B:refresh C', [4, 3, 2, 1])).toBe(3);
  });

  it('is refused after a rollback, finished or not, and lists the other revisions', () => {
    for (const finished of [[3, 2, 1], [2, 1], [1]])
      expect(() => goesTo('A B A:rollback', finished)).toThrow(
        'nothing to roll back to: revision 3 was a rollback already; or name one of 2: holdfast group rollback web REVISION',
      );
    expect(() => goesTo('A B C B:rollback', [3, 2, 1])).toThrow('nothing to roll back to');
  });

  it('asks for a number when an earlier release recorded only the last finished revision', () => {
    const stored = grouped('A B', [2], { finished: undefined as never });
    expect(() => requireRollbackTarget(stored)).toThrow(
      'no revision with another config has converged; or name one of 1: holdfast group rollback web REVISION',
    );
    expect(() => goesTo('A', [1])).toThrow(/another config has converged$/);
  });
});

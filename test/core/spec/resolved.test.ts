import { describe, expect, it } from 'vitest';
import {
  type AliasResolutions,
  type ConvergedImages,
  imagesConvergedFor,
  recordConvergedImages,
  subtractOutageFromHealthyTime,
} from '../../../lib/core/spec/resolved.js';
import { groupOf, HOUR, NOON } from '../../support/planner/planner-samples.js';

const image = (id: string): AliasResolutions => ({ 'resolve:ssm:/web': id });
const [A, B, C] = [image('ami-a'), image('ami-b'), image('ami-c')] as const;
const servedAfter = (...images: readonly AliasResolutions[]): readonly ConvergedImages[] | undefined =>
  images.reduce<readonly ConvergedImages[] | undefined>(
    (served, names, index) => recordConvergedImages(served, names, NOON + index * HOUR),
    undefined,
  );

describe('the history of images that a group has converged with', () => {
  it('closes an entry when the group converges with other images', () => {
    expect(servedAfter(A, A, B)).toEqual([
      { names: B, since: NOON + 2 * HOUR },
      { names: A, since: NOON, until: NOON + 2 * HOUR },
    ]);
  });

  it('drops the entries that the group goes back from, and their time', () => {
    expect(servedAfter(A, B, C, A)).toEqual([{ names: A, since: NOON + 2 * HOUR }]);
  });

  it('closes an entry at the start of an outage, but not before its own start', () => {
    const until = (outageSince: number) =>
      recordConvergedImages(servedAfter(A), B, NOON + 9 * HOUR, outageSince)?.[1]?.until;
    expect([until(NOON + HOUR), until(NOON - HOUR)]).toEqual([NOON + HOUR, NOON]);
  });

  it('takes an outage off the time of the current images only', () => {
    const without = (outageSince: number) =>
      subtractOutageFromHealthyTime(servedAfter(A, B), outageSince, NOON + 9 * HOUR);
    const earlier = { names: A, since: NOON, until: NOON + HOUR };
    expect(without(NOON + 3 * HOUR)).toEqual([{ names: B, since: NOON + 7 * HOUR }, earlier]);
    expect(without(NOON)).toEqual([{ names: B, since: NOON + 9 * HOUR }, earlier]);
  });

  it('is undefined when no name is resolved', () => {
    expect(servedAfter({}, {})).toBeUndefined();
  });

  it('yields the newest images that ran long enough, and the current ones only while the group is converged', () => {
    const served = servedAfter(A, B) ?? [];
    const proved = (hours: number, at: number, converged = true) => {
      const group = groupOf({ served });
      return imagesConvergedFor(
        { ...group, status: { ...group.status, converged } },
        hours * 3600,
        NOON + at * HOUR,
      );
    };
    expect(proved(1, 1.5)).toEqual(A);
    expect(proved(1, 2)).toEqual(B);
    expect(proved(1, 2, false)).toEqual(A);
    expect(proved(2, 2.5)).toBeUndefined();
  });
});

/** Random histories of snapshots, and the judge of what an expiry deletes from them. */

import fc from 'fast-check';
import { expiredSnapshots, type SnapshotDescription } from '../../../lib/core/volumes/snapshots.js';
import type { Rule, Violation } from './rules.js';

export const EXPIRY_STORY = 'snapshots expire by partial listings';

const HOUR = 3_600_000;
export const POLICY = { everySeconds: 3_600, keep: 3 };

/** A snapshot, with the truth that its tags and description only suggest. */
export interface Known extends SnapshotDescription {
  readonly origin: 'scheduled' | 'replacement' | 'manual' | 'copy' | 'other';
  readonly set: number;
  readonly pet: string;
  readonly isLoopDisk: boolean;
}

const often = <const T>(usual: T, ...others: readonly T[]) =>
  fc.constantFrom(usual, usual, usual, usual, ...others);

const setArbitrary = fc.record({
  gap: fc.constantFrom(20_000, 60_000, HOUR, HOUR, HOUR, 100 * HOUR),
  origin: often('scheduled', 'replacement', 'manual', 'copy', 'other'),
  state: often('completed', 'completed', 'pending', 'error'),
  pet: often('a', 'b'),
  disks: often<readonly string[]>(['data', 'wal'], ['replaced data'], ['root']),
  isYoung: fc.boolean(),
  /** A listing can omit any snapshot. */
  listed: fc.tuple(often(true, true, false), often(true, true, false)),
});

/** The snapshots of two pets over time, and one listing of them. */
export const histories = fc.array(setArbitrary, { minLength: 10, maxLength: 40 }).map((sets) => {
  let at = 0;
  const all = sets.flatMap(({ gap, origin, state, pet, disks, isYoung, listed }, set) => {
    at += gap;
    const name = `${origin === 'copy' ? 'scheduled' : origin}/${set}`;
    return disks.map((disk, index) => {
      const snapshot: Known = {
        ...{ id: `snap-${set}-${index}`, origin, set, pet, state, at, sizeGib: 8 },
        volume: disk === 'root' ? `root ${set}` : `${pet} ${disk}`,
        isLoopDisk: disk === 'root' && isYoung,
        description: origin === 'copy' ? `[Copied snap-1] ${name}` : origin === 'other' ? '' : name,
        tags: {
          'infrakit.logical_id': pet,
          ...(disk !== 'root' && { 'holdfast.volume': disk }),
          ...(origin !== 'other' && { 'holdfast.snapshot': name, 'holdfast.snapshot-pet': pet }),
          ...(isYoung && { 'holdfast.snapshot-young': 'true' }),
        },
      };
      return { snapshot, isListed: listed[index] };
    });
  });
  return {
    all: all.map(({ snapshot }) => snapshot),
    listed: all.flatMap((it) => (it.isListed ? it.snapshot : [])),
  };
});

/** The promises that a deletion breaks, judged by all snapshots, and not by the listing. */
export const broken = (all: readonly Known[], deletedIds: readonly string[]): readonly Rule[] => {
  const deleted = all.filter(({ id }) => deletedIds.includes(id));
  const isOwn = ({ origin }: Known) => origin !== 'copy' && origin !== 'other';
  const left = all.filter(
    (it) => !deleted.includes(it) && isOwn(it) && it.pet === 'a' && it.state === 'completed',
  );
  return deleted.flatMap((it) => {
    const newer = left.filter(({ at }) => at > it.at);
    const scheduled = newer.filter(({ origin }) => origin === 'scheduled');
    const promises: Partial<Record<Rule, boolean>> = {
      'not its own': !isOwn(it),
      'of another pet': it.pet !== 'a',
      manual: it.origin === 'manual',
      pending: it.state === 'pending',
      'among the newest': new Set(scheduled.map(({ set }) => set)).size < 3,
      'too recent': !scheduled.some(({ at }) => at - it.at >= 3 * HOUR),
      'the last of its disk':
        it.state === 'completed' && !it.isLoopDisk && !newer.some(({ volume }) => volume === it.volume),
      'too many at once': deleted.filter(({ volume }) => volume === it.volume).length > 4,
    };
    return Object.entries(promises).flatMap(([name, isBroken]) => (isBroken ? (name as Rule) : []));
  });
};

export const sampleHistories = () => fc.sample(histories, { seed: 1, numRuns: 300 });

export const expiryViolations = (): readonly Violation[] =>
  sampleHistories().flatMap(({ all, listed }) => {
    const ids = expiredSnapshots(POLICY, 'a', listed).map(({ id }) => id);
    return broken(all, ids).map((rule) => ({ rule, message: `the expiry deletes ${ids.join(', ')}` }));
  });

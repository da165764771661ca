import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { expiredSnapshots, type SnapshotDescription } from '../../../lib/core/volumes/snapshots.js';

const HOUR = 3_600_000;
const POLICY = { everySeconds: 3_600, keep: 3 };

/** A snapshot, with the truth that its tags and description only suggest. */
interface Known extends SnapshotDescription {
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
const histories = fc.array(setArbitrary, { minLength: 10, maxLength: 40 }).map((sets) => {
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
const broken = (all: readonly Known[], deletedIds: readonly string[]): readonly string[] => {
  const deleted = all.filter(({ id }) => deletedIds.includes(id));
  const isOwn = ({ origin }: Known) => origin !== 'copy' && origin !== 'other';
  const left = all.filter(
    (it) => !deleted.includes(it) && isOwn(it) && it.pet === 'a' && it.state === 'completed',
  );
  return deleted.flatMap((it) => {
    const newer = left.filter(({ at }) => at > it.at);
    const scheduled = newer.filter(({ origin }) => origin === 'scheduled');
    const promises = {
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
    return Object.entries(promises).flatMap(([name, isBroken]) => (isBroken ? name : []));
  });
};

const SAMPLES = fc.sample(histories, { seed: 1, numRuns: 300 });

const brokenBy = (expire: typeof expiredSnapshots): ReadonlySet<string> =>
  new Set(
    SAMPLES.flatMap(({ all, listed }) =>
      broken(
        all,
        expire(POLICY, 'a', listed).map(({ id }) => id),
      ),
    ),
  );

describe('expiredSnapshots', () => {
  it("never deletes another's snapshot, or a pet's newest good one, whatever a listing omits", () => {
    fc.assert(
      fc.property(histories, ({ all, listed }) => {
        const ids = expiredSnapshots(POLICY, 'a', listed.toReversed()).map(({ id }) => id);
        expect(broken(all, ids)).toEqual([]);
      }),
    );
    expect([...brokenBy(expiredSnapshots)]).toEqual([]);
  });

  it('deletes old snapshots, failed ones, and the last of a disk that lived for less than an hour', () => {
    const deleted = SAMPLES.flatMap(
      ({ listed }) => expiredSnapshots(POLICY, 'a', listed) as readonly Known[],
    );
    const kinds = deleted.map(({ state, origin, isLoopDisk }) =>
      state === 'error' ? state : isLoopDisk ? 'loop' : origin,
    );
    expect([...new Set(kinds)].sort()).toEqual(['error', 'loop', 'replacement', 'scheduled']);
  });
});

describe('a mutant of the expiry', () => {
  const file = new URL('../../../lib/core/volumes/snapshots.ts', import.meta.url);

  const mutated = (find: string, replace: string): typeof expiredSnapshots => {
    const [before, after, more] = readFileSync(file, 'utf8').split(find);
    if (after === undefined || more !== undefined) throw new Error(`"${find}" must occur exactly once`);
    const stdin = {
      contents: before + replace + after,
      loader: 'ts',
      resolveDir: fileURLToPath(new URL('.', file)),
    } as const;
    const { outputFiles } = buildSync({ stdin, bundle: true, write: false, globalName: 'mutant' });
    return new Function(`${outputFiles[0]?.text}; return mutant.expiredSnapshots;`)();
  };

  it.each([
    ['not its own', 'set.reason !== undefined && ', ''],
    [
      'not its own',
      'tags[SET_TAG] === description ? SET_REASONS.find((it) => description',
      'true ? SET_REASONS.find((it) => tags[SET_TAG]?',
    ],
    ['of another pet', ' && set.slot === slot', ''],
    ['manual', "reason !== 'manual'", 'true'],
    ['pending', "state === 'pending' || at", 'at'],
    ['among the newest', 'scheduled.at(-keep)', 'scheduled.at(-1)'],
    ['among the newest', "own.filter(({ state }) => state === 'completed')", 'own'],
    ['among the newest', "reason === 'scheduled'", 'true'],
    ['too recent', 'keep * everySeconds * 1000', '0'],
    ['the last of its disk', 'isLast && !isOfYoungDisk(snapshot)', 'false'],
    ['the last of its disk', "tags[YOUNG_SET_TAG] === 'true' && ", ''],
    ['the last of its disk', ' && tags[VOLUME_TAG] === undefined', ''],
    ['too many at once', 'count <= MAX_EXPIRED', 'true'],
  ])('deletes a snapshot that is %s: %s', (promise, find, replace) => {
    expect([...brokenBy(mutated(find, replace))]).toContain(promise);
  });
});

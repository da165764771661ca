import type { BucketCounts, CellBucket } from '../../protocol.js';

/** A colour by meaning: `busy` is in progress, `bad` needs a person, `doubt` may need one, `still` is inactive. */
export type ColorTone = 'good' | 'busy' | 'bad' | 'doubt' | 'leave' | 'still';

interface BucketLook {
  readonly word: string;
  readonly tone: ColorTone;
  /** The bucket that this one is a part of, and is counted with. */
  readonly partOf?: CellBucket;
}

/** The label and colour of each bucket, in the order in which they are listed: from the least to the most severe. */
export const BUCKET_STYLES: Readonly<Record<CellBucket, BucketLook>> = {
  healthy: { word: 'healthy', tone: 'good' },
  outdated: { word: 'outdated', tone: 'good', partOf: 'healthy' },
  surplus: { word: 'surplus', tone: 'leave', partOf: 'healthy' },
  warm: { word: 'warm', tone: 'still' },
  standby: { word: 'standby', tone: 'doubt' },
  stopped: { word: 'stopped', tone: 'doubt' },
  terminating: { word: 'terminating', tone: 'still' },
  leaving: { word: 'leaving', tone: 'leave' },
  booting: { word: 'booting', tone: 'busy' },
  waiting: { word: 'waiting', tone: 'busy' },
  launching: { word: 'launching', tone: 'busy' },
  blocked: { word: 'blocked', tone: 'bad', partOf: 'launching' },
  'no-quorum': { word: 'without quorum', tone: 'bad' },
  unknown: { word: 'unknown', tone: 'doubt' },
  absent: { word: 'absent', tone: 'doubt' },
  unhealthy: { word: 'unhealthy', tone: 'bad' },
  missing: { word: 'missing', tone: 'bad' },
  later: { word: 'after rollout', tone: 'still' },
};

const ORDER = Object.keys(BUCKET_STYLES) as readonly CellBucket[];

/** Returns a bucket's severity, which is higher the sooner an operator should look at its instances. */
export const bucketSeverityOf = (bucket: CellBucket): number => ORDER.indexOf(bucket);

/** Returns a bucket's label, such as `booting`, or `healthy, outdated` for a part of another bucket. */
export const bucketText = (bucket: CellBucket): string => {
  const { word, partOf } = BUCKET_STYLES[bucket];
  return partOf === undefined ? word : `${BUCKET_STYLES[partOf].word}, ${word}`;
};

/** The buckets that are not empty, in order, with their counts. */
export const nonEmptyBuckets = (counts: BucketCounts): readonly (readonly [CellBucket, number])[] =>
  ORDER.flatMap((bucket) => {
    const count = counts[bucket] ?? 0;
    return count === 0 ? [] : [[bucket, count] as const];
  });

/** Formats counts as `3 healthy (2 outdated), 1 booting`, with the totals that `group describe` shows. */
export const bucketCountsText = (counts: BucketCounts): string => {
  const filled = nonEmptyBuckets(counts);
  const texts = ORDER.flatMap((bucket) => {
    if (BUCKET_STYLES[bucket].partOf !== undefined) return [];
    const parts = filled.filter(([part]) => BUCKET_STYLES[part].partOf === bucket);
    const total = parts.reduce((sum, [, count]) => sum + count, counts[bucket] ?? 0);
    const detail = parts.map(([part, count]) => `${count} ${BUCKET_STYLES[part].word}`).join(', ');
    return total === 0 ? [] : `${total} ${BUCKET_STYLES[bucket].word}${detail === '' ? '' : ` (${detail})`}`;
  });
  return texts.join(', ') || 'no instances';
};

/** How many cells are in each bucket. */
export const countBuckets = (cells: readonly CellBucket[]): BucketCounts => {
  const counts: Partial<Record<CellBucket, number>> = {};
  for (const bucket of cells) counts[bucket] = (counts[bucket] ?? 0) + 1;
  return counts;
};

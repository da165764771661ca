import type { CellCountsByStatus, InstanceCell, InstanceCellStatus } from '../../protocol.js';

/** A colour by meaning: `busy` is in progress, `bad` needs a person, `doubt` may need one, `still` is inactive. */
export type ColorTone = 'good' | 'busy' | 'bad' | 'doubt' | 'leave' | 'still';

interface BucketLook {
  readonly word: string;
  readonly tone: ColorTone;
  /** The broader status that this one is counted under, as `outdated` is under `healthy`. */
  readonly partOf?: InstanceCellStatus;
}

/** The label and colour of each instance status, in the order in which they are listed: from the least to the most severe. */
export const CELL_STATUS_STYLES: Readonly<Record<InstanceCellStatus, BucketLook>> = {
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

const ORDER = Object.keys(CELL_STATUS_STYLES) as readonly InstanceCellStatus[];

/** Returns an instance status's severity, which is higher the sooner an operator should look at such instances. */
export const cellStatusSeverity = (bucket: InstanceCellStatus): number => ORDER.indexOf(bucket);

/** A group or an instance, of which only this matters for the words: whether anything checks its software. */
type Checked = Pick<InstanceCell, 'unchecked'>;

/** Returns a status's word. An instance whose software nothing checks is only known to run. */
export const statusWord = (bucket: InstanceCellStatus, { unchecked }: Checked): string =>
  bucket === 'healthy' && unchecked ? 'running' : CELL_STATUS_STYLES[bucket].word;

/** Returns an instance's label, such as `booting`, or `healthy, outdated` for a status that is counted under a broader one. */
export const cellStatusLabel = (cell: Checked & Pick<InstanceCell, 'bucket'>): string => {
  const { partOf } = CELL_STATUS_STYLES[cell.bucket];
  return [...(partOf ? [partOf] : []), cell.bucket].map((bucket) => statusWord(bucket, cell)).join(', ');
};

/** Returns the instance statuses whose count is above zero, in display order, with their counts. */
export const nonZeroStatusCounts = (
  counts: CellCountsByStatus,
): readonly (readonly [InstanceCellStatus, number])[] =>
  ORDER.flatMap((bucket) => {
    const count = counts[bucket] ?? 0;
    return count === 0 ? [] : [[bucket, count] as const];
  });

/** Formats counts as `3 healthy (2 outdated), 1 booting`, with the totals that `group describe` shows. */
export const formatCellStatusCounts = (counts: CellCountsByStatus, group: Checked = {}): string => {
  const filled = nonZeroStatusCounts(counts);
  const texts = ORDER.flatMap((bucket) => {
    if (CELL_STATUS_STYLES[bucket].partOf !== undefined) return [];
    const parts = filled.filter(([part]) => CELL_STATUS_STYLES[part].partOf === bucket);
    const total = parts.reduce((sum, [, count]) => sum + count, counts[bucket] ?? 0);
    const detail = parts.map(([part, count]) => `${count} ${CELL_STATUS_STYLES[part].word}`).join(', ');
    return total === 0 ? [] : `${total} ${statusWord(bucket, group)}${detail === '' ? '' : ` (${detail})`}`;
  });
  return texts.join(', ') || 'no instances';
};

/** Counts a group's cells by status. */
export const tallyCellStatuses = (cells: readonly InstanceCellStatus[]): CellCountsByStatus => {
  const counts: Partial<Record<InstanceCellStatus, number>> = {};
  for (const bucket of cells) counts[bucket] = (counts[bucket] ?? 0) + 1;
  return counts;
};

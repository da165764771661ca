import { InvalidInputError, NotFoundError } from '../../core/base/errors.js';
import type { Instant } from '../../core/base/ids.js';
import type { GroupEvent } from '../../core/group/group-event.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { RECENT_REVISIONS_LISTED } from '../../core/revision/history.js';
import { type DesiredSizeStep, sizesInEvents } from '../../core/scaling/size-changes.js';
import { clampToSizeLimits, limitsWithLookAhead, type SizeLimits } from '../../core/scaling/size-limits.js';
import { declaredSize, type Revision, scalesOnLoadOrAlarms } from '../../core/spec/group-spec.js';
import { loadRevision } from '../load-revision.js';
import type { Runtime } from '../runtime.js';
import { revisionAtCurrentSize, sizeLimitsInForce } from '../window/limits-in-force.js';

export const MAX_HISTORY_EVENTS = 1_000;
/** The maximum number of schedule transitions that are computed for one revision. */
const MAX_CHANGES = 1_000;

/**
 * Returns a function that gives the group's desired size in any minute since `from`. Minutes are counted from 1970. The size is
 * `NaN` where the group's revisions and events do not reach back.
 */
export const readPastSizes = async (
  runtime: Runtime,
  record: GroupRecord,
  from: Instant,
): Promise<(minute: number) => number> => {
  const now = runtime.clock.now();
  const periods = await readRevisionPeriods(runtime, record, from, now);
  const events = await runtime.store.events(record.id, { limit: MAX_HISTORY_EVENTS, now });
  const sizes = desiredSizesInPeriods(record, periods, events, now);
  const isCut =
    events.length >= MAX_HISTORY_EVENTS &&
    periods.some(({ revision }) => scalesOnLoadOrAlarms(revision.spec.scaling));
  const known = isCut ? (events[0]?.time ?? from) : from;
  return (minute) =>
    (minute * 60_000 < known ? undefined : sizes.findLast(({ at }) => at <= minute * 60_000)?.size) ??
    Number.NaN;
};

/** A revision and the period in which it was current. */
interface RevisionPeriod {
  readonly revision: Revision;
  readonly from: Instant;
  readonly until: Instant;
}

/**
 * Returns each revision with the period in which it was current, oldest first. Revisions that are no longer stored, or no longer
 * parse, are skipped.
 */
export const readRevisionPeriods = async (
  runtime: Runtime,
  { id, history }: GroupRecord,
  from: Instant,
  until: Instant,
): Promise<readonly RevisionPeriod[]> => {
  const found: RevisionPeriod[] = [];
  for (const [index, entry] of history.entries()) {
    const end = history[index - 1]?.at ?? until;
    // Only the most recent revisions are used, because the history has gaps beyond them, so the end of an older revision is
    // unknown.
    if (end <= from || index >= RECENT_REVISIONS_LISTED) break;
    const revision = await revisionIfStored(runtime, {
      id,
      specHash: entry.specHash,
      revision: entry.number,
    });
    if (revision !== undefined) found.unshift({ revision, from: Math.max(from, entry.at), until: end });
  }
  return found;
};

const revisionIfStored = async (
  runtime: Runtime,
  wanted: Parameters<typeof loadRevision>[1],
): Promise<Revision | undefined> => {
  try {
    return await loadRevision(runtime, wanted);
  } catch (error) {
    if (error instanceof InvalidInputError || error instanceof NotFoundError) return undefined;
    throw error;
  }
};

export const sizeLimitsInPeriod = ({
  revision,
  from,
  until,
}: RevisionPeriod): readonly (SizeLimits & { readonly at: Instant })[] => {
  const found: (SizeLimits & { readonly at: Instant })[] = [];
  for (let at = from; at < until && found.length < MAX_CHANGES; ) {
    const limits = sizeLimitsInForce(revision.spec.scaling, at);
    if (limits === undefined) break;
    found.push({ ...limits, at });
    at = limits.changesAt ?? until;
  }
  return found;
};

/**
 * Returns the group's desired sizes over these periods. Sizes that follow a load come from events; other sizes are computed from
 * the spec and its schedules.
 */
export const desiredSizesInPeriods = (
  record: GroupRecord,
  periods: readonly RevisionPeriod[],
  events: readonly GroupEvent[],
  now: Instant,
): readonly DesiredSizeStep[] =>
  periods.flatMap((period): readonly DesiredSizeStep[] => {
    const { revision, from, until } = period;
    const declared = declaredSize(revision.spec.allocation);
    if (!scalesOnLoadOrAlarms(revision.spec.scaling)) {
      const limits = sizeLimitsInPeriod(period);
      if (limits.length === 0) return [{ at: from, size: declared }];
      let size = 0;
      return limits.map((limit) => {
        size = clampToSizeLimits(declared, limitsWithLookAhead(limit, size));
        return { at: limit.at, size };
      });
    }
    const present = declaredSize(revisionAtCurrentSize(revision, now, record).spec.allocation);
    return sizesInEvents(events, from, present).filter(({ at }) => at < until);
  });

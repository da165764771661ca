import type { InstanceCellStatus, TimelineEvent } from '../../protocol.js';

/** A time in which a member's health stayed the same. */
export interface HealthSpan {
  readonly bucket: InstanceCellStatus;
  readonly from: number;
  readonly until: number;
  readonly reason: string;
}

/** The status that a member has after each kind of event. */
const BUCKET_AFTER: ReadonlyMap<string, InstanceCellStatus> = new Map([
  ['instance.launched', 'booting'],
  ['instance.started', 'booting'],
  ['instance.prepared', 'warm'],
  ['instance.adopted', 'unknown'],
  ['instance.healthy', 'healthy'],
  ['instance.unhealthy', 'unhealthy'],
  ['instance.unknown', 'unknown'],
  ['instance.draining', 'leaving'],
  ['instance.retained', 'standby'],
  ['instance.destroyed', 'terminating'],
  ['instance.gone', 'terminating'],
]);

/** A member's health from its first loaded event until now. Events and spans are oldest first. */
export const healthSpans = (
  events: readonly TimelineEvent[],
  member: string,
  now: number,
): readonly HealthSpan[] => {
  const changes: Omit<HealthSpan, 'until'>[] = [];
  let beforeDrain: InstanceCellStatus | undefined;
  for (const { event, instance, instances, time, reason } of events) {
    if (instance !== member && !instances?.includes(member)) continue;
    const bucket = event === 'instance.kept' ? beforeDrain : BUCKET_AFTER.get(event);
    if (bucket === undefined || bucket === changes.at(-1)?.bucket) continue;
    if (bucket !== 'leaving') beforeDrain = bucket;
    changes.push({
      bucket,
      from: time,
      reason: event === 'instance.launched' ? `launched (${reason})` : reason,
    });
  }
  return changes.map((change, index) => ({
    ...change,
    until: changes[index + 1]?.from ?? Math.max(now, change.from),
  }));
};

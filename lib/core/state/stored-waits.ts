import type { InstanceId, Instant } from '../base/ids.js';
import type { PendingWork, WaitingWork, WaitReason } from '../wait.js';

export const MAX_STORED_WAITS = 10;
export const MAX_NAMED_IN_WAIT = 3;
/**
 * The maximum length of the description of postponed work, such as a launch that names its pets. A longer description is not
 * stored.
 */
const MAX_WAIT_TEXT_LENGTH = 80;

/** A summary of the postponed work with the same cause and reason, as stored in the group's status. */
export interface StoredWait extends Pick<PendingWork, 'kind' | 'cause' | 'count'> {
  readonly reason: WaitReason;
  /** The IDs of the first few members that wait. */
  readonly instances?: readonly InstanceId[];
  /** A description of the postponed work; set only if `instances` names no member. */
  readonly what?: string;
  /** The explanation of the first wait. */
  readonly why: string;
  /** The earliest known time at which one of these waits ends. */
  readonly until?: Instant;
  readonly polled?: true;
  readonly blocked?: true;
  /** The group's status lines mention this wait too. */
  readonly listed?: true;
}

/** Groups a plan's waits by cause and reason. Waits that need an operator come first, and quiet ones last. */
export const summarizeWaits = (waits: readonly WaitingWork[]): readonly StoredWait[] => {
  const rank = ({ kind, quiet }: WaitingWork) => (kind === 'blocked' ? 0 : quiet ? 2 : 1);
  const groups = new Map<string, [WaitingWork, ...WaitingWork[]]>();
  for (const wait of waits.toSorted((a, b) => rank(a) - rank(b))) {
    const key = `${wait.work.kind} ${wait.work.cause} ${wait.reason}`;
    const known = groups.get(key);
    if (known === undefined) groups.set(key, [wait]);
    else known.push(wait);
  }
  return [...groups.values()].slice(0, MAX_STORED_WAITS).map(summaryOf);
};

const summaryOf = (all: readonly [WaitingWork, ...WaitingWork[]]): StoredWait => {
  const [{ work, what, reason, why, kind, quiet }] = all;
  const instances = all.flatMap((it) => it.work.instances ?? []).slice(0, MAX_NAMED_IN_WAIT);
  const until = all.reduce((first, { ends }) => Math.min(first, ends.at ?? first), Number.POSITIVE_INFINITY);
  const isShort = instances.length === 0 && all.length === 1 && what.length <= MAX_WAIT_TEXT_LENGTH;
  return {
    kind: work.kind,
    cause: work.cause,
    count: all.reduce((sum, it) => sum + it.work.count, 0),
    reason,
    why,
    ...(instances.length > 0 && { instances }),
    ...(isShort && work.kind !== 'terminate' && { what }),
    ...(Number.isFinite(until) && { until }),
    ...(all.some(({ ends }) => ends.poll) && { polled: true }),
    ...(kind === 'blocked' && { blocked: true }),
    ...(!quiet && { listed: true }),
  };
};

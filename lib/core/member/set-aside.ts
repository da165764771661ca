import type { Actor } from '../access/actor.js';
import type { InstanceId, Instant } from '../base/ids.js';
import { type ClockOrInstant, hasReached } from '../base/plan-clock.js';
import { type InstanceRecord, isLiveMember } from './instance.js';
import { applyMemberEvent } from './transition.js';

/**
 * How a user can set a member aside. `protected`: it stays in service and is repaired, but no scale-in, rollout, lifetime or EC2
 * recommendation terminates it. `standby`: it is out of service and is not terminated, whatever its state; in a group of cattle
 * another instance takes its place meanwhile. `detached`: it leaves service in the same way, then leaves its group and keeps running
 * unmanaged.
 */
export const SET_ASIDE_KINDS = ['protected', 'standby', 'detached'] as const;
export type SetAsideKind = (typeof SET_ASIDE_KINDS)[number];

/**
 * A user's request to protect a member, put it in standby or detach it, or the record that it is retained after a failed hook. A
 * user's request always expires.
 */
export interface SetAsideEntry {
  readonly instance: InstanceId;
  readonly as: SetAsideKind;
  /** The user's text, of at most `MAX_ASIDE_REASON_LENGTH` characters. */
  readonly reason: string;
  readonly at: Instant;
  readonly until: Instant;
  readonly by?: Actor;
  /** For `standby` and `detached`: when a pass took the member out of service. It stays in service until the budget allows that. */
  readonly since?: Instant;
  /** For `standby`: its `BeforeEnd` hook has failed, and only its termination ends the entry. */
  readonly retained?: true;
  /** For `detached`: the instance has left its group. The entry is kept until the instance terminates or is taken back. */
  readonly left?: true;
  /** The last EC2 read did not show this detached instance. The next read, at `until`, decides whether it is gone. */
  readonly unseen?: true;
}

/** The maximum characters of a reason. It is repeated in status and events, and the group's item holds 400 KB. */
export const MAX_ASIDE_REASON_LENGTH = 200;

/** The maximum number of protected, standby and detached members that a group's item records. */
export const MAX_SET_ASIDE_ENTRIES = 50;

const HOUR_MS = 3_600_000;
export const DEFAULT_SET_ASIDE_MS = 24 * HOUR_MS;

/** The unexpired entries of one kind, by instance. */
export const activeSetAsideEntries = (
  aside: readonly SetAsideEntry[] | undefined,
  as: SetAsideKind,
  now: ClockOrInstant,
): ReadonlyMap<InstanceId, SetAsideEntry> =>
  new Map(
    (aside ?? [])
      .filter((it) => it.as === as && !hasReached(now, it.until))
      .map((it) => [it.instance, it] as const),
  );

/** The members that are, or are to be, out of service. A detachment does not end when its entry expires. */
export const outOfServiceEntries = (
  aside: readonly SetAsideEntry[] | undefined,
  now: ClockOrInstant,
): ReadonlyMap<InstanceId, SetAsideEntry> =>
  new Map(
    (aside ?? [])
      .filter(({ as, until }) => as === 'detached' || (as === 'standby' && !hasReached(now, until)))
      .map((it) => [it.instance, it] as const),
  );

/** The entries that the status shows, grouped by kind. */
export const groupSetAsideEntriesByKind = (
  aside: readonly SetAsideEntry[] | undefined,
  there: ReadonlySet<InstanceId>,
  now: ClockOrInstant,
): readonly (readonly SetAsideEntry[])[] =>
  SET_ASIDE_KINDS.map((as) =>
    (aside ?? []).filter(
      (it) =>
        it.as === as &&
        !it.retained &&
        (it.left || (there.has(it.instance) && (as === 'detached' || !hasReached(now, it.until)))) &&
        (as === 'protected' || it.since !== undefined),
    ),
  ).filter((all) => all.length > 0);

/**
 * Returns the records with their `standby` flags updated from users' requests. A member that returns from standby counts as
 * restarted: its health is unknown, and the instance that covered for it is kept until the member is healthy.
 */
export const applyStandby = (
  records: readonly InstanceRecord[],
  aside: readonly SetAsideEntry[] | undefined,
  now: Instant,
): readonly InstanceRecord[] => {
  if (aside === undefined && !records.some(({ standby }) => standby)) return records;
  const standing = outOfServiceEntries(aside, now);
  return records.map((record) => {
    const stands = standing.get(record.id)?.since !== undefined;
    // A terminated member keeps its standby flag. Clearing it would make the member's old failure count towards the repair circuit
    // breaker.
    if (stands === (record.standby === true) || !isLiveMember(record)) return record;
    const begun = standing.get(record.id)?.retained ? 'retained' : 'standby-begun';
    return applyMemberEvent(record, { kind: stands ? begun : 'standby-ended' }, now);
  });
};

const WORDS: Readonly<Record<SetAsideKind, string>> = {
  protected: 'protected',
  standby: 'in standby',
  detached: 'detached',
};
export const describeSetAsideKind = (as: SetAsideKind): string => WORDS[as];

/** Describes an entry, such as `protected until 2026-06-01T12:00:00.000Z (a long job)`. */
export const describeSetAsideEntry = ({ as, until, reason, retained }: SetAsideEntry): string =>
  retained
    ? `retained (${reason})`
    : `${describeSetAsideKind(as)} until ${new Date(until).toISOString()} (${reason})`;

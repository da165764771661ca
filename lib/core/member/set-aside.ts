import type { Actor } from '../access/actor.js';
import type { InstanceId, Instant } from '../base/ids.js';
import { type Now, reached } from '../base/plan-clock.js';
import { type InstanceRecord, isPresent } from './instance.js';
import { transition } from './transition.js';

/**
 * How a user can set a member aside. `protected`: it stays in service and is repaired, but no scale-in, rollout, lifetime or EC2
 * recommendation terminates it. `standby`: it is out of service and is not terminated, whatever its state; in a group of cattle
 * another instance takes its place meanwhile. `detached`: it leaves service in the same way, then leaves its group and keeps running
 * unmanaged.
 */
export const ASIDE_AS = ['protected', 'standby', 'detached'] as const;
export type AsideAs = (typeof ASIDE_AS)[number];

/** A member that a user has set aside, or that is retained. A user's entry always expires. */
export interface SetAside {
  readonly instance: InstanceId;
  readonly as: AsideAs;
  /** The user's text, of at most `LONGEST_ASIDE_REASON` characters. */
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
  /** With `left`: the last read did not show the instance. The next read, at `until`, decides whether it is gone. */
  readonly unseen?: true;
}

/** The maximum characters of a reason. It is repeated in status and events, and the group's item holds 400 KB. */
export const LONGEST_ASIDE_REASON = 200;

/** The maximum number of such entries in a group's item. */
export const MOST_ASIDE = 50;

const HOUR_MS = 3_600_000;
export const ASIDE_FOR_MS = 24 * HOUR_MS;

/** The unexpired entries of one kind, by instance. */
export const asideNow = (
  aside: readonly SetAside[] | undefined,
  as: AsideAs,
  now: Now,
): ReadonlyMap<InstanceId, SetAside> =>
  new Map(
    (aside ?? [])
      .filter((it) => it.as === as && !reached(now, it.until))
      .map((it) => [it.instance, it] as const),
  );

/** The members that are, or are to be, out of service. A detachment does not end when its entry expires. */
export const outOfServiceNow = (
  aside: readonly SetAside[] | undefined,
  now: Now,
): ReadonlyMap<InstanceId, SetAside> =>
  new Map(
    (aside ?? [])
      .filter(({ as, until }) => as === 'detached' || (as === 'standby' && !reached(now, until)))
      .map((it) => [it.instance, it] as const),
  );

/** The entries that the status shows, grouped by kind. */
export const asideInStatus = (
  aside: readonly SetAside[] | undefined,
  there: ReadonlySet<InstanceId>,
  now: Now,
): readonly (readonly SetAside[])[] =>
  ASIDE_AS.map((as) =>
    (aside ?? []).filter(
      (it) =>
        it.as === as &&
        !it.retained &&
        (it.left || (there.has(it.instance) && (as === 'detached' || !reached(now, it.until)))) &&
        (as === 'protected' || it.since !== undefined),
    ),
  ).filter((all) => all.length > 0);

/**
 * Marks the members in standby. A member back from standby counts as restarted: its health is unchecked, and its stand-in is not
 * surplus until it is healthy.
 */
export const applyStandby = (
  records: readonly InstanceRecord[],
  aside: readonly SetAside[] | undefined,
  now: Instant,
): readonly InstanceRecord[] => {
  if (aside === undefined && !records.some(({ standby }) => standby)) return records;
  const standing = outOfServiceNow(aside, now);
  return records.map((record) => {
    const stands = standing.get(record.id)?.since !== undefined;
    // The end of a terminated member's standby would make an old failure count for the breaker.
    if (stands === (record.standby === true) || !isPresent(record)) return record;
    const begun = standing.get(record.id)?.retained ? 'retained' : 'standby-begun';
    return transition(record, { kind: stands ? begun : 'standby-ended' }, now);
  });
};

const WORDS: Readonly<Record<AsideAs, string>> = {
  protected: 'protected',
  standby: 'in standby',
  detached: 'detached',
};
export const asideWord = (as: AsideAs): string => WORDS[as];

/** `protected until 2026-06-01T12:00:00.000Z (a long job)`. */
export const asideText = ({ as, until, reason, retained }: SetAside): string =>
  retained ? `retained (${reason})` : `${asideWord(as)} until ${new Date(until).toISOString()} (${reason})`;

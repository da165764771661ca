import type { Instant } from '../../core/base/ids.js';

/** The leadership of a majority-based cluster, as plain JSON. */
export type SimulatedLeadership =
  | { readonly kind: 'leads'; readonly leader: string; readonly since: Instant }
  /** A majority is reachable, and the election completes at `until`. */
  | { readonly kind: 'electing'; readonly since: Instant; readonly until: Instant }
  /** No majority is reachable. */
  | { readonly kind: 'lost'; readonly since: Instant };

export interface ElectionVoter {
  readonly name: string;
  readonly reachable: boolean;
}

/** A software's election times, in milliseconds. */
export interface ElectionTimes {
  /** The time from the loss of the leader until the next one leads. */
  readonly electionMs: number;
  /** The time from the return of a majority until a member leads. */
  readonly returnMs: number;
  /**
   * The winner among reachable voters: the highest name, or the oldest member.
   * @default longest
   */
  readonly wins?: 'highest' | 'longest';
}

/**
 * The next leadership state for these voters, which are in join order. Call it whenever reachability changes, so that
 * election times count from the change. Extra calls are harmless.
 */
export const nextLeadership = (
  before: SimulatedLeadership,
  voters: readonly ElectionVoter[],
  now: Instant,
  times: ElectionTimes,
): SimulatedLeadership => {
  const here = voters.filter(({ reachable }) => reachable).map(({ name }) => name);
  if (here.length < majorityOfVoters(voters.length))
    return before.kind === 'lost' ? before : { kind: 'lost', since: now };
  if (before.kind === 'lost') return elect({ since: now, until: now + times.returnMs }, here, now, times);
  if (before.kind === 'leads') {
    if (here.includes(before.leader)) return before;
    return elect({ since: now, until: now + times.electionMs }, here, now, times);
  }
  return elect(before, here, now, times);
};

export const majorityOfVoters = (voters: number): number => Math.floor(voters / 2) + 1;

const elect = (
  { since, until }: { readonly since: Instant; readonly until: Instant },
  here: readonly string[],
  now: Instant,
  { wins }: ElectionTimes,
): SimulatedLeadership => {
  const leader = wins === 'highest' ? [...here].sort().at(-1) : here[0];
  return now < until || leader === undefined
    ? { kind: 'electing', since, until }
    : { kind: 'leads', leader, since: until };
};

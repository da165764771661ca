import type { Instant } from '../base/ids.js';
import { type ClockOrInstant, hasReached } from '../base/plan-clock.js';
import type { HealthReport, HookAnswer, HookWait, InstanceRecord } from './instance.js';

/** The user's lifecycle hooks, by their keys in `Hooks`. */
export const HOOK_NAMES = ['BeforeService', 'BeforeEnd'] as const;
export type HookName = (typeof HOOK_NAMES)[number];

interface Hook {
  /** How long to wait for an answer. The wait is always bounded. */
  readonly timeoutSeconds: number;
  /** The ARN of a Lambda function that is invoked in addition to publishing the event. */
  readonly function?: string;
}

export interface BeforeServiceHook extends Hook {
  /** Whether a new instance fails or enters service when no answer comes. */
  readonly onTimeout: 'fail' | 'continue';
}

export interface BeforeEndHook extends Hook {
  /** An instance whose hook fails or times out is retained instead of terminated. */
  readonly retains?: true;
}

/** The record field that holds the answer to each hook. */
export const HOOK_ANSWER_FIELDS = {
  BeforeService: 'serviceAnswer',
  BeforeEnd: 'endAnswer',
} as const satisfies Record<HookName, HookField>;

/** The record fields for hooks. They can be written without the lease. */
export const HOOK_FIELDS = [
  'serviceWait',
  'serviceAnswer',
  'endAnswer',
] as const satisfies (keyof InstanceRecord)[];
export type HookField = (typeof HOOK_FIELDS)[number];

/** The maximum characters of an answer's reason, which is repeated in orders and events. */
export const MAX_HOOK_REASON_LENGTH = 200;

/** A wait lasts at most this many timeouts, however often it is extended. */
const MAX_TIMEOUTS = 3;

/**
 * Returns the answer if it belongs to this wait. An answer that arrived before any wait began counts; an answer to an earlier wait
 * does not.
 */
export const answerToHookWait = (
  { token }: Pick<HookWait, 'token'>,
  answer: HookAnswer | undefined,
): HookAnswer | undefined => (answer?.token === undefined || answer.token === token ? answer : undefined);

/** A wait whose timeout has started. */
export type BegunHookWait = HookWait & { readonly at: Instant };

export const hasHookWaitBegun = (hook: HookWait | undefined): hook is BegunHookWait => hook?.at !== undefined;

/** Whether the wait has begun and no outcome is recorded yet. */
export const isHookWaitOpen = (hook: HookWait | undefined): hook is BegunHookWait =>
  hasHookWaitBegun(hook) && hook.over === undefined;

/** When a wait times out without a further answer. The answer `more` grants one timeout from the time that it was given. */
export const hookTimesOutAt = (wait: BegunHookWait, lastAnswer: HookAnswer | undefined): Instant => {
  const timeout = wait.timeoutSeconds * 1000;
  const answer = answerToHookWait(wait, lastAnswer);
  if (answer?.result !== 'more') return wait.at + timeout;
  return Math.max(wait.at + timeout, Math.min(answer.at + timeout, wait.at + MAX_TIMEOUTS * timeout));
};

type Member = Pick<InstanceRecord, 'everHealthy' | 'adoptedUnder' | 'serviceWait' | 'serviceAnswer'>;

/**
 * The state of a member's `BeforeService` hook. `open`: nothing blocks the member, because the hook was answered, or the member has
 * been healthy before or was adopted. `unasked`: the hook is invoked once the flavor reports the member healthy.
 */
export type ServiceHookState =
  | { readonly kind: 'open' | 'unasked' }
  | { readonly kind: 'waiting'; readonly until: Instant }
  | { readonly kind: 'failed'; readonly at: Instant; readonly reason: string };

const OPEN: ServiceHookState = { kind: 'open' };

export const serviceHookState = (
  hook: BeforeServiceHook | undefined,
  { everHealthy, adoptedUnder, serviceWait: wait, serviceAnswer }: Member,
  now: ClockOrInstant,
): ServiceHookState => {
  if (hook === undefined || everHealthy || adoptedUnder !== undefined) return OPEN;
  const answer = wait === undefined ? serviceAnswer : answerToHookWait(wait, serviceAnswer);
  if (answer?.result === 'done') return OPEN;
  if (answer?.result === 'fail') {
    const words = answer.reason === undefined ? '' : `: ${answer.reason}`;
    return { kind: 'failed', at: answer.at, reason: `its hook BeforeService failed${words}` };
  }
  if (!hasHookWaitBegun(wait)) return { kind: 'unasked' };
  const until = hookTimesOutAt(wait, serviceAnswer);
  if (!hasReached(now, until)) return { kind: 'waiting', until };
  return hook.onTimeout === 'continue'
    ? OPEN
    : { kind: 'failed', at: until, reason: 'its hook BeforeService was not answered in time' };
};

/**
 * Returns the health report that replaces `healthy` while the `BeforeService` hook is pending or has failed. A pending hook gives
 * `unknown`, so that waiting never causes a termination.
 */
export const serviceHookHealthReport = (state: ServiceHookState): HealthReport | undefined => {
  if (state.kind === 'open') return undefined;
  if (state.kind === 'failed') return { health: 'unhealthy', reason: state.reason };
  const until = state.kind === 'waiting' ? ` until ${new Date(state.until).toISOString()}` : '';
  return { health: 'unknown', reason: `waits for its hook BeforeService${until}`, unanswered: true };
};

/** How long the member has waited for its hook. That time does not count against its time to become healthy. */
export const hookWaitedMs = (
  { serviceWait: wait, serviceAnswer }: Pick<Member, 'serviceWait' | 'serviceAnswer'>,
  now: Instant,
): number => {
  if (!hasHookWaitBegun(wait)) return 0;
  const answer = answerToHookWait(wait, serviceAnswer);
  const answered = answer === undefined || answer.result === 'more' ? now : answer.at;
  return Math.max(0, Math.min(now, answered, hookTimesOutAt(wait, serviceAnswer)) - wait.at);
};

/** The time reserved for the flavor's clean-up before EC2 interrupts an instance. */
export const DRAIN_BEFORE_INTERRUPTION_MS = 20_000;

/** When EC2 will interrupt the member; `undefined` if it has announced no interruption. */
export const interruptionAt = (member: Pick<InstanceRecord, 'leavingBy'> | undefined): Instant | undefined =>
  member?.leavingBy?.kind === 'interruption' ? member.leavingBy.at : undefined;

/** When the wait for `BeforeEnd` ends without a further answer: at its timeout, or earlier if EC2 interrupts the member. */
export const beforeEndHookTimesOutAt = (wait: BegunHookWait, member: InstanceRecord | undefined): Instant =>
  Math.min(hookTimesOutAt(wait, member?.endAnswer), interruptionAt(member) ?? Number.POSITIVE_INFINITY);

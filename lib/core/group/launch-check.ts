import type { Instant, LogicalId } from '../base/ids.js';
import { type ClockOrInstant, hasReached } from '../base/plan-clock.js';
import { type Cause, causeResource, configKeyOfCause } from '../problem/cause.js';

/** Why EC2 would refuse a group's launches. */
export interface LaunchCheckRefusal {
  readonly why: string;
  readonly cause: Cause;
  /**
   * Which combinations of subnet and instance type EC2 refuses. `all`: every one. `some`: at least one works. `unknown`: none was
   * found to work, but not all were checked.
   */
  readonly extent: 'all' | 'some' | 'unknown';
  readonly missingSubnets: readonly string[];
  /** The pet whose own launch is refused, although that of another is accepted. Later checks repeat its launch. */
  readonly slot?: LogicalId;
}

/** The answer to "could this group replace its instances?" (docs/internals/protocol/orders.md#launch-checks). */
export interface LaunchCheckVerdict {
  /** Identifies the revision's launch settings that were checked; see `launchCheckKey`. */
  readonly key: string;
  readonly result: 'accepted' | 'inconclusive' | LaunchCheckRefusal;
}

/** The stored result of the launch checks; absent while they pass. */
export interface LaunchCheck {
  readonly key: string;
  /** The refusal that the checks have found. It is `confirmed` once a second check has found it too. */
  readonly refusal?: LaunchCheckRefusal & { readonly since: Instant; readonly confirmed: boolean };
  readonly inconclusiveSince?: Instant;
}

/** A new resource can be refused until it has propagated, so only a refusal that lasts this long is reported. */
const CONFIRM_MS = 2 * 60_000;
const INCONCLUSIVE_MS = 60 * 60_000;

/** Whether the launch checks have been inconclusive for an hour. They then neither warn nor delay a replacement. */
export const hasLaunchCheckExpired = (check: LaunchCheck | undefined, now: ClockOrInstant): boolean =>
  hasReached(now, launchCheckExpiresAt(check));

export const launchCheckExpiresAt = (check: LaunchCheck | undefined): Instant =>
  (check?.inconclusiveSince ?? Number.POSITIVE_INFINITY) + INCONCLUSIVE_MS;

/** The stored result after a verdict; the same object if nothing has changed. `isAwaited`: a replacement waits for the verdict. */
export const launchCheckAfterVerdict = (
  stored: LaunchCheck | undefined,
  { key, result }: LaunchCheckVerdict,
  isAwaited: boolean,
  now: Instant,
): LaunchCheck | undefined => {
  const before = stored?.key === key ? stored : undefined;
  if (result === 'accepted') return undefined;
  if (result === 'inconclusive') {
    if (before === undefined && !isAwaited) return undefined;
    const inconclusiveSince = before?.inconclusiveSince;
    if (inconclusiveSince === undefined) return { ...before, key, inconclusiveSince: now };
    return before?.refusal !== undefined && hasLaunchCheckExpired(before, now)
      ? { key, inconclusiveSince }
      : before;
  }
  const since = before?.refusal?.since ?? now;
  const refusal = { ...result, since, confirmed: hasReached(now, since + CONFIRM_MS) };
  const isSame =
    before?.refusal !== undefined &&
    before.inconclusiveSince === undefined &&
    identityOf(before.refusal) === identityOf(refusal);
  return isSame ? before : { key, refusal };
};

/**
 * Returns a text by which two refusals are compared. EC2's message is left out, because that of a denied permission differs in each
 * answer.
 */
const identityOf = ({
  cause,
  extent,
  missingSubnets,
  slot,
  confirmed,
}: NonNullable<LaunchCheck['refusal']>): string =>
  JSON.stringify([
    cause.kind,
    configKeyOfCause(cause),
    causeResource(cause),
    extent,
    missingSubnets,
    slot,
    confirmed,
  ]);

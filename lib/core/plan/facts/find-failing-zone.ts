import { type ClockOrInstant, hasReached } from '../../base/plan-clock.js';
import type { ClassifiedMember } from '../../member/classify.js';
import { stopCause } from '../../member/instance.js';
import { countsTowardsGroupSize, runningSince, wasStartedAgain } from '../../member/standing.js';

/**
 * How long a member's health must be unknown before it counts towards a zone failure. One lost health check is enough to make it
 * unknown, so two more sweeps must confirm it.
 */
const SILENT_MS = 120_000;
/** A failure still counts for this long after Holdfast has terminated its member, as for the breaker. */
const REPAIRED_MS = 600_000;
/** Instances that are launched within this time count as launched together, since the orders of one plan are sent within it. */
const TOGETHER_MS = 60_000;

/** Whether the member is unhealthy or unknown, and neither a user's stop, its own shutdown, a drain nor a full volume explains that. */
export const isFailingUnexplained = (entry: ClassifiedMember): boolean =>
  (entry.bucket === 'unhealthy' || entry.bucket === 'unknown') && !isExplained(entry);

const isExplained = ({ member, bucket, standby, failedHook }: ClassifiedMember): boolean =>
  // A healthy member is classed as unknown only after an EC2 event reported its stop. It is not counted as failing until a read
  // shows who stopped it.
  (bucket === 'unknown' && member.health === 'healthy') ||
  member.excused === true ||
  standby !== undefined ||
  failedHook !== undefined ||
  (member.state === 'stopped' || member.state === 'stopping' ? stopCause(member) !== undefined : false);

/** Whether the member's last health check ran. A check that was denied or throttled says nothing about the member's zone. */
export const didHealthCheckRun = ({ member }: ClassifiedMember): boolean => member.unasked === undefined;

/**
 * The zone that all failures share, with the members that prove it: at least two, while the members elsewhere are healthy or new.
 * `known`: the zone that an earlier plan has found.
 */
export const findFailingZone = (
  members: readonly ClassifiedMember[],
  known: string | undefined,
  now: ClockOrInstant,
): { readonly zone: string; readonly failed: readonly ClassifiedMember[] } | undefined => {
  const suspects = members.filter(
    (entry) =>
      (isFailingUnexplained(entry) && didHealthCheckRun(entry)) || wasTerminatedWhileFailing(entry, known),
  );
  if (suspects.length < 2) return undefined;
  const live = suspects.filter(countsTowardsGroupSize);
  const zone = (live[0] ?? suspects.at(-1))?.member.zone;
  const isThere = ({ member }: ClassifiedMember) => member.zone === zone;
  if (zone === undefined || !live.every(isThere)) return undefined;
  // In a zone already known to fail, a healthy member elsewhere still counts as evidence while it is being removed, because it is
  // still running.
  const isPeer = ({ bucket, member }: ClassifiedMember) =>
    bucket === 'healthy' || (zone === known && bucket === 'leaving' && member.health === 'healthy');
  const peers = members.filter((entry) => isPeer(entry) && !isThere(entry));
  const lastBoot = members.reduce(
    (at, it) => (isThere(it) && it.member.everHealthy ? Math.max(at, it.member.launchedAt) : at),
    0,
  );
  const candidates = suspects.filter(
    (entry) =>
      isThere(entry) &&
      hasPeer(entry, peers, zone === known) &&
      (countsTowardsGroupSize(entry) || lastBoot < entry.member.healthSince),
  );
  if (candidates.length < 2) return undefined;
  const failed = candidates.filter((entry) => countsAsZoneFailure(entry, now));
  // A terminated unknown member only keeps its own zone failing. It must not hide the next zone that fails.
  const failsElsewhere = (entry: ClassifiedMember) =>
    !isThere(entry) && entry.member.health === 'unhealthy' && countsAsZoneFailure(entry, now);
  return failed.length < 2 || suspects.some(failsElsewhere) ? undefined : { zone, failed };
};

/**
 * Whether Holdfast terminated the member while it was failing. An unknown member counts only in the zone that is known to fail,
 * because it may have missed just one health check.
 */
const wasTerminatedWhileFailing = (entry: ClassifiedMember, known: string | undefined): boolean =>
  ['leaving', 'ending', 'gone'].includes(entry.bucket) &&
  (entry.member.destroyedByUs || entry.bucket === 'leaving') &&
  (entry.member.health === 'unhealthy' || (known !== undefined && isSilentIn(known, entry))) &&
  entry.member.everHealthy &&
  entry.member.leavingBy?.kind !== 'interruption' &&
  !entry.finished &&
  !isExplained(entry);

const isSilentIn = (zone: string, entry: ClassifiedMember): boolean =>
  entry.member.zone === zone && entry.member.health === 'unknown' && didHealthCheckRun(entry);

/**
 * Whether a healthy member in another zone has the same config as this failed member, which rules the config out as the cause. That
 * peer must have been running at the failure, or the zone repaired last would be blamed; if the member was never healthy, the peer
 * must be as new, since only booting may be broken. A zone already known to fail stays so when those peers are replaced.
 */
const hasPeer = (
  { member, outdated }: ClassifiedMember,
  peers: readonly ClassifiedMember[],
  isKnown: boolean,
): boolean =>
  peers.some(
    (peer) =>
      (isKnown
        ? outdated || !peer.outdated
        : peer.outdated === outdated && peer.member.configHash === member.configHash) &&
      (member.everHealthy
        ? isKnown || peer.member.launchedAt <= member.healthSince
        : peer.member.launchedAt >= member.launchedAt - TOGETHER_MS),
  );

const countsAsZoneFailure = (
  { bucket, member, graceEndsAt }: ClassifiedMember,
  now: ClockOrInstant,
): boolean => {
  if (bucket === 'unhealthy') return true;
  if (bucket !== 'unknown')
    return !hasReached(now, (member.endingSince ?? member.goneAt ?? Infinity) + REPAIRED_MS);
  const isBooting = wasStartedAgain(member) && member.healthSince <= runningSince(member) + TOGETHER_MS;
  return hasReached(now, isBooting ? graceEndsAt : member.healthSince + SILENT_MS);
};

import { type Now, reached } from '../base/plan-clock.js';
import type { Classified } from '../member/classify.js';
import { stopCause } from '../member/instance.js';
import { hasReturned, isStaying, runningSince } from '../member/standing.js';

/** One lost command makes a member unknown, so silence counts only after two more sweeps. */
const SILENT_MS = 120_000;
/** A failure still counts for this long after repair has terminated its member, as for the breaker. */
const REPAIRED_MS = 600_000;
/** The orders of one plan are sent within this time. */
const TOGETHER_MS = 60_000;

/** The member is unhealthy or unknown, and neither a user's stop, its own shutdown, a drain nor a full volume explains that. */
export const isFailing = (entry: Classified): boolean =>
  (entry.bucket === 'unhealthy' || entry.bucket === 'unknown') && !isExplained(entry);

const isExplained = ({ member, bucket, standby, failedHook }: Classified): boolean =>
  // Only an EC2 event makes a healthy member unknown. The read that confirms it shows who stopped the member.
  (bucket === 'unknown' && member.health === 'healthy') ||
  member.excused === true ||
  standby !== undefined ||
  failedHook !== undefined ||
  (member.state === 'stopped' || member.state === 'stopping' ? stopCause(member) !== undefined : false);

/** The zone that all failures share, with the members that prove it: at least two, while the members elsewhere are healthy or new. */
export const findFailingZone = (
  members: readonly Classified[],
  now: Now,
): { readonly zone: string; readonly failed: readonly Classified[] } | undefined => {
  const suspects = members.filter((entry) => isFailing(entry) || wasRepaired(entry));
  if (suspects.length < 2) return undefined;
  const live = suspects.filter(isStaying);
  const zone = (live[0] ?? suspects.at(-1))?.member.zone;
  const isThere = ({ member }: Classified) => member.zone === zone;
  if (zone === undefined || !live.every(isThere)) return undefined;
  const healthy = members.filter(({ bucket }) => bucket === 'healthy');
  const peers = healthy.filter((entry) => !isThere(entry));
  const lastBoot = healthy.reduce((at, it) => (isThere(it) ? Math.max(at, it.member.launchedAt) : at), 0);
  const candidates = suspects.filter(
    (entry) =>
      isThere(entry) && hasPeer(entry, peers) && (isStaying(entry) || lastBoot < entry.member.healthSince),
  );
  if (candidates.length < 2) return undefined;
  const failed = candidates.filter((entry) => counts(entry, now));
  if (failed.length < 2 || suspects.some((entry) => !isThere(entry) && counts(entry, now))) return undefined;
  return { zone, failed };
};

const wasRepaired = (entry: Classified): boolean =>
  ['leaving', 'ending', 'gone'].includes(entry.bucket) &&
  (entry.member.destroyedByUs || entry.bucket === 'leaving') &&
  entry.member.health === 'unhealthy' &&
  entry.member.everHealthy &&
  !entry.interrupted &&
  !entry.finished &&
  !isExplained(entry);

/**
 * A healthy member elsewhere rules out the config as the cause. For an instance that was never healthy it must be as new, since
 * something that only a boot needs may have broken.
 */
const hasPeer = ({ member, outdated }: Classified, peers: readonly Classified[]): boolean =>
  peers.some(
    (peer) =>
      (outdated || !peer.outdated) &&
      (member.everHealthy || peer.member.launchedAt >= member.launchedAt - TOGETHER_MS),
  );

const counts = ({ bucket, member, graceEndsAt }: Classified, now: Now): boolean => {
  if (bucket === 'unhealthy') return true;
  if (bucket !== 'unknown')
    return !reached(now, (member.endingSince ?? member.goneAt ?? Infinity) + REPAIRED_MS);
  const isBooting = hasReturned(member) && member.healthSince <= runningSince(member) + TOGETHER_MS;
  return reached(now, isBooting ? graceEndsAt : member.healthSince + SILENT_MS);
};

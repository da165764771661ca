/**
 * The members that do not work and get a stand-in, although no cause may terminate them yet. Grace, breaker and silence keep them as
 * before (docs/internals/protocol/replacement.md#why-an-instance-is-launched).
 */

import type { InstanceId, Instant } from '../base/ids.js';
import type { Classified } from '../member/classify.js';
import { isStaying } from '../member/standing.js';
import { hasNeverAnswered, isUnreached } from '../member/unreached.js';
import { isHalted, LAUNCH_SKEW_MS } from './breaker.js';
import { subnetsForStandIns } from './launch/silent-subnets.js';
import { canStandIn } from './remove/silent-members.js';
import type { Replacement } from './replacements.js';
import { type Situation, sizeOf } from './situation.js';

/** The orders of one plan are sent within this time. */
const TOGETHER_MS = 60_000;

/** At most as many as the group's size, so that a fault which also hits the stand-ins only doubles the group. */
export const keptMembers = (situation: Situation): Map<InstanceId, Replacement> => {
  const { members, zones, spec } = situation;
  const kept = inFailingZone(situation);
  const idle = canStandIn(situation)
    ? members.filter((entry) => isHalted(entry) || hasNeverAnswered(entry))
    : [];
  if (idle.length === 0) return kept;
  const lastLaunch = members.findLast(isStaying)?.member.launchedAt ?? 0;
  const subnetsFor = subnetsForStandIns(situation);
  for (const entry of idle) {
    const { id } = entry.member;
    const known = kept.get(id);
    if (known ? known.room !== undefined : zones.leaving.has(id) || kept.size >= sizeOf(situation)) continue;
    const { cause, note, isDue, since } = isHalted(entry)
      ? haltOf(situation, entry)
      : silenceOf(entry, subnetsFor(entry));
    if (isDue && spec.repair.enabled) kept.set(id, { cause, kept: true, room: 'beyond', note });
    // The evidence may end after the launch. Any later instance may be the stand-in, which must not make the member surplus.
    else if (!known && lastLaunch >= since) kept.set(id, { cause, kept: true });
  }
  return kept;
};

const inFailingZone = ({ failingZone }: Situation): Map<InstanceId, Replacement> =>
  new Map(
    [...(failingZone?.uncounted ?? [])].map((id) => [
      id,
      {
        cause: 'zone-failure',
        kept: true,
        ...(failingZone?.replaced.has(id) && {
          room: 'beyond',
          note: `failing in ${failingZone.stored.zone}`,
        }),
      },
    ]),
  );

interface Evidence extends Pick<Replacement, 'cause' | 'note'> {
  /** The member gets a stand-in now. */
  readonly isDue: boolean;
  /** The earliest launch time of its stand-in. */
  readonly since: Instant;
}

/** An instance that halts during its boot is a failed launch. The back-off counts it when its grace ends, so no stand-in comes sooner. */
const haltOf = (
  { breaker }: Situation,
  { member, proving, pastGrace, graceEndsAt }: Classified,
): Evidence => {
  const hasServed = member.everHealthy && !proving;
  return {
    cause: 'halted',
    note: 'stopped by a shutdown from within',
    isDue: hasServed || (pastGrace && breaker.holding),
    since: (hasServed ? member.healthSince : graceEndsAt) - LAUNCH_SKEW_MS,
  };
};

const silenceOf = (entry: Classified, subnets: ReadonlySet<string>): Evidence => ({
  cause: 'unreached',
  note: `never answered in ${entry.member.subnet}`,
  isDue: isUnreached(entry) && subnets.size > 0,
  since: entry.member.launchedAt + TOGETHER_MS,
});

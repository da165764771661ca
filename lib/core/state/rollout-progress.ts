/** Decides whether a rollout is stuck (docs/internals/protocol/rollouts.md#stuck-rollouts). */

import type { Instant } from '../base/ids.js';
import { type InstanceRecord, isLiveMember } from '../member/instance.js';
import { type DeclaredConfig, isOutdated } from '../member/outdated.js';
import type { LedgerOrder } from '../order.js';
import type { CommonCauseDetails } from '../problem/cause.js';
import type { StuckRolloutObstacle } from '../problem/cause-facts/stuck-facts.js';
import type { Rollout } from '../rollout.js';
import type { GroupSpec } from '../spec/group-spec.js';

/** A rollout is stuck after no progress for this many times the drain and health timeouts of one instance. */
const STUCK_TIMEOUT_MULTIPLE = 2;

/** What blocks a rollout, for the advice to operators. `why` is set if the rollout's own `waitsFor` text may not mention it. */
export type RolloutObstacle = StuckRolloutObstacle &
  Pick<CommonCauseDetails, 'calls'> & { readonly why?: string };

/**
 * The furthest point that a running rollout has reached. It is stored separately, because the rollout's own counts fall and rise
 * again with each retry.
 */
export interface RolloutProgress {
  /** The rollout's number, status, phase and checkpoint count, joined into one text. */
  readonly stage: string;
  /** The most verified members in that stage, and the fewest outdated ones since then. */
  readonly replaced: number;
  readonly outdated: number;
  /** The time from which a lack of progress is counted. */
  readonly at: Instant;
  readonly stuckSince?: Instant;
  readonly obstacle?: RolloutObstacle;
}

const stageOf = ({ number, status, phase, checkpoints }: Rollout): string =>
  `${number} ${status} ${phase} ${checkpoints}`;

/** The stored progress, unless the rollout has advanced since. */
export const progressIfUnchanged = (
  stored: RolloutProgress | undefined,
  rollout: Rollout,
): RolloutProgress | undefined =>
  stored?.stage === stageOf(rollout) && rollout.replaced <= stored.replaced ? stored : undefined;

/**
 * Returns a rollout's furthest progress, and whether it is stuck. `isMoving`: an outdated member of a sharded store has just
 * refused to leave, as it does until its shards have moved.
 */
export const nextRolloutProgress = (
  group: DeclaredConfig & {
    readonly orders: readonly LedgerOrder[];
    readonly status: { readonly rolloutProgress?: RolloutProgress };
  },
  rollout: Rollout,
  { updating }: Pick<GroupSpec, 'updating'>,
  records: readonly InstanceRecord[],
  now: Instant,
  isMoving = false,
): RolloutProgress => {
  const before = progressIfUnchanged(group.status.rolloutProgress, rollout);
  if (before?.stuckSince !== undefined) return before;
  const members = records.filter((it) => isLiveMember(it) && it.warm === undefined);
  const terminated = new Set(group.orders.flatMap((it) => (it.kind === 'destroy' ? it.instance : [])));
  const left = members.filter((it) => isOutdated(it, group) && !terminated.has(it.id)).length;
  const { replaced = rollout.replaced, outdated = left, at: earlier = rollout.progressedAt } = before ?? {};
  // A data copy or a move of shards counts as progress, because a separate problem reports one that takes too long.
  const at = left < outdated || isMoving || members.some(({ copy }) => copy !== undefined) ? now : earlier;
  const { waitUntil = 0, heldUntil = 0, heldSince, resumedAt, until = 0 } = rollout;
  const patience =
    STUCK_TIMEOUT_MULTIPLE * (updating.drainTimeoutSeconds + updating.healthTimeoutSeconds) * 1000;
  const dueAt = Math.max(at, waitUntil, heldUntil, resumedAt) + patience;
  // A drain or a boot that began in time may run until its own deadline, which a hook extends.
  const isAtWork =
    now < until &&
    (group.orders.some((it) => it.kind === 'drain' && it.at <= dueAt) ||
      members.some((it) => it.proving === rollout.id && it.launchedAt <= dueAt));
  const isStuck = now > dueAt && heldSince === undefined && !isAtWork;
  return {
    ...before,
    stage: stageOf(rollout),
    replaced,
    outdated: Math.min(left, outdated),
    at,
    ...(isStuck && { stuckSince: now }),
  };
};

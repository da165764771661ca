import { groupId } from '../../../lib/core/base/ids.js';
import { addQuotaRefusal } from '../../../lib/core/group/quota-refusal.js';
import { declaredSize } from '../../../lib/core/spec/group-spec.js';
import type { Situated } from './arbitrary-features.js';
import { type HistoryOption, withHistory } from './arbitrary-history.js';
import { crowdedOf } from './arbitrary-stand-ins.js';
import { booting, type Change, healthy, MINUTE, NOON, unhealthy, unknown, ZONES } from './planner-samples.js';
import { choicesOf } from './seeded-choices.js';

/** Groups with stand-ins on record in any zone and state, beside recovered members, empty places and a full quota. */
export const withSparesOf = (seed: number, option: HistoryOption = {}): Situated => {
  const { group, revision, observedAt } = crowdedOf(seed, { hasHistory: false });
  // Not covered: a plan that ends a failure beside the canary can launch one steady instance, which the next phase replaces at once.
  if (group.rollout?.phase === 'canary') return withSparesOf(seed + 1, option);
  const { oneIn, pick } = choicesOf(seed + 1);
  const before = observedAt(NOON);
  const hasStandIn = { cause: 'failed', size: declaredSize(revision.spec.allocation) } as const;
  const placed = before.members
    .filter(() => !oneIn(5))
    .map((it) =>
      it.health === 'healthy' && oneIn(4) ? { ...it, hasStandIn, healthSince: NOON - MINUTE } : it,
    );
  const spares = Array.from({ length: pick(1, 2, 3) }, (_, at) => {
    const [id, age] = [`i-s${at}`, pick(2, 12) * MINUTE];
    const change: Change = {
      ...pick(...ZONES),
      configHash: group.configHash,
      standIn: pick('early', 'early', 'probe', 'usual'),
    };
    return oneIn(3)
      ? pick(booting, unknown, unhealthy)(id, MINUTE, change)
      : healthy(id, { ...change, launchedAt: NOON - age, healthSince: NOON - age });
  });
  const observed = {
    ...before,
    members: [...placed, ...spares],
    ...(oneIn(4) && { quotaRefusals: addQuotaRefusal([], groupId('db'), { market: 'on-demand' }, NOON) }),
  };
  return withHistory({ group, revision, observedAt: () => observed }, seed, option);
};

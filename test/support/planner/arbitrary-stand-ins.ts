/** Groups of four to six cattle in which several kinds of stand-in meet, which `situatedOf` rarely has. */

import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import type { Situated } from './arbitrary-features.js';
import { type HistoryOption, withHistory } from './arbitrary-history.js';
import {
  type Change,
  count,
  groupOf,
  HOUR,
  halted,
  healthy,
  MINUTE,
  NOON,
  revisionOf,
  rolloutOf,
  terminated,
  unhealthy,
  unknown,
  unreached,
  V1,
  V2,
  ZONES,
} from './planner-samples.js';
import { choicesOf } from './seeded-choices.js';

export const crowdedOf = (seed: number, option: HistoryOption = {}): Situated => {
  const { oneIn, pick } = choicesOf(seed);
  const size = pick(4, 5, 6);
  const update = pick('none', 'none', 'rolling', 'rolling', 'opportunistic');
  const spot = oneIn(2);
  const maxSurge = pick(0, 1, 1, 2);
  const rebalance = seed % 4 === 0;
  const plain = revisionOf({
    size,
    pools: ZONES,
    hash: update === 'none' ? V1 : V2,
    repair: {
      launchFirst: pick(maxSurge > 0, undefined, undefined),
      maxUnhealthy: count(pick(1, 3)),
      ...(rebalance && { rebalance }),
    },
    updating: {
      maxSurge: count(maxSurge),
      maxUnavailable: count(maxSurge > 0 ? pick(0, 1) : 1),
      ...(update === 'opportunistic' && { strategy: 'opportunistic' }),
    },
    ...(oneIn(6) && { lifetimeSeconds: 24 * 3600 }),
    ...(spot && { spot: { onRebalance: pick('replace', 'replace', 'ignore'), sharePercent: pick(50, 100) } }),
  });
  const revision = { ...plain, number: update === 'none' ? 1 : 2 };
  const failsInZone = oneIn(4) ? pick(unhealthy, unknown) : undefined;
  const oneFailsIn = pick(3, 8, 100);
  const members = Array.from({ length: size + pick(0, 0, 0, 1) }, (_, at): InstanceRecord => {
    const id = `i-${at}`;
    const change: Change = {
      ...ZONES[rebalance ? (at < size ? at % 2 : 2) : at % 3],
      ...(rebalance && at === size && { standIn: 'probe' }),
      configHash: update !== 'none' && oneIn(3) ? V2 : V1,
      ...(spot && !oneIn(3) && { spot: true }),
      ...(oneIn(25) && { untagged: true }),
      ...(oneIn(6) && { leavingBy: { kind: 'advice', at: NOON - MINUTE, reason: 'rebalance' } }),
    };
    if (failsInZone && at % 3 === 0) return failsInZone(id, pick(5, 11) * MINUTE, change);
    return oneIn(oneFailsIn)
      ? pick(unhealthy, unknown, terminated, halted, unreached)(id, pick(5, 11) * MINUTE, change)
      : healthy(id, { ...change, launchedAt: NOON - pick(5, 6, 48) * HOUR });
  });
  const some = (n: number) => members.filter(({ goneAt }) => goneAt === undefined && oneIn(n));
  const rollout = rolloutOf({
    total: size,
    status: pick('running', 'running', 'running', 'paused'),
    ...pick({}, { phase: 'canary' }, { phase: 'canary-bake', waitUntil: NOON + HOUR, canaries: 1 } as const),
  });
  const request = { reason: 'job', at: NOON - HOUR, until: NOON + HOUR };
  const group = groupOf({
    configHash: revision.spec.configHash,
    revision: revision.number,
    ...(update === 'rolling' && { rollout, steady: { number: 1, specHash: plain.specHash, configHash: V1 } }),
    ...(oneIn(6) && { evacuations: [{ zone: 'b', ...request }] }),
    ...(oneIn(6) && { status: { ...groupOf().status, revision: revision.number, declared: size - 1 } }),
    aside: some(10).map(({ id }) => ({
      instance: id,
      as: pick('protected', 'protected', 'standby'),
      ...request,
    })),
    destroying: some(15).map(({ id }) => ({ instance: id, reason: 'named' })),
  } as Partial<GroupRecord>);
  const observed = {
    members,
    foreign: [],
    ...(update === 'rolling' && { steady: { ...plain, spec: { ...plain.spec, configHash: V1 } } }),
  };
  return withHistory({ group, revision, observedAt: () => observed }, seed, option);
};

/** These rules need no cause. They read EC2's books and the user's document, and nothing that the control plane has stored. */

import type { Json } from '../../../lib/core/base/json.js';
import type { InstanceHistory } from '../../../lib/local/ec2/ground-truth.js';
import { allowanceOf } from './budget.js';
import type { Checks } from './checks.js';
import { type Described, NOTICED_MS } from './described.js';
import type { Truth } from './truth.js';

const MINUTE_MS = 60_000;
/** A minute less than the rule, since the control plane may learn of an end that late. */
const YOUNG_MS = 29 * MINUTE_MS;
const HOUR_MS = 60 * MINUTE_MS;

/** The ends of instances that were each launched after the end of the one before. */
const successiveEnds = (entries: readonly InstanceHistory[]): readonly number[] => {
  const ends: number[] = [];
  for (const { launchedAt, endedAt = 0 } of entries.toSorted((a, b) => (a.endedAt ?? 0) - (b.endedAt ?? 0)))
    if (launchedAt >= (ends.at(-1) ?? 0)) ends.push(endedAt);
  return ends;
};

/** A group that has been losing young instances for an hour has a problem. No command explains the end of one that is newer than the last step. */
export const checkLosses = ({
  name,
  plane,
  group,
  properties,
  view,
  truth,
  now,
  isCalm,
  check,
  skip,
}: Described): void => {
  if (now - truth.steppedAt < HOUR_MS) return;
  const { Scaling, Ephemeral } = Object(properties);
  const young = truth
    .shown(plane.stack, group.id, now - truth.steppedAt)
    .filter(
      ({ launchedAt, endedAt = Infinity }) =>
        launchedAt >= truth.steppedAt && endedAt - launchedAt < YOUNG_MS,
    )
    .filter(
      ({ id, endedBy }) =>
        !truth.taken.has(id) && !(endedBy === 'api' && Scaling) && !(endedBy === 'itself' && Ephemeral),
    );
  const ends = successiveEnds(young).filter((at) => at < now - NOTICED_MS);
  const [first = now, last = 0] = [ends[0], ends.at(-1)];
  if (ends.length < 3 || last - first < HOUR_MS || now - last > YOUNG_MS) return;
  if (!isCalm) skip('losses');
  else
    check(
      'losses',
      (view.State?.Problems.length ?? 0) > 0,
      () => `${name}: ${young.length} ended young, and it is ${view.State?.Name}`,
    );
};

/** A zone that fails, recovers and fails again makes its stand-ins surplus at most once in this time. */
const SURPLUS_MS = 15 * MINUTE_MS;

/** @returns the check for each termination: working new instances are not terminated as surplus again and again while the size is unchanged. */
export const witnessSurplus = (truth: Truth, { check }: Checks) => {
  const surplus = new Set<string>();
  return (
    { id, endedBy, endedAt = 0 }: InstanceHistory,
    stack: string,
    group: string,
    properties: Json,
  ): void => {
    if (
      endedBy !== 'api' ||
      Object(properties).Scaling ||
      truth.leaving.has(id) ||
      !truth.wasLastAvailable(id)
    )
      return;
    if (truth.members(stack, group).length < allowanceOf(properties).size) return;
    surplus.add(id);
    const from = Math.max(truth.steppedAt, endedAt - SURPLUS_MS);
    const { length } = successiveEnds(
      truth.shown(stack, group, SURPLUS_MS).filter((it) => surplus.has(it.id) && it.launchedAt >= from),
    );
    check(
      'churn',
      length < 3,
      () => `${stack} "${group}": ${length} new instances in succession were surplus, the last ${id}`,
    );
  };
};

import { disruptionBudgetOf, isZeroAmount, resolveAmount } from '../spec/amount.js';
import type { CountOrPercent, GroupSpec } from '../spec/group-spec.js';

const QUARTER: CountOrPercent = { kind: 'percent', percent: 25 };

/** Returns the size after one scale-in step of a quarter. It applies to a group that scales by forecast and sets no scale-in limit. */
export const sizeAfterQuarterStep = (size: number): number =>
  size - Math.max(1, resolveAmount(QUARTER, size, 'down'));

/**
 * How many of `size` instances a group with `Scaling` may terminate at once: `ScaleIn.Most`, within `MaxUnavailable`. With `Short`,
 * `MaxUnavailable` applies only if the document sets it, and a quarter applies if it sets neither. A `MaxUnavailable` that is written
 * as zero asks rollouts to launch first, so it does not limit `Most`. A percentage that only rounds to zero does.
 */
export const scaleInLimit = (
  spec: Pick<GroupSpec, 'allocation' | 'updating' | 'repair' | 'scaling'>,
  size: number,
): number => {
  const { short, scaleIn } = spec.scaling ?? {};
  const isByMost = scaleIn?.most !== undefined && isZeroAmount(spec.updating.maxUnavailable);
  const hasBudget = !isByMost && (short === undefined || short.limit === 'MaxUnavailable');
  const most = scaleIn?.most ?? (hasBudget ? undefined : QUARTER);
  const budget = hasBudget ? disruptionBudgetOf(spec, size).maxUnavailable : Number.POSITIVE_INFINITY;
  return Math.max(1, most === undefined ? budget : Math.min(budget, resolveAmount(most, size, 'down')));
};

import { plural } from '../../../core/text/plural.js';
import type { PlanView } from '../../protocol.js';

/** Summarizes plans, as `changes 2 of 3 groups` or `changes nothing`. */
export const planSummaryText = (plans: readonly PlanView[]): string => {
  const changed = plans.filter((plan) => plan.changed).length;
  if (changed === 0) return 'changes nothing';
  return `changes ${changed === plans.length ? '' : `${changed} of `}${plural(plans.length, 'group')}`;
};

import type { SharedFailureDetails } from '../../problem/cause-facts/member-facts.js';
import { type AdviceStep, adviceOutsideHoldfast } from './step.js';

/**
 * Returns the step that corrects a target group's health check. A redirect or a client error usually means that the target group
 * checks the wrong path.
 */
export const adviceToFixTargetGroupCheck = ({ targetAnswer }: SharedFailureDetails): AdviceStep | undefined =>
  targetAnswer &&
  adviceOutsideHoldfast(
    'target-group',
    `the instances answer the health check of target group ${targetAnswer.targetGroup} with ${targetAnswer.httpStatus}. If they work, correct the path or the success codes of that check`,
  );

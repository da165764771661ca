import { change, type Incident, type Step } from './step.js';

/** A redirect or a client error usually means that the target group checks the wrong path. */
export const fixTargetCheck = ({ targetAnswer }: Incident): Step | undefined =>
  targetAnswer &&
  change(
    'target-group',
    `the instances answer the health check of target group ${targetAnswer.targetGroup} with ${targetAnswer.httpStatus}. If they work, correct the path or the success codes of that check`,
  );

import type { GroupCommitResult } from '../../app/api-types.js';
import type { Json } from '../../core/base/json.js';
import { plural } from '../../core/text/plural.js';
import { asObjectOrEmpty } from './template.js';

/** Whether a group's properties have `Allow: ["shrink"]`. A deployment cannot ask for confirmation, so the properties must give it. */
export const allowsShrinkInAdvance = (properties: Json): boolean =>
  [asObjectOrEmpty(properties).Allow].flat().includes('shrink');

/** Returns why a CloudFormation deployment with this plan would fail for lack of a confirmation, or `undefined` if it would not. */
export function whyDeploymentFails(plan: GroupCommitResult, properties: Json): string | undefined {
  if (plan.StackRefusal !== undefined) return `it is refused: ${plan.StackRefusal}`;
  if (allowsShrinkInAdvance(properties)) return undefined;
  if (plan.Destroys === 0)
    return plan.Question && `it needs "Allow": ["shrink"] in the group's properties: ${plan.Question}`;
  return `it would terminate ${plural(plan.Destroys, 'instance')} at once: add "Allow": ["shrink"] to the group's properties, or shrink it in steps`;
}

export function addWarningIfDeploymentFails(plan: GroupCommitResult, properties: Json): GroupCommitResult {
  const why = whyDeploymentFails(plan, properties);
  if (why === undefined) return plan;
  return { ...plan, Warnings: [...plan.Warnings, `the deployment will fail, because ${why}`] };
}

import type { Json } from '../core/base/json.js';
import type { DrainStep, Flavor, FlavorContext, FlavorMember, MemberLeaveConditions } from './flavor.js';

/** The drain steps that run before a member is terminated, in order. */
export const drainStepsOf = (
  flavor: Flavor,
  properties: Json,
  context: FlavorContext,
  member: FlavorMember,
  leaving: MemberLeaveConditions,
): readonly DrainStep[] => {
  if (flavor.drainSteps !== undefined) return flavor.drainSteps(properties, context, member, leaving);
  const only =
    leaving.returning && flavor.stop !== undefined
      ? flavor.stop(properties, context, member)
      : flavor.drain(properties, context, member, leaving.ending);
  return only === undefined ? [] : [only];
};

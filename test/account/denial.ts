import { errorText } from './clients.js';
import { STACK } from './names.js';
import type { Recorder } from './trail.js';

/**
 * Errors arrive as text from the SDK, the CLI and CloudFormation alike.
 * The refusal of load balancers is known by its message, because EC2 uses its code, `OperationNotPermitted`, for real faults too.
 */
export const isDenial = (text: string): boolean =>
  /AccessDenied|UnauthorizedOperation|not authorized to perform|explicit deny|SubscriptionRequired|OptInRequired|'MemorySize' value failed|does not support creating load balancers/.test(
    text,
  );

/** Runs a part that the rest of the run does not need. @returns false if the account denies it. */
export async function unlessDenied(
  trail: Recorder,
  step: string,
  act: () => Promise<void>,
): Promise<boolean> {
  try {
    await act();
    return true;
  } catch (error) {
    const why = errorText(error);
    // A denial by the stack's own policies is a fault of Holdfast, which the run is there to find.
    if (!isDenial(why) || (why.includes(`role/${STACK}`) && why.includes('no identity-based policy')))
      throw error;
    trail.skipped.push({ step, why });
    return false;
  }
}

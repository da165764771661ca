import { type EC2Client, RunInstancesCommand } from '@aws-sdk/client-ec2';
import {
  AddressInUseError,
  InsufficientCapacityError,
  LaunchRefusedError,
  UnansweredError,
} from '../../core/base/errors.js';
import type { InstanceDescription } from '../../core/member/instance.js';
import type { LaunchCall } from '../../ports/instance-provider.js';
import { toInstanceDescription } from './describe.js';
import { ec2ErrorText, translateLaunchError } from './ec2-errors.js';
import { toRunInstancesInput } from './launch-input.js';
import { markCallAsAlreadyRateLimited } from './pace-ec2.js';
import { PER_ATTEMPT_MIDDLEWARE, trackUnansweredAttempts } from './track-unanswered-tries.js';

/**
 * Calls RunInstances with the launch's client token, for 1 to `count` instances. The SDK retries an attempt that got no response.
 * If EC2 refuses that retry, the first attempt may still launch instances.
 */
export async function runInstances(
  client: EC2Client,
  call: LaunchCall,
): Promise<readonly InstanceDescription[]> {
  const input = {
    ...toRunInstancesInput(call.request, call),
    MinCount: 1,
    MaxCount: call.count,
    ClientToken: call.token,
  };
  const command = new RunInstancesCommand(markCallAsAlreadyRateLimited(input, call.turn));
  const { note, isInDoubt } = trackUnansweredAttempts();
  command.middlewareStack.add((next) => (args) => note(next(args)), PER_ATTEMPT_MIDDLEWARE);
  try {
    const { Instances } = await client.send(command);
    return (Instances ?? []).map(toInstanceDescription);
  } catch (error) {
    const known = translateLaunchError(error);
    throw isInDoubt() && isRefusal(known)
      ? new UnansweredError(ec2ErrorText(error), { cause: error })
      : known;
  }
}

const isRefusal = (error: unknown): boolean =>
  error instanceof InsufficientCapacityError ||
  error instanceof LaunchRefusedError ||
  error instanceof AddressInUseError;

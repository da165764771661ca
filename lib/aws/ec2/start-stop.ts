import {
  DeleteTagsCommand,
  type EC2Client,
  EC2ServiceException,
  StartInstancesCommand,
  StopInstancesCommand,
} from '@aws-sdk/client-ec2';
import { failedIamActionField } from '../../core/base/failed-call.js';
import type { InstanceId } from '../../core/base/ids.js';
import { WARM_TAG } from '../../core/member/tags.js';
import type { StartOrStopOutcome } from '../../ports/instance-provider.js';
import { callEc2InBatches } from './batch-call.js';
import { ec2ErrorKindOf, ec2ErrorText } from './ec2-errors.js';
import { launchRefusalDetailsOf } from './refusal-of.js';

/** IDs per call. A failed batch is retried one ID at a time, so large batches are costly. */
const AT_ONCE = 50;

const done = (ids: readonly InstanceId[]): readonly StartOrStopOutcome[] =>
  ids.map((id) => ({ id, kind: 'done' }));

/**
 * Starts instances from the warm pool, and removes the tag that marks them as warm. Both calls are repeated after a lost response.
 * The API Reference does not say that starting a running instance succeeds, so a contract test checks that.
 */
export const startWarmEc2Instances = (
  client: EC2Client,
  ids: readonly InstanceId[],
): Promise<readonly StartOrStopOutcome[]> =>
  callEc2InBatches(
    ids,
    AT_ONCE,
    async (some) => {
      await client.send(new StartInstancesCommand({ InstanceIds: [...some] }));
      await client.send(new DeleteTagsCommand({ Resources: [...some], Tags: [{ Key: WARM_TAG }] }));
      return done(some);
    },
    outcomeOf,
  );

/** Stops instances. It also succeeds for an instance that is already stopped, which a contract test checks. */
export const stopInstances = (
  client: EC2Client,
  ids: readonly InstanceId[],
): Promise<readonly StartOrStopOutcome[]> =>
  callEc2InBatches(
    ids,
    AT_ONCE,
    async (some) => {
      await client.send(new StopInstancesCommand({ InstanceIds: [...some] }));
      return done(some);
    },
    outcomeOf,
  );

const outcomeOf = (id: InstanceId, error: unknown): StartOrStopOutcome => {
  const reason = ec2ErrorText(error);
  // The instance is between states or terminated. A later read shows which.
  if (error instanceof Error && error.name === 'IncorrectInstanceState') return { id, kind: 'later', reason };
  switch (ec2ErrorKindOf(error)) {
    case 'throttled':
    case 'unanswered':
      return { id, kind: 'later', reason };
    case 'no-room':
      return { id, kind: 'no-room', reason };
    case 'no-quota':
      return { id, kind: 'no-quota', reason };
    default:
      if (!(error instanceof EC2ServiceException)) throw error;
      return ['launch-denied', 'account-restricted'].includes(launchRefusalDetailsOf(error).class ?? '')
        ? { id, kind: 'denied', reason, ...failedIamActionField(error) }
        : { id, kind: 'refused', reason };
  }
};

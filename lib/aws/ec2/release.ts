import { DeleteTagsCommand, type EC2Client } from '@aws-sdk/client-ec2';
import { RefusedError } from '../../core/base/errors.js';
import type { InstanceId } from '../../core/base/ids.js';
import { isLiveState } from '../../core/member/instance.js';
import { STACK_TAG } from '../../core/member/tags.js';
import type { InstanceProvider } from '../../ports/instance-provider.js';
import { ec2ErrorKindOf, ec2ErrorText, translateEc2Error } from './ec2-errors.js';

/**
 * Gives up ownership of instances by removing the control plane's tag, and only if it has this control plane's value; without
 * `Tags`, DeleteTags would remove all tags (EC2 API Reference). An instance that shows no owner is included, because the read may
 * predate its adoption. The reference does not say that removing an absent tag succeeds, so a contract test checks that.
 */
export const releaseEc2Instances = async (
  client: EC2Client,
  stack: string,
  byIds: InstanceProvider['byIds'],
  ids: readonly InstanceId[],
): Promise<readonly InstanceId[]> => {
  const shown = await byIds(ids);
  const done = shown.map(({ id }) => id);
  const ours = shown.filter(({ state, tags }) => isLiveState(state) && (tags[STACK_TAG] ?? stack) === stack);
  if (ours.length === 0) return done;
  const Resources = ours.map(({ id }) => id);
  try {
    await client.send(new DeleteTagsCommand({ Resources, Tags: [{ Key: STACK_TAG, Value: stack }] }));
    return done;
  } catch (error) {
    if (ec2ErrorKindOf(error) !== 'unauthorised') throw translateEc2Error(error);
    throw new RefusedError(`cannot detach ${Resources.join(', ')}: ${ec2ErrorText(error)}`, { cause: error });
  }
};

import { CreateTagsCommand, type EC2Client, type Tag } from '@aws-sdk/client-ec2';
import { RefusedError } from '../../core/base/errors.js';
import type { ConfigHash, InstanceId } from '../../core/base/ids.js';
import { splitIntoChunks } from '../../core/base/in-flight.js';
import { type InstanceDescription, isLiveState } from '../../core/member/instance.js';
import { BOOTSTRAP_CONFIG_HASH, CONFIG_HASH_TAG, GROUP_TAG, STACK_TAG } from '../../core/member/tags.js';
import type { InstanceProvider } from '../../ports/instance-provider.js';
import { ec2ErrorKindOf, ec2ErrorText, translateEc2Error } from './ec2-errors.js';

/** Resources per call: half the limit of CreateTags. */
const AT_ONCE = 500;

/**
 * Takes ownership of live instances by adding the control plane's tag, and replaces InfraKit's config hash `bootstrap` with the
 * current one. An instance that already shows the tag is tagged again, because the read may predate its removal; CreateTags
 * overwrites the value (EC2 API Reference). The whole call is refused if an instance has another owner or has left its group, and
 * IAM refuses it if an instance gains an owner after the read.
 */
export async function adoptEc2Instances(
  client: EC2Client,
  stack: string,
  byIds: InstanceProvider['byIds'],
  ids: readonly InstanceId[],
  configHash: ConfigHash | undefined,
): Promise<readonly InstanceDescription[]> {
  const shown = await byIds(ids);
  const live = shown.filter((instance) => isLiveState(instance.state));
  const mistakes = live.flatMap((instance) => objection(instance, stack));
  if (mistakes.length > 0) throw new RefusedError(`cannot adopt: ${mistakes.join('; ')}`);
  const ownerless = live.filter((instance) => instance.tags[STACK_TAG] === undefined);
  const isLabelled = ({ tags }: InstanceDescription) =>
    configHash === undefined || tags[CONFIG_HASH_TAG] !== BOOTSTRAP_CONFIG_HASH;
  const owner = { Key: STACK_TAG, Value: stack };
  await tag(client, ownerless.filter(isLabelled), [owner]);
  const bootstrap = ownerless.filter((instance) => !isLabelled(instance));
  await tag(client, bootstrap, [owner, { Key: CONFIG_HASH_TAG, Value: configHash }]);
  const ours = live.filter((instance) => instance.tags[STACK_TAG] === stack);
  await tag(client, ours, [owner]).catch((error: unknown) => {
    // A refusal to tag an already owned instance again is ignored. IAM refuses if the instance has lost its tags since the read, as
    // a terminated one may.
    if (!(error instanceof RefusedError)) throw error;
  });
  return shown;
}

const tag = async (
  client: EC2Client,
  instances: readonly InstanceDescription[],
  Tags: Tag[],
): Promise<void> => {
  for (const some of splitIntoChunks(instances, AT_ONCE)) {
    try {
      await client.send(new CreateTagsCommand({ Resources: some.map(({ id }) => id), Tags }));
    } catch (error) {
      if (ec2ErrorKindOf(error) !== 'unauthorised') throw translateEc2Error(error);
      throw new RefusedError(`cannot adopt ${some.map(({ id }) => id).join(', ')}: ${ec2ErrorText(error)}`, {
        cause: error,
      });
    }
  }
};

const objection = ({ id, tags }: InstanceDescription, stack: string): readonly string[] => {
  const owner = tags[STACK_TAG];
  if (owner !== undefined && owner !== stack) return [`${id} belongs to control plane "${owner}"`];
  return tags[GROUP_TAG] === undefined ? [`${id} carries no ${GROUP_TAG} tag any more`] : [];
};

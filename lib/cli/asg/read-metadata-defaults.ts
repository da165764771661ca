import type { AutoScalingGroup } from '@aws-sdk/client-auto-scaling';
import type { AsgAccount, AsgFacts } from './asg-facts.js';
import { readImages } from './read-images.js';
import { describeLiveInstances } from './tagged-instances.js';
import { readOrUndefinedOnAwsError } from './unless-refused.js';

/** The most instances that are described. A few are enough to find one that runs the current image. */
const MAX_SAMPLED_INSTANCES = 100;

/**
 * The metadata options that the group's launches get where their template names none. A running instance of the same image shows
 * them. Without one, the account's default decides, then the image's `ImdsSupport` (EC2 API Reference,
 * `InstanceMetadataOptionsRequest.HttpTokens`).
 */
export async function readMetadataDefaults(
  account: AsgAccount,
  { Instances = [] }: AutoScalingGroup,
  imageId = '',
): Promise<AsgFacts['metadata']> {
  const isAlias = !imageId.startsWith('ami-');
  const Values = Instances.flatMap(({ InstanceId }) => InstanceId ?? []).slice(0, MAX_SAMPLED_INSTANCES);
  const running =
    Values.length === 0
      ? []
      : await readOrUndefinedOnAwsError(() =>
          describeLiveInstances(account, { Name: 'instance-id', Values }),
        );
  const [newest] = (running ?? [])
    .filter(({ ImageId, MetadataOptions }) => MetadataOptions?.HttpTokens && (isAlias || ImageId === imageId))
    .sort((one, other) => +new Date(other.LaunchTime ?? 0) - +new Date(one.LaunchTime ?? 0));
  if (newest !== undefined) return newest.MetadataOptions;

  const { GetInstanceMetadataDefaultsCommand } = await import('@aws-sdk/client-ec2');
  const defaults = await readOrUndefinedOnAwsError(() =>
    account.ec2.send(new GetInstanceMetadataDefaultsCommand({})),
  );
  if (defaults === undefined) return undefined;
  const { HttpTokens } = defaults.AccountLevel ?? {};
  if (HttpTokens === 'optional' || HttpTokens === 'required') return { HttpTokens };
  const [image] = isAlias
    ? []
    : ((await readOrUndefinedOnAwsError(() => readImages(account, [imageId]))) ?? []);
  return image && { HttpTokens: image.ImdsSupport === 'v2.0' ? 'required' : 'optional' };
}

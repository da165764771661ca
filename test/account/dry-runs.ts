import { DescribeImagesCommand } from '@aws-sdk/client-ec2';
import { dryRunLaunch } from '../../lib/aws/ec2/dry-run.js';
import { ec2LaunchValueResolver } from '../../lib/aws/ec2/pin-resolver.js';
import type { JsonObject } from '../../lib/core/base/json.js';
import type { Clients } from './clients.js';
import { isDenial } from './denial.js';
import { instanceOf, type Made } from './documents.js';
import type { Belief } from './judge.js';
import { type Asked, ask } from './questions.js';

interface Launch {
  readonly name: string;
  /** How the request differs from a valid one; `undefined` if the region cannot show the case. */
  readonly change: (ec2: Clients['ec2']) => JsonObject | Promise<JsonObject | undefined>;
  /** The result that commits rely on. */
  readonly is?: 'accepted' | 'refused';
}

const NO_ID = '0123456789abcdef0';
const NO_NAME = 'holdfast-try-missing';
const rootDisk = (Ebs: JsonObject) => ({ BlockDeviceMappings: [{ DeviceName: '/dev/xvda', Ebs }] });

const uefiOnXen = async (ec2: Clients['ec2']) => {
  const Filters = [{ Name: 'name', Values: ['TPM-Windows_Server-*-English-Core-Base-*'] }];
  const { Images = [] } = await ec2.send(new DescribeImagesCommand({ Owners: ['amazon'], Filters }));
  const ImageId = Images.find(({ BootMode }) => BootMode === 'uefi')?.ImageId;
  return ImageId === undefined ? undefined : { ImageId, InstanceType: 't2.micro' };
};

const LAUNCHES: readonly Launch[] = [
  { name: 'a valid launch', change: () => ({}), is: 'accepted' },
  { name: 'a missing image', change: () => ({ ImageId: `ami-${NO_ID}` }), is: 'refused' },
  { name: 'a missing subnet', change: () => ({ SubnetId: `subnet-${NO_ID}` }), is: 'refused' },
  { name: 'a missing security group', change: () => ({ SecurityGroupIds: [`sg-${NO_ID}`] }), is: 'refused' },
  { name: 'a missing key pair', change: () => ({ KeyName: NO_NAME }), is: 'refused' },
  { name: 'a missing instance profile', change: () => ({ IamInstanceProfile: { Name: NO_NAME } }) },
  {
    name: 'a missing KMS key',
    change: () => rootDisk({ VolumeSize: 8, Encrypted: true, KmsKeyId: `alias/${NO_NAME}` }),
  },
  { name: 'a disk smaller than the image', change: () => rootDisk({ VolumeSize: 1 }) },
  { name: 'an x86 image on an Arm type', change: () => ({ InstanceType: 't4g.micro' }) },
  { name: 'a UEFI image on a Xen type', change: uefiOnXen },
  { name: 'a type whose quota begins at 0', change: () => ({ InstanceType: 'g4dn.12xlarge' }) },
];

const titleOf = ({ name }: Launch): string => `dry run: ${name}`;

/** Sends each launch as a commit's dry run does. Nothing is launched, and the report keeps EC2's error for each. */
export async function askDryRuns(asked: Asked & Made): Promise<void> {
  const { clients, trail } = asked;
  const { RunInstancesInput } = instanceOf(
    asked,
    asked.placement && { SubnetId: asked.placement.subnets[0] },
  ).Properties;
  for (const launch of LAUNCHES)
    await ask(asked, titleOf(launch), async () => {
      const { images } = await ec2LaunchValueResolver(clients).resolve({ RunInstancesInput });
      const change = await launch.change(clients.ec2);
      if (change === undefined) return 'not available here';
      const request = { ...RunInstancesInput, ImageId: images[RunInstancesInput.ImageId] ?? '', ...change };
      const failure = await dryRunLaunch(clients.ec2, request, {});
      if (failure === undefined) return 'accepted';
      trail.answers[`${titleOf(launch)}: error`] = `${failure.code}: ${failure.message}`;
      return failure.inconclusive || isDenial(failure.code) || launch.is === undefined
        ? failure.code
        : 'refused';
    });
}

export const DRY_RUN_BELIEFS: readonly Belief[] = LAUNCHES.map((launch) => ({
  name: titleOf(launch),
  says: `${launch.name} is ${launch.is ?? 'refused'} in a dry run`,
  source: 'EC2 API Reference, RunInstances: `DryRun` promises only a check of permissions',
  observed: 'RunInstances with `DryRun`',
  expected: launch.is === undefined ? 'open question' : { is: launch.is },
  seen: ({ answers }) => answers[titleOf(launch)],
}));

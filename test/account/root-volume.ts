import { setTimeout as sleep } from 'node:timers/promises';
import {
  DescribeImagesCommand,
  DescribeInstancesCommand,
  DescribeVolumesCommand,
  type EC2Client,
} from '@aws-sdk/client-ec2';
import type { Belief } from './judge.js';
import { type Asked, ask } from './questions.js';

const AS_THE_IMAGE = "encrypted, with the image's size";
const POLL_MS = 5_000;
const MOST_POLLS = 60;

/** A filter finds nothing for a deleted volume, where `VolumeIds` would fail. */
const volumeOf = async (ec2: EC2Client, id: string) =>
  (await ec2.send(new DescribeVolumesCommand({ Filters: [{ Name: 'volume-id', Values: [id] }] })))
    .Volumes?.[0];

/** Compares an instance's root volume, whose mapping had only `Encrypted`, with its image. */
export async function rootVolumeOf(ec2: EC2Client, instance: string) {
  const { Reservations } = await ec2.send(new DescribeInstancesCommand({ InstanceIds: [instance] }));
  const { ImageId = '', BlockDeviceMappings = [] } = Reservations?.[0]?.Instances?.[0] ?? {};
  const { RootDeviceName, BlockDeviceMappings: ofImage = [] } =
    (await ec2.send(new DescribeImagesCommand({ ImageIds: [ImageId] }))).Images?.[0] ?? {};
  const isRoot = ({ DeviceName }: { readonly DeviceName?: string }) => DeviceName === RootDeviceName;
  const id = BlockDeviceMappings.find(isRoot)?.Ebs?.VolumeId;
  if (id === undefined) return { id, seen: `no volume at ${RootDeviceName}` };
  const { Encrypted, Size } = (await volumeOf(ec2, id)) ?? {};
  const size = ofImage.find(isRoot)?.Ebs?.VolumeSize;
  if (Encrypted && Size === size) return { id, seen: AS_THE_IMAGE };
  return {
    id,
    seen: `${Encrypted ? 'encrypted' : 'not encrypted'}, with ${Size} GiB for the image's ${size}`,
  };
}

/** The state of a terminated instance's volume, after up to five minutes. */
export async function lastStateOf(
  ec2: EC2Client,
  id: string,
  wait: (ms: number) => Promise<unknown>,
): Promise<string> {
  for (let polls = 1; ; polls += 1) {
    const state = (await volumeOf(ec2, id))?.State ?? 'deleted';
    if (state === 'deleted' || polls === MOST_POLLS) return state;
    await wait(POLL_MS);
  }
}

/** Asks about the root volume of an instance before and after `terminate`. */
export async function askOfRootVolume(
  asked: Asked & { readonly signal: AbortSignal },
  instance: string,
  terminate: () => Promise<void>,
): Promise<void> {
  const { clients, signal } = asked;
  let volume: string | undefined;
  await ask(asked, 'rootVolume', async () => {
    const { id, seen } = await rootVolumeOf(clients.ec2, instance);
    volume = id;
    return seen;
  });
  await terminate();
  await ask(
    asked,
    'rootVolumeAfterEnd',
    async () => volume && lastStateOf(clients.ec2, volume, (ms) => sleep(ms, undefined, { signal })),
  );
}

const SOURCE = 'EC2 API Reference, EbsBlockDevice: it does not say what a mapping keeps of the image';

export const ROOT_VOLUME_BELIEFS: readonly Belief[] = [
  {
    name: 'root volume',
    says: "a root mapping with only `Encrypted` keeps the image's size",
    source: SOURCE,
    observed: 'DescribeVolumes, beside DescribeImages',
    expected: { is: AS_THE_IMAGE },
    seen: ({ answers }) => answers.rootVolume,
  },
  {
    name: 'root volume of a terminated instance',
    says: 'that volume is deleted with its instance',
    source: SOURCE,
    observed: 'DescribeVolumes after the replacement',
    expected: { is: 'deleted' },
    seen: ({ answers }) => answers.rootVolumeAfterEnd,
  },
];

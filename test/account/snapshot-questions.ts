/** The questions on snapshots that AWS's documentation leaves open. A group of one instance, with a mapped data disk, answers them. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  CreateSnapshotsCommand,
  CreateTagsCommand,
  DescribeSnapshotsCommand,
  DescribeTagsCommand,
  DescribeVolumesCommand,
  type EC2Client,
  type InstanceSpecification,
  paginateDescribeInstances,
  paginateDescribeSnapshots,
  paginateDescribeVolumes,
} from '@aws-sdk/client-ec2';
import { accountClients, addReadCacheToClients, readServiceQuota } from '../../lib/cli/doctor/account.js';
import { assumeRole } from './assume-role.js';
import { ec2As, errorName, errorText } from './clients.js';
import { isDenial } from './denial.js';
import { oneDocument } from './documents.js';
import type { Belief } from './judge.js';
import { commit, keepHistory, type Life, loseOne, membersOf, step } from './life.js';
import { watchStackOf } from './names.js';
import { ask } from './questions.js';
import { lastStateOf } from './root-volume.js';
import { snapshotPrice } from './snapshot-price.js';
import { outputOf } from './stacks.js';

export const DISKS = 'disks';

const DATA_DEVICE = '/dev/sdf';
/** Service Quotas, Amazon EBS: "Snapshots per Region". */
const SNAPSHOTS_QUOTA = 'L-309BACF6';
const MAX_COUNTED_PAGES = 20;
const LISTING = { pollMs: 1_000, polls: 300 };
const COMPLETION = { pollMs: 10_000, polls: 180 };

type Wait = (ms: number) => Promise<unknown>;

/** Takes a set of an instance's disks. It copies their tags, by which the removal finds it. */
async function takeSet(
  ec2: EC2Client,
  disks: InstanceSpecification,
  tags: Readonly<Record<string, string>> = {},
) {
  const Tags = Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));
  const { Snapshots = [] } = await ec2.send(
    new CreateSnapshotsCommand({
      InstanceSpecification: disks,
      CopyTagsFromSource: 'volume',
      ...(Tags.length > 0 && { TagSpecifications: [{ ResourceType: 'snapshot', Tags }] }),
    }),
  );
  return Snapshots;
}

/** A filter finds nothing for an unlisted snapshot, where `SnapshotIds` would fail. */
async function stateOf(ec2: EC2Client, id: string): Promise<string> {
  const Filters = [{ Name: 'snapshot-id', Values: [id] }];
  const { Snapshots } = await ec2.send(new DescribeSnapshotsCommand({ OwnerIds: ['self'], Filters }));
  return Snapshots?.[0]?.State ?? 'not listed';
}

/** Polls a snapshot while it has this state. @returns the last state, and the seconds that it has waited. */
async function stateAfter(ec2: EC2Client, id: string, during: string, pace: typeof LISTING, wait: Wait) {
  for (let polls = 0; ; polls += 1) {
    const state = await stateOf(ec2, id);
    if (state !== during || polls === pace.polls) return { state, seconds: (polls * pace.pollMs) / 1000 };
    await wait(pace.pollMs);
  }
}

/** The fate of a snapshot whose instance has just been terminated. It proves something only if it was pending when its volume went. */
export async function fateOf(ec2: EC2Client, snapshot: string, volume: string, wait: Wait): Promise<string> {
  const ofVolume = await lastStateOf(ec2, volume, wait);
  const before = await stateOf(ec2, snapshot);
  const { state } = await stateAfter(ec2, snapshot, 'pending', COMPLETION, wait);
  return `${state}; it was ${before} when its volume was ${ofVolume}`;
}

/** Takes a set of an instance's data disk as `keyless`, and follows it as the run. A missing permission may show only in its state. */
export async function setWithoutKey(
  { ec2, keyless }: Readonly<Record<'ec2' | 'keyless', EC2Client>>,
  InstanceId: string,
  wait: Wait,
): Promise<string> {
  let snapshot: string;
  try {
    snapshot = (await takeSet(keyless, { InstanceId, ExcludeBootVolume: true }))[0]?.SnapshotId ?? '';
  } catch (error) {
    // A denial is an answer here, so it must not read as one of the run's own.
    return isDenial(errorText(error)) ? 'refused' : errorName(error);
  }
  await stateAfter(ec2, snapshot, 'not listed', LISTING, wait);
  return (await stateAfter(ec2, snapshot, 'pending', COMPLETION, wait)).state;
}

/** Tags a volume in one call with a volume that does not exist. */
export async function tagsAfterFailure(ec2: EC2Client, volume: string, wait: Wait): Promise<string> {
  const Key = 'holdfast-try-question';
  const outcome = await ec2
    .send(
      new CreateTagsCommand({ Resources: [volume, 'vol-0123456789abcdef0'], Tags: [{ Key, Value: 'yes' }] }),
    )
    .then(() => 'accepted', errorName);
  await wait(COMPLETION.pollMs);
  const Filters = [
    { Name: 'resource-id', Values: [volume] },
    { Name: 'key', Values: [Key] },
  ];
  const { Tags = [] } = await ec2.send(new DescribeTagsCommand({ Filters }));
  return `${outcome}; the other volume is ${Tags.length > 0 ? 'tagged' : 'not tagged'}`;
}

/** Counts the pages of five that a tag filter without any match takes. More than one shows that EC2 cuts a page before it filters. */
export async function pagesWithoutMatch(client: EC2Client): Promise<string> {
  const Filters = [{ Name: 'tag:holdfast-try-question', Values: ['no resource has this'] }];
  const paging = { client, pageSize: 5 };
  const listings = {
    snapshots: paginateDescribeSnapshots(paging, { OwnerIds: ['self'], Filters }),
    volumes: paginateDescribeVolumes(paging, { Filters }),
    instances: paginateDescribeInstances(paging, { Filters }),
  };
  const counts: string[] = [];
  for (const [kind, pages] of Object.entries(listings)) {
    let count = 0;
    for await (const _ of pages) if (++count === MAX_COUNTED_PAGES) break;
    counts.push(`${kind} ${count}`);
  }
  return counts.join(', ');
}

async function disksOf(ec2: EC2Client, instance: string) {
  const Filters = [{ Name: 'attachment.instance-id', Values: [instance] }];
  const { Volumes = [] } = await ec2.send(new DescribeVolumesCommand({ Filters }));
  const attached = Volumes.flatMap(({ Attachments = [] }) => Attachments);
  return {
    data: attached.find(({ Device }) => Device === DATA_DEVICE),
    root: attached.find(({ Device }) => Device !== DATA_DEVICE)?.VolumeId ?? '',
  };
}

export async function askOfSnapshots(life: Life): Promise<void> {
  const { clients, plane, signal, stack } = life;
  const { cloudformation, ec2 } = clients;
  const wait = (ms: number) => sleep(ms, undefined, { signal });
  const launch = (input: object) => commit(life, DISKS, oneDocument(life, DISKS, input));
  const member = async () => (await membersOf(plane, DISKS))[0] ?? '';
  await ask(life, 'snapshotsQuota', async () =>
    readServiceQuota(addReadCacheToClients(await accountClients({})), 'ebs', SNAPSHOTS_QUOTA),
  );
  await ask(life, 'snapshotPrice', async () => snapshotPrice(await ec2.config.region(), process.env));
  await step(
    life,
    'pending snapshot',
    'an instance with a mapped disk is terminated while its snapshots are pending',
    async () => {
      const KmsKeyId = await outputOf(cloudformation, stack, 'PetKeyArn');
      await launch({
        BlockDeviceMappings: [{ DeviceName: DATA_DEVICE, Ebs: { VolumeSize: 1, Encrypted: true, KmsKeyId } }],
      });
      const instance = await member();
      const { data, root } = await disksOf(ec2, instance);
      await ask(life, 'mappedDisk', async () => data && (data.DeleteOnTermination ? 'deleted' : 'kept'));
      await ask(life, 'partialTags', () => tagsAfterFailure(ec2, root, wait));
      let snapshot: string | undefined;
      await ask(life, 'listingSeconds', async () => {
        snapshot = (await takeSet(ec2, { InstanceId: instance })).find(
          ({ VolumeId }) => VolumeId === root,
        )?.SnapshotId;
        return snapshot && (await stateAfter(ec2, snapshot, 'not listed', LISTING, wait)).seconds;
      });
      await loseOne(
        life,
        DISKS,
        () => ask(life, 'pendingSnapshot', async () => snapshot && fateOf(ec2, snapshot, root, wait)),
        instance,
      );
      // Each question gets a disk of its own, because EC2 refuses a second snapshot within 15 seconds.
      const InstanceId = await member();
      const ExcludeDataVolumeIds = [(await disksOf(ec2, InstanceId)).data?.VolumeId ?? ''];
      await ask(life, 'setWithoutKey', async () => {
        const role = await outputOf(cloudformation, watchStackOf(stack), 'KeylessRole');
        return setWithoutKey({ ec2, keyless: ec2As(await assumeRole(role, process.env)) }, InstanceId, wait);
      });
      await ask(life, 'repeatedTag', () =>
        takeSet(ec2, { InstanceId, ExcludeDataVolumeIds }, { Name: 'given' }).then(
          ([first]) =>
            `accepted, as ${first?.Tags?.find(({ Key }) => Key === 'Name')?.Value === 'given' ? 'given' : 'copied'}`,
          errorName,
        ),
      );
    },
  );
  await step(life, 'hibernation', 'it is replaced by an instance that can hibernate', async () => {
    // The root volume must be encrypted, which is the default, and hold the memory (EC2 User Guide, "Prerequisites for hibernation").
    await launch({
      HibernationOptions: { Configured: true },
      BlockDeviceMappings: [{ DeviceName: '/dev/xvda', Ebs: { VolumeSize: 30 } }],
    });
    await ask(life, 'hibernatingSet', async () =>
      takeSet(ec2, { InstanceId: await member() }).then(() => 'accepted', errorName),
    );
  });
  await ask(life, 'emptyPages', () => pagesWithoutMatch(ec2));
  await keepHistory(life, DISKS);
}

const open = (name: string, answer: string, says: string, source: string, observed: string): Belief => ({
  name,
  says,
  source,
  observed,
  expected: 'open question',
  seen: ({ answers }) => answers[answer],
});

export const SNAPSHOT_QUESTIONS: readonly Belief[] = [
  open(
    'quota of snapshots',
    'snapshotsQuota',
    'how many snapshots a region holds',
    "a third party's report: 100,000",
    'Service Quotas',
  ),
  {
    name: 'price of snapshots',
    says: 'a GiB of snapshots costs $0.05 a month in us-east-1, as the first plan of a pet states',
    source: 'Amazon EBS pricing, standard tier',
    observed: 'GetProducts of the Price List API',
    expected: { is: '$0.05 per GB-Mo' },
    seen: ({ answers }) => answers.snapshotPrice,
  },
  open(
    'mapped data disk',
    'mappedDisk',
    'whether a mapped disk without DeleteOnTermination is deleted with its instance',
    'editions of the EC2 User Guide disagree',
    "the attachment's flag in DescribeVolumes",
  ),
  open(
    'tags of several volumes',
    'partialTags',
    'whether a CreateTags that fails for one volume tags another',
    'EC2 API Reference, CreateTags: it does not say',
    'DescribeTags after a call that also names a missing volume',
  ),
  {
    name: 'listing of a new snapshot',
    says: 'DescribeSnapshots lists a new snapshot in less than five minutes',
    source: 'EC2 Developer Guide, "Eventual consistency in the Amazon EC2 API": no bound is named',
    observed: 'DescribeSnapshots each second after CreateSnapshots',
    expected: { atMost: 299, unit: 's' },
    seen: ({ answers }) => answers.listingSeconds,
  },
  open(
    'pending snapshot of a deleted volume',
    'pendingSnapshot',
    'whether a pending snapshot completes after the deletion of its volume',
    'EBS User Guide, "Create Amazon EBS snapshots": it does not say',
    'DescribeSnapshots after TerminateInstances',
  ),
  open(
    'snapshot without the key',
    'setWithoutKey',
    "whether CreateSnapshots needs a permission for the volume's customer managed key",
    "the EBS User Guide requires one of Data Lifecycle Manager's role, but that role's managed policy has none",
    'the last state of a snapshot that a role without KMS has taken',
  ),
  open(
    'a tag that repeats a copied one',
    'repeatedTag',
    'whether CreateSnapshots accepts a tag that it also copies from the volume',
    'EC2 API Reference, CreateSnapshots: it does not say',
    'the answer of CreateSnapshots',
  ),
  open(
    'pages without a match',
    'emptyPages',
    'whether a listing by tags takes as many pages as the account has resources',
    'github.com/boto/boto3, issue 1776, reports that for snapshots',
    'the pages of five that a filter without a match takes, up to 20',
  ),
  open(
    'snapshot with hibernation',
    'hibernatingSet',
    'whether an instance that can hibernate can be snapshotted',
    'the EC2 User Guide of 2023 says that it cannot',
    'the answer of CreateSnapshots',
  ),
];

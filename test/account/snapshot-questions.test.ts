import {
  CreateSnapshotsCommand,
  CreateTagsCommand,
  DescribeInstancesCommand,
  DescribeSnapshotsCommand,
  DescribeTagsCommand,
  DescribeVolumesCommand,
  EC2Client,
} from '@aws-sdk/client-ec2';
import { mockClient } from 'aws-sdk-client-mock';
import { beforeEach, expect, it } from 'vitest';
import { fateOf, pagesWithoutMatch, setWithoutKey, tagsAfterFailure } from './snapshot-questions.js';

const client = new EC2Client({});
const ec2 = mockClient(client);
const wait = async () => undefined;
beforeEach(() => void ec2.reset());

it.each([
  [['pending', 'pending', 'completed'], 'completed; it was pending when its volume was deleted'],
  [['pending', 'error'], 'error; it was pending when its volume was deleted'],
  [['completed'], 'completed; it was completed when its volume was deleted'],
])('reports the states %j of a snapshot after its volume has gone', async (states, fate) => {
  const left = [...states];
  ec2
    .on(DescribeVolumesCommand)
    .resolvesOnce({ Volumes: [{ State: 'in-use' }] })
    .resolves({ Volumes: [] });
  ec2
    .on(DescribeSnapshotsCommand)
    .callsFake(() => ({ Snapshots: [{ State: left.shift() ?? states.at(-1) }] }));
  expect(await fateOf(client, 'snap-1', 'vol-1', wait)).toBe(fate);
});

it('reports a snapshot that fails after a role without the key has taken it, and a refusal', async () => {
  const keyless = new EC2Client({});
  mockClient(keyless)
    .on(CreateSnapshotsCommand, { InstanceSpecification: { InstanceId: 'i-1', ExcludeBootVolume: true } })
    .resolvesOnce({ Snapshots: [{ SnapshotId: 'snap-1' }] })
    .rejects(Object.assign(new Error('no'), { name: 'UnauthorizedOperation' }));
  ec2
    .on(DescribeSnapshotsCommand)
    .resolvesOnce({ Snapshots: [] })
    .resolvesOnce({ Snapshots: [{ State: 'pending' }] })
    .resolvesOnce({ Snapshots: [{ State: 'pending' }] })
    .resolves({ Snapshots: [{ State: 'error' }] });
  expect(await setWithoutKey({ ec2: client, keyless }, 'i-1', wait)).toBe('error');
  expect(await setWithoutKey({ ec2: client, keyless }, 'i-1', wait)).toBe('refused');
});

it('tells whether a failed CreateTags has tagged the volume that exists', async () => {
  ec2.on(CreateTagsCommand).rejects(Object.assign(new Error('missing'), { name: 'InvalidVolume.NotFound' }));
  ec2
    .on(DescribeTagsCommand)
    .resolvesOnce({ Tags: [] })
    .resolves({ Tags: [{}] });
  expect(await tagsAfterFailure(client, 'vol-1', wait)).toBe(
    'InvalidVolume.NotFound; the other volume is not tagged',
  );
  expect(await tagsAfterFailure(client, 'vol-1', wait)).toBe(
    'InvalidVolume.NotFound; the other volume is tagged',
  );
});

it('counts the pages without a match, and stops at 20', async () => {
  ec2.on(DescribeSnapshotsCommand).resolves({ NextToken: 'more' });
  ec2.on(DescribeVolumesCommand).resolvesOnce({ NextToken: 'more' }).resolves({});
  ec2.on(DescribeInstancesCommand).resolves({});
  expect(await pagesWithoutMatch(client)).toBe('snapshots 20, volumes 2, instances 1');
});

import { CreateVolumeCommand, DescribeVolumesCommand } from '@aws-sdk/client-ec2';
import { describe, expect, it } from 'vitest';
import { watchSdkClientsForFailures } from '../../../lib/aws/calls/sdk-failure-watch.js';
import { type Ec2Listing, ec2Lister } from '../../../lib/aws/ec2/ec2-lister.js';
import { ListingCutError, type ListingProgress } from '../../../lib/ports/listings.js';
import { aCloud } from '../../local/a-cloud.js';

/** An account of 50 pages of 1.5 s each, with a match on the first and on the last. */
const slowAccount = () => {
  let now = 0;
  const clock = { now: () => now, sleep: async () => {}, at: () => ({ cancel: () => {} }) };
  const stored = new Map<string, ListingProgress>();
  const store = {
    listing: async (key: string) => stored.get(key),
    putListing: async (key: string, progress: ListingProgress) => void stored.set(key, progress),
  };
  const account = { existing: new Set(['first', 'last']), pages: 0, refusesTokens: false };
  const listing: Ec2Listing<{ id: string }> = {
    action: 'ec2:DescribeThings',
    subject: '',
    page: async (token) => {
      const page = Number(token ?? 0);
      if (account.refusesTokens && page > 2) {
        account.refusesTokens = false;
        throw Object.assign(new Error('expired'), { name: 'InvalidNextToken' });
      }
      now += 1_500;
      account.pages += 1;
      const id = { 0: 'first', 49: 'last' }[page];
      return {
        items: id && account.existing.has(id) ? [{ id }] : [],
        next: page < 49 ? `${page + 1}` : undefined,
      };
    },
    named: async (ids) => {
      const unknown = ids.find((id) => !account.existing.has(id));
      if (unknown)
        throw Object.assign(new Error(`'${unknown}' does not exist`), { name: 'InvalidThing.NotFound' });
      return ids.map((id) => ({ id }));
    },
  };
  /** Lists in a new process, whose function has a minute. */
  const invoke = async () => {
    const deadline = now + 60_000;
    const found = await watchSdkClientsForFailures([], clock)
      .during(deadline, () => ec2Lister(clock, store).all(listing))
      .then(
        (items) => items.map(({ id }) => id),
        (error) => (error instanceof ListingCutError ? 'cut' : error),
      );
    expect(now).toBeLessThan(deadline - 5_000);
    return found;
  };
  return { account, invoke, listing, lister: ec2Lister(clock, store), wait: (ms: number) => (now += ms) };
};

describe('ec2Lister', () => {
  it('fails a listing at the deadline, and completes it in another process', async () => {
    const { invoke } = slowAccount();
    expect([await invoke(), await invoke()]).toEqual(['cut', ['first', 'last']]);
  });

  it('omits what was deleted after an earlier invocation had found it', async () => {
    const { account, invoke } = slowAccount();
    await invoke();
    account.existing.delete('first');
    expect(await invoke()).toEqual(['last']);
  });

  it('starts again if the progress is older than a read may be, or EC2 refuses its token', async () => {
    const { account, invoke, wait } = slowAccount();
    await invoke();
    wait(300_000);
    expect(await invoke()).toBe('cut');
    account.refusesTokens = true;
    expect([await invoke(), await invoke()]).toEqual(['cut', ['first', 'last']]);
  });

  it('reads known IDs after two slow pages, and then without any page', async () => {
    const { account, lister, listing } = slowAccount();
    const read = () => lister.allOrKnown(listing, async () => ['gone', 'last']);
    expect([await read(), await read(), account.pages]).toEqual([[{ id: 'last' }], [{ id: 'last' }], 2]);
  });
});

describe('the local EC2', () => {
  const zone = { AvailabilityZone: 'eu-west-1a' };

  it('cuts a page before it filters', async () => {
    const { ec2 } = (await aCloud()).clients('us');
    for (const Size of [1, 1, 1, 1, 1]) await ec2.send(new CreateVolumeCommand({ ...zone, Size }));
    await ec2.send(new CreateVolumeCommand({ ...zone, Size: 1, VolumeType: 'gp3' }));
    const request = { Filters: [{ Name: 'volume-type', Values: ['gp3'] }], MaxResults: 5 };
    const { Volumes, NextToken } = await ec2.send(new DescribeVolumesCommand(request));
    const second = await ec2.send(new DescribeVolumesCommand({ ...request, NextToken }));
    expect([Volumes, second.Volumes?.length, second.NextToken]).toEqual([[], 1, undefined]);
  });

  it.each([
    ['io1', 20, { Iops: 1_000 }, { Iops: 1_001 }],
    ['io2', 20, { Iops: 20_000 }, { Iops: 20_001 }],
    ['gp3', 20, { Iops: 10_000 }, { Iops: 10_001 }],
    ['gp3', 1, { Iops: 3_000 }, { Iops: 3_001 }],
    ['gp3', 20, { Throughput: 750 }, { Throughput: 751 }],
  ] as const)('gives %s of %i GiB at most %j', async (VolumeType, Size, most, more) => {
    const { ec2 } = (await aCloud()).clients('us');
    const create = (speed: object) =>
      ec2.send(new CreateVolumeCommand({ ...zone, VolumeType, Size, ...speed }));
    expect(await create(most)).toMatchObject(most);
    await expect(create(more)).rejects.toThrow(/ratio of .* is too high/);
  });
});

import { describe, expect, it } from 'vitest';
import { addAccountResource } from '../../lib/local/account/account.js';
import { readReferencedResources } from '../../lib/local/account/read-account.js';
import { cloudEndpoint } from '../../lib/local/cloud-endpoint.js';
import { createRuleBasedFaultInjector } from '../../lib/local/faults/faults.js';
import { seededRandom } from '../../lib/local/seeded-random.js';
import { aCloud } from '../local/a-cloud.js';
import { documentOf, type Given, run } from './world.js';

const anAccount = async () => {
  const cloud = await aCloud({ withoutTable: true });
  const endpoint = cloudEndpoint(cloud, createRuleBasedFaultInjector(cloud.clock, seededRandom(1)), 'config');
  const given: Given = {
    connect: async () => ({ name: 'local cloud', send: (request) => endpoint(request) }),
  };
  return { cloud, given };
};

describe('holdfast cloud, account commands', () => {
  it('adds and lists images, subnets and other resources', async () => {
    const { given } = await anAccount();
    const added = await run('cloud add subnet subnet-9 zone=eu-west-1b cidr=10.0.9.0/24', given);
    expect(added.out).toBe('Added subnet subnet-9 (zone eu-west-1b, cidr 10.0.9.0/24, vpc vpc-1)\n');
    expect((await run('cloud ls subnets', given)).out).toMatch(
      /^subnet-9 +eu-west-1b +10.0.9.0\/24 +vpc-1$/m,
    );
    await run('cloud add image ami-7 architecture=arm64', given);
    await run('cloud add key-pair ops', given);
    await run('cloud add security-group sg-7 name=web', given);
    await run('cloud add target-group web', given);
    const listed = async (kind: string) => documentOf(await run(`cloud ls ${kind} --json`, given));
    expect(await listed('images')).toMatchObject({
      things: expect.arrayContaining([{ id: 'ami-7', about: { name: 'ami-7', architecture: 'arm64' } }]),
    });
    expect(await listed('key-pairs')).toMatchObject({ things: [{ id: 'holdfast' }, { id: 'ops' }] });
    expect(await listed('target-groups')).toMatchObject({
      things: [{ about: { name: 'web', vpc: 'vpc-1' } }],
    });
    expect((await run('cloud ls instance-types', given)).out).toMatch(/^m7g\.large +2 +8192 +arm64$/m);
  });

  it('refuses a snapshot without a volume that exists', async () => {
    const { given } = await anAccount();
    expect((await run('cloud add snapshot nightly', given)).err).toContain('volume=vol-0abc');
    expect((await run('cloud add snapshot nightly volume=vol-9', given)).err).toContain('vol-9');
    expect((await run('cloud ls snapshots', given)).out).toBe('no snapshots\n');
  });

  it('publishes a parameter, and changes it', async () => {
    const { cloud, given } = await anAccount();
    await run('cloud add parameter /images/web value=ami-0abc', given);
    await run('cloud add parameter /images/web value=ami-0def', given);
    await run('cloud add parameter /aws/service/mine value=ami-0def', given);
    expect(cloud.ssm.value('/images/web')).toBe('ami-0def');
    expect(cloud.ssm.value('/aws/service/mine')).toBe('ami-0def');
  });

  it('creates a launch template version from the latest one, and then makes it the default', async () => {
    const { cloud, given } = await anAccount();
    const web = () => cloud.ec2.world().launchTemplates.find(({ name }) => name === 'web');
    const ran = await run(
      'cloud add launch-template web InstanceType=m7i.large SecurityGroupIds=sg-1,sg-2',
      given,
    );
    expect(ran.out).toBe('Added launch-template lt-1 (name web, latest 3, default 1)\n');
    expect(web()?.versions[2]).toEqual({
      ImageId: 'ami-0def',
      InstanceType: 'm7i.large',
      SecurityGroupIds: ['sg-1', 'sg-2'],
    });
    await run('cloud add launch-template web default=3', given);
    expect(web()).toMatchObject({ defaultVersion: 3, versions: { length: 3 } });
    const refused = await run('cloud add launch-template web default=9', given);
    expect(refused.err).toContain('has no version 9');
    expect(web()).toMatchObject({ defaultVersion: 3 });
  });

  it.each([
    ['cloud add subnet subnet-9 cidr=10.0.0.0/8', 'give a range from /16 to /28'],
    ['cloud add subnet subnet-9 colour=red', 'known: zone, cidr, vpc'],
    ['cloud add image web', 'give one such as ami-0abc'],
    ['cloud add instance-type t9.huge', '"instance-type" cannot be added'],
    ['cloud ls volumes', 'known: instances, images'],
  ])('refuses "%s" and says what is expected', async (line, says) => {
    const { given } = await anAccount();
    const ran = await run(line, given);
    expect(ran.exitCode).toBe(2);
    expect(ran.err).toContain(says);
  });

  it('stops, starts, tags and untags an instance', async () => {
    const { cloud, given } = await anAccount();
    const id = cloud.ec2.others.launchForeign({ tags: { team: 'red' } });
    await cloud.clock.advance(60_000);
    await run(`cloud stop ${id}`, given);
    await cloud.clock.advance(60_000);
    expect(cloud.ec2.instance(id)?.state).toBe('stopped');
    expect((await run(`cloud start ${id}`, given)).out).toBe(`Started ${id}\n`);
    await cloud.clock.advance(60_000);
    expect(cloud.ec2.instance(id)?.state).toBe('running');
    await run(`cloud tag ${id} team=blue room=1`, given);
    expect(cloud.ec2.instance(id)?.tags).toEqual({ team: 'blue', room: '1' });
    expect(documentOf(await run(`cloud untag ${id} team --json`, given))).toEqual({
      id,
      tags: { room: '1' },
    });
    expect((await run(`cloud untag ${id} team`, given)).err).toContain('has no tag "team"');
  });
});

describe('holdfast cloud import', () => {
  const files = {
    'web.json': JSON.stringify({
      groups: {
        web: {
          Properties: {
            Instance: {
              Properties: {
                Subnets: ['subnet-real', 'subnet-typo'],
                RunInstancesInput: {
                  LaunchTemplate: { LaunchTemplateName: 'real' },
                  ImageId: 'resolve:ssm:/images/real',
                  SecurityGroups: ['real'],
                },
              },
            },
          },
        },
      },
    }),
  };

  /** Another account, which only the command's own clients see. */
  const aRealAccount = async () => {
    const real = await aCloud({ withoutTable: true });
    const add = (kind: string, id: string, fields: Readonly<Record<string, string>>) =>
      addAccountResource(real, kind, id, fields);
    await add('subnets', 'subnet-real', { zone: 'us-east-1c', cidr: '172.31.16.0/20', vpc: 'vpc-real' });
    await add('security-groups', 'sg-real', { name: 'real', vpc: 'vpc-real' });
    await add('images', 'ami-real', { name: 'web 7', architecture: 'arm64' });
    await add('key-pairs', 'real', {});
    await add('parameters', '/images/real', { value: 'ami-real' });
    await add('launch-templates', 'real', {
      ImageId: 'ami-real',
      InstanceType: 'm7g.large',
      KeyName: 'real',
    });
    await add('launch-templates', 'real', { InstanceType: 'm8g.large' });
    return real;
  };

  it('copies what documents name from an account that it only reads', async () => {
    const [real, { cloud, given }] = [await aRealAccount(), await anAccount()];
    const asked: unknown[] = [];
    const read: Given['readAccount'] = async (from, documents) => {
      asked.push(from);
      return readReferencedResources(real.clients('reader'), documents);
    };
    const ran = await run('cloud import web.json --profile work --region us-east-1', {
      ...given,
      files,
      readAccount: read,
    });
    expect(asked).toEqual([{ profile: 'work', region: 'us-east-1' }]);
    expect(ran.err).toContain('subnet subnet-typo is not in that account and region: EC2 would refuse it');
    expect(ran.exitCode).toBe(1);
    const { subnets, securityGroups, images, launchTemplates, keyPairs } = cloud.ec2.world();
    expect(subnets).toContainEqual(
      expect.objectContaining({
        id: 'subnet-real',
        zone: 'us-east-1c',
        cidr: '172.31.16.0/20',
        vpc: 'vpc-real',
      }),
    );
    expect(securityGroups).toContainEqual({ id: 'sg-real', name: 'real', vpc: 'vpc-real' });
    expect(images).toContainEqual(
      expect.objectContaining({ id: 'ami-real', name: 'web 7', architecture: 'arm64' }),
    );
    expect(cloud.ssm.value('/images/real')).toBe('ami-real');
    expect(keyPairs).toContain('real');
    expect(launchTemplates.find(({ name }) => name === 'real')).toEqual(
      real.ec2.world().launchTemplates.find(({ name }) => name === 'real'),
    );
    const calls = real.callLog.counts({ principal: 'reader' });
    expect(calls.length).toBeGreaterThan(5);
    expect(calls.filter(({ operation }) => !/^(Describe|Get)/.test(operation))).toEqual([]);
  });
});

import { gzipSync } from 'node:zlib';
import {
  CreateAutoScalingGroupCommand,
  CreateLaunchConfigurationCommand,
  DescribeAutoScalingGroupsCommand,
  PutLifecycleHookCommand,
  PutScheduledUpdateGroupActionCommand,
} from '@aws-sdk/client-auto-scaling';
import { afterEach, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { asgAccount } from '../../../bin/commands/asg-account.js';
import type { ApiMethod } from '../../../lib/app/api-types.js';
import { parseGroupFile } from '../../../lib/cli/parse-group-file.js';
import { cloudEndpoint } from '../../../lib/local/cloud-endpoint.js';
import { createRuleBasedFaultInjector } from '../../../lib/local/faults/faults.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { type LocalPlane, startLocalPlane } from '../../support/local-plane.js';
import { denying } from '../asg-world.js';
import { type Given, run } from '../world.js';

const planes: LocalPlane[] = [];
afterEach(async () => {
  for (const plane of planes.splice(0)) await plane.stop();
});

/** Four instances behind a target group in an Auto Scaling group, and the commands on a control plane beside it. */
const aJourney = async () => {
  const plane = await startLocalPlane();
  planes.push(plane);
  const { cloud, clock } = plane;
  const endpoint = cloudEndpoint(cloud, createRuleBasedFaultInjector(clock, seededRandom(1)), 'config');
  const files: Record<string, string> = {};
  let fewest = Number.POSITIVE_INFINITY;
  const arn = cloud.elb.createTargetGroup({ name: 'web', deregistrationDelaySeconds: 30 });
  const serving = () => cloud.elb.targets(arn).filter(({ state }) => state === 'healthy').length;
  const given: Given = {
    files,
    connect: async () => ({
      name: 'local cloud',
      send: async (request, to) => {
        if (to === 'cloud') return endpoint(request);
        try {
          return { result: await plane.api(request.method as ApiMethod, request.params as never) };
        } catch (error) {
          return { error: JSON.parse(error instanceof Error ? error.message : '') };
        }
      },
    }),
    openAsgAccount: asgAccount,
    parseGroups: parseGroupFile,
    onSleep: async (milliseconds) => {
      await clock.advance(milliseconds);
      fewest = Math.min(fewest, serving());
    },
  };
  const did = async (line: string, more: Given = {}) => {
    const ran = await run(line, { ...given, ...more });
    if (ran.exitCode !== 0) throw new Error(`${line}: ${ran.err}`);
    return ran;
  };
  await did('cloud add auto-scaling-group web-asg size=4 min=2 max=6 cpu=60 target-groups=web');
  await clock.advance(120_000);
  files['web.yaml'] = (await did('import asg web-asg --as web')).out;
  const asg = async () => {
    const { AutoScalingGroups = [] } = await cloud
      .clients('somebody')
      .autoScaling.send(new DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: ['web-asg'] }));
    return AutoScalingGroups[0];
  };
  const alive = () =>
    cloud.ec2
      .instances()
      .filter(({ state }) => state === 'running')
      .map(({ id }) => id)
      .sort();
  /** Replaces keys of the document's Properties. */
  const rewrite = (keys: object) => {
    const { Properties } = parse(files['web.yaml'] ?? '').groups.web;
    files['web.yaml'] = stringify({ groups: { web: { Properties: { ...Properties, ...keys } } } });
  };
  return { plane, given, did, rewrite, asg, alive, serving, fewest: () => fewest };
};

/** Open at noon, the time of the commands, and at midnight, the time of the control plane. */
const OPEN = { Cron: '0 11 * * *', Duration: '20h' };

describe('the migration from an Auto Scaling group', () => {
  it("names the group's external controller in the prompt, and warns of it with --yes", async () => {
    const { plane, given, did, asg } = await aJourney();
    await plane.cloud.clients('somebody').autoScaling.send(
      new PutLifecycleHookCommand({
        AutoScalingGroupName: 'web-asg',
        LifecycleHookName: 'CodeDeploy-managed-automatic-launch-deployment-hook-web',
        LifecycleTransition: 'autoscaling:EC2_INSTANCE_LAUNCHING',
      }),
    );
    const question = async (more: Given = {}) =>
      (await run('import move web-asg web.yaml', { ...given, ...more })).err.replace(/\s+/g, ' ');
    expect(await question()).toMatch(/"web-asg" is driven by CodeDeploy: it will not deploy.*give --yes/);
    expect(await question({ openAsgAccount: denying('DescribeLifecycleHooks') })).toMatch(
      /DescribeLifecycleHooks was refused.*give --yes/,
    );
    expect(await question({ openAsgAccount: denying('DescribeLaunchTemplateVersions') })).toMatch(
      /user data .* could not be read.*give --yes/,
    );
    expect((await asg())?.Instances).toHaveLength(4);
    expect((await did('import move web-asg web.yaml --yes')).err).toContain(
      'warning: "web-asg" is driven by CodeDeploy',
    );
    expect((await asg())?.Instances).toEqual([]);
  });

  it('moves nothing over an edit that was committed during its prompt', async () => {
    const { plane, given, asg } = await aJourney();
    const { Properties } = parse(given.files?.['web.yaml'] ?? '').groups.web;
    const { Scaling: _, ...fixed } = Properties;
    const Spec = { ID: 'web', Properties: { ...fixed, Allocation: { Size: 0 } } };
    const transport = await given.connect?.({ kind: 'local', url: '' });
    let edit: Promise<unknown> | undefined;
    const ran = await run('import move web-asg web.yaml', {
      ...given,
      types: [],
      replies: () => {
        edit = plane.api('Group.CommitGroup', { Spec });
        return 'y';
      },
      connect: async () => ({
        name: 'local cloud',
        send: async (...request) => {
          await edit;
          return transport?.send(...request);
        },
      }),
    });
    expect(ran.err).toContain('group "web" was changed during the prompt');
    expect((await asg())?.Instances).toHaveLength(4);
  });

  it('replaces a moved instance by one with the same user data and metadata options', async () => {
    const { plane, given, did } = await aJourney();
    const { autoScaling } = plane.cloud.clients('somebody');
    const UserData = gzipSync('#cloud-config\nruncmd: [cfn-init --stack shop]\n').toString('base64');
    await autoScaling.send(
      new CreateLaunchConfigurationCommand({
        ...{ LaunchConfigurationName: 'packed', ImageId: 'ami-0abc', InstanceType: 't3.micro' },
        ...{ UserData, MetadataOptions: { HttpPutResponseHopLimit: 3 } },
      }),
    );
    await autoScaling.send(
      new CreateAutoScalingGroupCommand({
        ...{ AutoScalingGroupName: 'packed', LaunchConfigurationName: 'packed' },
        ...{ MinSize: 1, MaxSize: 1, VPCZoneIdentifier: 'subnet-1' },
      }),
    );
    await plane.clock.advance(120_000);
    const document = (await did('import asg packed')).out;
    const files = { ...given.files, 'packed.yaml': document };
    expect((await did('import move packed packed.yaml --yes', { files })).err).toContain(
      'warning: "packed" is dependent on cfn-init',
    );
    const [original] = plane.members('packed');
    plane.cloud.ec2.others.terminate(original?.id ?? '');
    await plane.clock.advance(300_000);
    const successor = plane.members('packed').find(({ id }) => id !== original?.id);
    expect([original?.userData, successor?.userData]).toEqual([UserData, UserData]);
    expect(successor?.metadataOptions).toEqual({
      HttpEndpoint: 'enabled',
      HttpTokens: 'optional',
      HttpPutResponseHopLimit: 3,
    });
    expect(original?.metadataOptions).toEqual(successor?.metadataOptions);
  });

  it("keeps the document's Size when a schedule explains the number of instances", async () => {
    const { plane, did, rewrite, alive } = await aJourney();
    const before = alive();
    rewrite({ Allocation: { Size: 2 }, Scaling: { Min: 2, Max: 6, Schedules: [{ ...OPEN, Min: 4 }] } });
    const { out } = await did('import move web-asg web.yaml --yes --batch 4');
    expect(out).not.toContain('write "Size');
    await plane.clock.advance(300_000);
    expect(alive()).toEqual(before);
    expect((await did('group inspect web')).out).toMatch(/"?Size"?: 2\b/);
  });

  it('keeps the Size of a group that is moved while its scheduled actions have turned it off', async () => {
    const { plane, did, rewrite } = await aJourney();
    await did('cloud add auto-scaling-group dark size=0 max=10');
    await plane.cloud.clients('somebody').autoScaling.send(
      new PutScheduledUpdateGroupActionCommand({
        ...{ AutoScalingGroupName: 'dark', ScheduledActionName: 'off' },
        ...{ Recurrence: '0 11 * * *', DesiredCapacity: 0 },
      }),
    );
    rewrite({ Scaling: undefined });
    expect(JSON.parse((await did('import move dark web.yaml --yes --json')).out).size).toBe(4);
  });

  it('refuses a document that would terminate what it moves, and changes nothing', async () => {
    const { plane, given, rewrite, asg } = await aJourney();
    const before = await asg();
    rewrite({ Scaling: { Min: 2, Max: 6, Schedules: [{ ...OPEN, Max: 0 }] } });
    const refused = await run('import move web-asg web.yaml --yes', given);
    expect(refused.err).toContain(
      'at most 0 instances until 2026-11-23T07:00:00.000Z, so 4 of 4 would be terminated',
    );
    expect(await asg()).toEqual(before);
    await expect(plane.api('Group.DescribeGroup', { ID: 'web' })).rejects.toThrow('NotFound');
  });

  it('does not terminate moved instances for a launch hook that is never completed', async () => {
    const { plane, did, rewrite, alive } = await aJourney();
    const before = alive();
    rewrite({ Hooks: { BeforeService: { Timeout: '1m', OnTimeout: 'fail' } } });
    await did('import move web-asg web.yaml --yes --batch 4');
    await plane.clock.advance(900_000);
    expect(alive()).toEqual(before);
  });

  it('sets Repair.Rebalance only when all instances have moved', async () => {
    const { given, did } = await aJourney();
    const commits: boolean[] = [];
    await did('import move web-asg web.yaml --yes', {
      connect: async (...options) => {
        const target = await given.connect?.(...options);
        if (target === undefined) throw new Error('no target');
        return {
          ...target,
          send: (request, ...rest) => {
            if (request.method === 'Group.CommitGroups' && !Object(request.params).Pretend)
              commits.push(JSON.stringify(request.params).includes('"Rebalance":true'));
            return target.send(request, ...rest);
          },
        };
      },
    });
    expect(commits.pop()).toBe(true);
    expect(new Set(commits)).toEqual(new Set([false]));
  }, 60_000);

  it('writes the same document after the move as before it', async () => {
    const { given, did } = await aJourney();
    await did('import move web-asg web.yaml --yes --batch 4');
    const { Allocation, Scaling } = parse(given.files?.['web.yaml'] ?? '').groups.web.Properties;
    const { out } = await did('import asg web-asg --as web');
    expect(parse(out).groups.web.Properties).toMatchObject({ Allocation, Scaling });
    expect(out).not.toMatch(/SuspendedProcesses|holdfast\.before/);
  });

  it('keeps watching a group whose instances AWS would not attach, or says how to watch it again', async () => {
    const { plane, given, did, alive } = await aJourney();
    await did('import move web-asg web.yaml --yes --batch 4');
    const before = alive();
    const { images } = plane.cloud.ec2.world();
    plane.cloud.ec2.changeWorld((world) => ({
      ...world,
      images: images.filter(({ id }) => id !== 'ami-0abc'),
    }));
    const watch = async () => (await plane.api('Group.DescribeGroup', { ID: 'web' })).Watch;
    const refused = await run('import move-back web-asg web --yes', given);
    expect(refused.err).toContain('(ami-0abc) no longer exists');
    expect(await watch()).toBe('watched');

    const blind = await run('import move-back web-asg web --yes', {
      ...given,
      openAsgAccount: denying('DescribeImages'),
    });
    expect(blind.err).toContain('take them back with `holdfast group watch web`');
    expect(await watch()).toBe('free');
    await did('group watch web');
    await plane.clock.advance(120_000);
    expect(
      plane
        .members('web')
        .map(({ id }) => id)
        .sort(),
    ).toEqual(before);
  });

  it('lists the stopped instances that cannot be moved back', async () => {
    const { plane, did } = await aJourney();
    await did('import move web-asg web.yaml --yes --batch 4');
    const id = plane.members('web')[0]?.id ?? '';
    plane.cloud.ec2.others.stop(id);
    await plane.api('Group.Unwatch', { ID: 'web' });
    await plane.clock.advance(120_000);
    expect((await did('import move-back web-asg web --yes')).out).toContain(`no stopped instances: ${id};`);
  });

  it('moves all instances, replaces none, and has no more than the budget out of service', async () => {
    const { plane, did, asg, alive, serving, fewest } = await aJourney();
    const before = alive();
    const ran = await did('import move web-asg web.yaml --yes');
    expect(ran.out).toContain('Moved to web: ');
    expect(alive()).toEqual(before);
    expect(
      plane
        .members('web')
        .map(({ id }) => id)
        .sort(),
    ).toEqual(before);
    expect(fewest()).toBe(3);
    expect(await asg()).toMatchObject({ Instances: [], DesiredCapacity: 0, MinSize: 0 });
    await plane.clock.advance(1_800_000);
    expect(alive()).toEqual(before);
    expect(serving()).toBe(4);
    const view = await plane.api('Group.DescribeGroup', { ID: 'web' });
    expect(view).toMatchObject({ Converged: true, Declared: 4, Scaling: { Min: 2, Max: 6 } });
    expect(view.Freeze).toBeUndefined();

    const back = await did('import move-back web-asg web --yes');
    expect(back.out).toContain('Moved to web-asg: ');
    await plane.clock.advance(600_000);
    expect(alive()).toEqual(before);
    expect(serving()).toBe(4);
    expect(await asg()).toMatchObject({
      DesiredCapacity: 4,
      MinSize: 2,
      SuspendedProcesses: [],
      Tags: [{ Key: 'Name' }],
    });
    expect(plane.members('web')).toEqual([]);
  }, 60_000);

  it('restores the minimum size on move-back, so that AWS launches the missing instances', async () => {
    const { plane, did, asg } = await aJourney();
    await did('import move web-asg web.yaml --yes --batch 4');
    const [one, another, third] = plane.members('web');
    await plane.api('Group.Unwatch', { ID: 'web' });
    for (const gone of [one, another, third]) plane.cloud.ec2.others.terminate(gone?.id ?? '');
    await plane.clock.advance(120_000);
    await did('import move-back web-asg web --yes');
    expect(await asg()).toMatchObject({ DesiredCapacity: 2, MinSize: 2, SuspendedProcesses: [] });
  }, 60_000);

  it('leaves the Auto Scaling group unchanged when it refuses a move', async () => {
    const { given, did, asg } = await aJourney();
    const before = await asg();
    const other = given.files?.['web.yaml']?.replace('Name: web-asg', 'Name: other') ?? '';
    await did('group commit other.yaml', { files: { 'other.yaml': other } });
    const refused = await run('import move web-asg web.yaml --yes', given);
    expect(refused.err).toContain('has another Instance or Flavor than the document');
    expect((await run('import move-back web-asg wbe --yes', given)).err).toContain('no group "wbe"');
    expect(await asg()).toEqual(before);
  }, 60_000);

  it('refuses a move that would detach instances from a Classic Load Balancer', async () => {
    const { plane, given } = await aJourney();
    await plane.cloud.clients('somebody').autoScaling.send(
      new CreateAutoScalingGroupCommand({
        ...{ AutoScalingGroupName: 'old', MinSize: 0, MaxSize: 1, LoadBalancerNames: ['classic'] },
        ...{ LaunchTemplate: { LaunchTemplateName: 'web' }, VPCZoneIdentifier: 'subnet-1' },
      }),
    );
    const refused = await run('import move old web.yaml --yes', given);
    expect(refused.err).toContain('the instances would leave classic for good');
  }, 60_000);

  it.each([7_000, 33_000, 61_000, 120_000])(
    'resumes after an interruption at %i ms',
    async (stopAt) => {
      const { plane, given, did, alive, fewest } = await aJourney();
      const before = alive();
      const cut = await run('import move web-asg web.yaml --yes --batch 2', { ...given, stopAt });
      expect(cut.exitCode).toBe(130);
      await plane.clock.advance(45_000);
      await did('import move web-asg web.yaml --yes --batch 2');
      expect(alive()).toEqual(before);
      expect(
        plane
          .members('web')
          .map(({ id }) => id)
          .sort(),
      ).toEqual(before);
      expect(fewest()).toBe(2);
    },
    60_000,
  );
});

import {
  CreateAutoScalingGroupCommand,
  PutLifecycleHookCommand,
  PutNotificationConfigurationCommand,
  PutScalingPolicyCommand,
  PutScheduledUpdateGroupActionCommand,
} from '@aws-sdk/client-auto-scaling';
import { EC2Client } from '@aws-sdk/client-ec2';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { readAsg } from '../../../lib/cli/asg/read-asg.js';
import { routeClientInProcess } from '../../../lib/local/route-client.js';
import { anAsgWorld, denying } from '../asg-world.js';
import { documentOf, run } from '../world.js';

describe('holdfast import asg', () => {
  it('writes a valid document, with a header that lists the omitted settings', async () => {
    const { cloud, given } = await anAsgWorld();
    await run('cloud add target-group web', given);
    await run('cloud add auto-scaling-group web-asg size=3 min=2 max=8 cpu=60 target-groups=web', given);
    const { autoScaling } = cloud.clients('somebody');
    const AutoScalingGroupName = 'web-asg';
    await autoScaling.send(
      new PutScheduledUpdateGroupActionCommand({
        ...{ AutoScalingGroupName, ScheduledActionName: 'day', MinSize: 4 },
        ...{ Recurrence: '0 7 * * 1-5', TimeZone: 'Europe/Berlin' },
      }),
    );
    await autoScaling.send(
      new PutScheduledUpdateGroupActionCommand({
        ...{ AutoScalingGroupName, ScheduledActionName: 'night', MinSize: 2 },
        ...{ Recurrence: '0 19 * * 1-5', TimeZone: 'Europe/Berlin' },
      }),
    );
    await autoScaling.send(
      new PutLifecycleHookCommand({
        ...{ AutoScalingGroupName, LifecycleHookName: 'save-logs' },
        LifecycleTransition: 'autoscaling:EC2_INSTANCE_TERMINATING',
      }),
    );
    const ran = await run('import asg web-asg --as web', given);
    expect(ran.err).toBe('');
    expect(ran.out).toMatchInlineSnapshot(`
      "# yaml-language-server: $schema=./node_modules/holdfast/schema/holdfast.schema.json
      #
      # From the Auto Scaling group "web-asg".
      # Not carried over, or changed:
      # - launch template version $Default: a commit pins the version; a newer one is used after
      #   \`holdfast group restart\`, or with Refresh
      # - handler of save-logs: let it take the event instance.waiting and answer with
      #   Group.CompleteHook (docs/tasks/hooks.md) before you commit, or take Hooks out: without an answer
      #   each wait lasts for its whole Timeout; the answer "more" replaces a heartbeat, for up to three
      #   times the Timeout

      groups:
        web:
          Properties:
            Allocation:
              Size: 3
            Repair:
              Grace: 5m
              Rebalance: true
            Scaling:
              Min: 2
              Max: 8
              Track:
                - CPU: 60
              Schedules:
                - Cron: 0 7 * * MON-FRI
                  Duration: 12h
                  TimeZone: Europe/Berlin
                  Min: 4
            Hooks:
              BeforeEnd:
                Timeout: 1h
            Instance:
              Plugin: aws/ec2-instance
              Properties:
                RunInstancesInput:
                  LaunchTemplate:
                    LaunchTemplateName: web
                    Version: $Default
                  MetadataOptions:
                    HttpEndpoint: enabled
                    HttpTokens: optional
                    HttpPutResponseHopLimit: 1
                Subnets:
                  - subnet-1
                  - subnet-2
                  - subnet-3
                TargetGroupARNs:
                  - arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/web/7765620000000000
                Tags:
                  Name: web-asg
            Flavor:
              Plugin: vanilla
      "
    `);
    expect(parse(ran.out).groups.web.Properties.Scaling.Min).toBe(2);
  });

  it('creates a file and prints the next step', async () => {
    const { cloud, given } = await anAsgWorld();
    await cloud.clients('somebody').autoScaling.send(
      new CreateAutoScalingGroupCommand({
        ...{ AutoScalingGroupName: 'web', MinSize: 2, MaxSize: 2, VPCZoneIdentifier: 'subnet-1' },
        LaunchTemplate: { LaunchTemplateName: 'web', Version: '1' },
      }),
    );
    const ran = await run('import asg web web.yaml', given);
    expect(ran.out).toBe('Wrote web.yaml; next: holdfast group commit web.yaml --pretend\n');
    expect(parse(ran.created.get('web.yaml') ?? '').groups.web.Properties.Allocation).toEqual({ Size: 2 });
    expect(documentOf(await run('import asg web web2.yaml --json', given))).toEqual({
      id: 'web',
      file: 'web2.yaml',
      leftOut: [],
    });
  });

  it.each([
    ['the image without ImdsSupport', {}, undefined, 'optional'],
    ['the image with ImdsSupport', { imdsSupport: 'v2.0' }, undefined, 'required'],
    ['the account, before the image', { imdsSupport: 'v2.0' }, { HttpTokens: 'optional' }, 'optional'],
  ] as const)(
    'keeps the metadata options that come from %s',
    async (_, image, metadataDefaults, HttpTokens) => {
      const { cloud, given } = await anAsgWorld();
      cloud.ec2.changeWorld((world) => ({
        ...world,
        images: world.images.map((known) => ({ ...known, ...image })),
        ...(metadataDefaults && { metadataDefaults }),
      }));
      await run('cloud add auto-scaling-group empty size=0 max=2', given);
      await run('cloud add auto-scaling-group running size=1', given);
      await cloud.clock.advance(60_000);
      const optionsOf = async (name: string, ...denied: string[]) =>
        parse((await run(`import asg ${name}`, { ...given, openAsgAccount: denying(...denied) })).out).groups[
          name
        ].Properties.Instance.Properties.RunInstancesInput.MetadataOptions;
      expect(await optionsOf('empty')).toEqual({ HttpTokens });
      expect(await optionsOf('running', 'GetInstanceMetadataDefaults')).toMatchObject({ HttpTokens });
    },
  );

  it('reports what it is not permitted to read, and continues', async () => {
    const { given } = await anAsgWorld();
    await run('cloud add auto-scaling-group web size=1', given);
    const openAsgAccount = denying(
      'DescribeInstances',
      'GetInstanceMetadataDefaults',
      'DescribeNotificationConfigurations',
    );
    const { out, exitCode } = await run('import asg web', { ...given, openAsgAccount });
    expect(exitCode).toBe(0);
    expect(out).toContain('# - MetadataOptions.HttpTokens: neither');
    expect(out).toContain('# - notifications: they could not be read');
  });

  it('reads every page of policies, scheduled actions and notifications', async () => {
    const { cloud, given } = await anAsgWorld();
    await run('cloud add auto-scaling-group web size=1', given);
    const { autoScaling } = cloud.clients('somebody');
    const AutoScalingGroupName = 'web';
    for (const name of ['a', 'b', 'c']) {
      await autoScaling.send(new PutScalingPolicyCommand({ AutoScalingGroupName, PolicyName: name }));
      await autoScaling.send(
        new PutScheduledUpdateGroupActionCommand({ AutoScalingGroupName, ScheduledActionName: name }),
      );
      await autoScaling.send(
        new PutNotificationConfigurationCommand({
          AutoScalingGroupName,
          TopicARN: name,
          NotificationTypes: ['x'],
        }),
      );
    }
    const { out } = await run('import asg web', given);
    for (const name of ['a', 'b', 'c']) {
      expect(out).toContain(`policy ${name}:`);
      expect(out).toContain(`scheduled action ${name}:`);
    }
    expect(out).toContain('TopicARN a, b, c: it gets no notifications');
  });

  it('uses the DNS suffix of the partition', async () => {
    const { cloud, given } = await anAsgWorld();
    await run('cloud add auto-scaling-group web size=0', given);
    const ec2 = routeClientInProcess(new EC2Client({ region: 'cn-north-1' }), cloud.ec2.answer);
    const { dnsSuffix } = await readAsg({ ...cloud.clients('somebody'), ec2 }, 'web');
    expect(dnsSuffix).toBe('amazonaws.com.cn');
  });

  it('suggests a group with a similar name', async () => {
    const { given } = await anAsgWorld();
    await run('cloud add auto-scaling-group orders', given);
    const ran = await run('import asg order', given);
    expect(ran.exitCode).toBe(1);
    expect(ran.err).toBe(
      'error: no Auto Scaling group "order" in this account and region; did you mean "orders"?\n',
    );
  });

  it('calls AWS only when a region is given', async () => {
    const { given } = await anAsgWorld();
    const opened: unknown[] = [];
    const openAsgAccount = async (where: object) => {
      opened.push(where);
      throw new Error('not asked');
    };
    await run('import asg web --region eu-west-1 --profile work', { ...given, openAsgAccount });
    await run('import asg web --stack prod', { ...given, openAsgAccount });
    await run('import asg web', { ...given, openAsgAccount });
    expect(opened).toEqual([
      { kind: 'aws', profile: 'work', region: 'eu-west-1' },
      { kind: 'aws' },
      { kind: 'local', call: expect.any(Function) },
    ]);
  });

  it.each([
    ['import asg web web.json', 'would hold YAML'],
    ['import asg web --as -x', 'is not a group id'],
  ])('refuses "%s"', async (line, says) => {
    const { given } = await anAsgWorld();
    const ran = await run(line, given);
    expect(ran.exitCode).toBe(2);
    expect(ran.err).toContain(says);
  });
});

import type { JsonObject } from '../../../../lib/core/base/json.js';
import { WINDOW_UNTIL } from '../cron.js';
import type { Action, Wanted } from '../story.js';
import { anyMember, cattleOf, instanceKeys, OF, type SceneOf, someOf } from './scene.js';

const ALARM = 'errors';

/** Alarms and windows hold rollouts back. */
export const gateScene: SceneOf = (luck) => {
  const cattle = cattleOf(luck);
  const hasAlarm = luck.chance(0.7);
  const updating = {
    ...cattle.updating,
    ...(hasAlarm ? { Alarms: [ALARM] } : {}),
    ...(!hasAlarm || luck.chance(0.2) ? { MaintenanceWindows: [WINDOW_UNTIL] } : {}),
  };
  const clear: Action = { do: 'set-alarm', name: ALARM, state: 'OK' };
  return {
    wanted: { ...cattle, size: luck.from(3, 5), updating },
    before: [clear],
    faults: [{ kind: 'throttle', service: 'CloudWatch', operation: 'DescribeAlarms', forMs: 200_000 }],
    event: (roll) => [
      [20, roll()],
      [luck.from(10, 80), { ...clear, state: luck.one(['ALARM', 'ALARM', 'INSUFFICIENT_DATA']) }],
      [luck.from(100, 400), clear],
      [luck.from(200, 450), { do: 'resume', ...OF }],
    ],
  };
};

/** A group takes only the images that have been healthy in another. */
export const imagesScene: SceneOf = (luck) => {
  const staging = { ...OF, group: 'staging' };
  const source: Wanted = { kind: 'cattle', size: 1, version: 0, refreshes: true };
  const keys = { ImagesFrom: { Group: staging.group, Healthy: luck.one(['2m', '5m']) } };
  return {
    wanted: { ...cattleOf(luck), refreshes: true, keys },
    partner: { group: staging.group, wanted: source },
    event: (roll) => [
      [0, { do: 'publish-image', ...staging }],
      [
        luck.upTo(500),
        luck.one<() => Action>([roll, () => ({ do: 'restart', ...OF }), () => ({ do: 'refresh', ...OF })])(),
      ],
    ],
  };
};

const REQUIREMENTS = {
  VCpuCount: { Min: 2, Max: 2 },
  MemoryMiB: { Min: 4096, Max: 8192 },
  AllowedInstanceTypes: ['c5.*', 'm5.*', 'm6i.*', 'c6g.*'],
};

/** The image and the type come from a launch template, the types from requirements, or the zone from the launch request. */
export const launchScene: SceneOf = (luck) => {
  const template = () => ({
    ...luck.one<JsonObject>([{ LaunchTemplateId: 'lt-1' }, { LaunchTemplateName: 'web' }]),
    Version: luck.one(['1', '2', '$Latest', '$Default']),
  });
  const keysOf = luck.one<() => JsonObject>([
    () =>
      instanceKeys({ RunInstancesInput: { ImageId: null, InstanceType: null, LaunchTemplate: template() } }),
    () =>
      instanceKeys({
        RunInstancesInput: { ImageId: null, InstanceType: null },
        ImageIds: { x86_64: 'ami-0abc', arm64: 'ami-0arm' },
        InstanceRequirements: { ...REQUIREMENTS, ArchitectureTypes: ['x86_64', 'arm64'] },
      }),
    () =>
      instanceKeys({
        RunInstancesInput: { InstanceType: null },
        InstanceRequirements: REQUIREMENTS,
        UserDataBase64: Buffer.from('#cloud-config\n').toString('base64'),
      }),
    () =>
      instanceKeys({
        Subnets: null,
        RunInstancesInput: {
          SubnetId: null,
          ...luck.one<JsonObject>([
            { NetworkInterfaces: [{ DeviceIndex: 0, SubnetId: 'subnet-2' }] },
            { Placement: { AvailabilityZone: 'eu-west-1b', Tenancy: 'dedicated' } },
            { Placement: { AvailabilityZoneId: 'euw1-az3' } },
          ]),
          IamInstanceProfile: { Arn: 'arn:aws:iam::123456789012:instance-profile/app-1' },
          UserData: '#!/bin/bash\nstart-app\n',
          InstanceInitiatedShutdownBehavior: 'terminate',
        },
      }),
  ]);
  return {
    wanted: { ...cattleOf(luck), keys: keysOf() },
    faults: [{ kind: 'no-capacity', instanceType: luck.one(['c5.large', 'c6g.large']), forMs: 400_000 }],
    event: (roll) => [[0, roll({ keys: keysOf() })]],
  };
};

/** Pets keep volumes with every setting. Their type and speed change in place. */
export const volumeScene: SceneOf = (luck) => {
  const fixed = someOf(luck, { SnapshotId: 'snap-0abc' });
  const BeforeServices = luck.chance(0.5);
  const keysOf = () => {
    const speed = luck.one<JsonObject>([{ Iops: 4000, Throughput: 250 }, { VolumeType: 'gp2' }, {}]);
    const Ebs = { Encrypted: true, KmsKeyId: 'alias/data', MaxVolumeSize: 100, ...fixed, ...speed };
    return instanceKeys({ InstallSsmAgent: !BeforeServices, Volumes: { data: { BeforeServices, Ebs } } });
  };
  return {
    wanted: {
      kind: 'named',
      size: 2,
      version: 0,
      repair: { Grace: '1m' },
      disk: { sizeGib: 10 },
      keys: keysOf(),
    },
    faults: [{ kind: 'slow-volume-release', ms: 90_000, times: 2 }],
    event: (roll) => [
      [0, luck.chance(0.6) ? roll({ keys: keysOf() }) : { do: 'terminate', ...anyMember(luck) }],
    ],
  };
};

export const HOOK_FUNCTION = 'arn:aws:lambda:eu-west-1:123456789012:function:answer-hooks';

/** A function answers the hooks, and is dead for a while. */
export const hookScene: SceneOf = (luck) => ({
  wanted: {
    ...cattleOf(luck),
    hooks: {
      BeforeService: { Function: HOOK_FUNCTION, Timeout: '2m', OnTimeout: luck.one(['fail', 'continue']) },
      BeforeEnd: { Function: HOOK_FUNCTION, Timeout: '1m', OnFailure: luck.one(['terminate', 'retain']) },
    },
  },
  faults: [{ kind: 'throttle', service: 'Lambda', operation: 'Invoke', forMs: 100_000 }],
  event: (roll) => [
    [0, { do: 'answer-hooks', alive: luck.chance(0.4) }],
    [luck.upTo(60), luck.chance(0.6) ? roll() : { do: 'terminate', ...anyMember(luck) }],
    [luck.from(100, 300), { do: 'answer-hooks', alive: true }],
  ],
});

import { afterEach, beforeEach, expect, it } from 'vitest';
import { addLaunchTemplateVersion } from '../../../lib/local/ec2/add-to-world.js';
import { INSTANCE_TYPES } from '../../../lib/local/ec2/instance-types.js';
import { type LocalPlane, startLocalPlane } from '../../support/local-plane.js';
import { spreadCattle } from '../../support/scenario/scenario-specs.js';

let plane: LocalPlane;
beforeEach(async () => {
  plane = await startLocalPlane({ strict: false });
});
afterEach(() => plane.stop());

const plan = async (more: Parameters<typeof spreadCattle>[2]) =>
  (await plane.api('Group.CommitGroups', { Specs: [spreadCattle('web', 1, more)], Pretend: true })).Groups[0]
    ?.Plan;

it('refuses a target group of addresses', async () => {
  const TargetGroupARNs = [plane.cloud.elb.createTargetGroup({ name: 'ips', type: 'ip' })];
  await expect(plan({ instance: { TargetGroupARNs } })).rejects.toThrow(
    /TargetGroupARNs\[0].*has the target type/,
  );
});

it('refuses the name of a security group beside a subnet, and names the Spot market', async () => {
  const run = { SecurityGroups: ['default'] };
  const refusal = 'InvalidParameterCombination (subnet-1, subnet-2, subnet-3, Spot)';
  await expect(plan({ run, properties: { Spot: {} } })).rejects.toThrow(refusal);
  await expect(plan({ run: { ...run, InstanceMarketOptions: { MarketType: 'spot' } } })).rejects.toThrow(
    refusal,
  );
});

it('warns of stop protection, also in a launch template', async () => {
  expect(await plan({ run: { DisableApiStop: true } })).toContain('DisableApiStop: EC2 then also refuses');
  plane.cloud.ec2.changeWorld((world) =>
    addLaunchTemplateVersion(world, { name: 'safe' }, { DisableApiStop: true }),
  );
  expect(await plan({ run: { LaunchTemplate: { LaunchTemplateName: 'safe' } } })).toContain(
    'version 1 sets DisableApiStop',
  );
});

it('names the subnet of a zone that lacks most types, for a made-up image too', async () => {
  const InstanceRequirements = { VCpuCount: { Min: 2, Max: 2 }, MemoryMiB: { Min: 8192, Max: 8192 } };
  const more = { run: { ImageId: 'ami-0new', InstanceType: null }, instance: { InstanceRequirements } };
  expect(await plan(more)).not.toContain('offers only');
  const unoffered = INSTANCE_TYPES.names
    .filter((it) => it !== 'm5.large')
    .map((instanceType) => ({ instanceType, zone: 'eu-west-1c' }));
  plane.cloud.ec2.changeWorld((world) => ({ ...world, unoffered }));
  expect(await plan(more)).toMatch(/eu-west-1c offers only 1 of the \d+ .*replace subnet-3/);
});

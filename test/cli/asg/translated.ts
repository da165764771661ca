import type { AutoScalingGroup, ScalingPolicy } from '@aws-sdk/client-auto-scaling';
import { expect } from 'vitest';
import { translateAsg } from '../../../lib/cli/asg/asg-document.js';
import type { AsgFacts } from '../../../lib/cli/asg/asg-facts.js';
import { importedDocumentYaml } from '../../../lib/cli/asg/document-text.js';
import { escapeForTerminal } from '../../../lib/cli/render/terminal-text.js';
import { parseDocument } from '../../../lib/config/parse-document.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';

export const ARN = 'arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/web/73e2d6bc24d8a067';
const flavors = flavorRegistry();

const GROUP: AutoScalingGroup = {
  AutoScalingGroupName: 'web',
  AutoScalingGroupARN:
    'arn:aws:autoscaling:eu-west-1:123456789012:autoScalingGroup:1:autoScalingGroupName/web',
  MinSize: 2,
  MaxSize: 10,
  DesiredCapacity: 3,
  DefaultCooldown: 300,
  AvailabilityZones: ['eu-west-1a'],
  HealthCheckType: 'EC2',
  CreatedTime: new Date(0),
  VPCZoneIdentifier: 'subnet-1,subnet-2',
  LaunchTemplate: { LaunchTemplateId: 'lt-1', LaunchTemplateName: 'web', Version: '3' },
  TerminationPolicies: ['Default'],
};

export const CONFIGURATION = {
  LaunchConfigurationName: 'old',
  CreatedTime: new Date(0),
  ImageId: 'ami-1',
  InstanceType: 't2.small',
};

/** A Wednesday at noon, UTC. */
export const NOW = Date.UTC(2026, 10, 25, 12);

/** Translates a group, and checks that the printed document is valid and reads back as it was meant. */
export const imported = (facts: AsgFacts, now = NOW) => {
  const { properties, left } = translateAsg(facts, now);
  const text = escapeForTerminal(importedDocumentYaml('web', 'web', properties, left, 'schema.json'));
  const parsed = parseDocument(text, { file: 'web.yaml', flavors });
  const [group] = parsed.ok ? parsed.groups : [];
  if (group === undefined) throw new Error(`invalid: ${JSON.stringify(parsed)}\n${text}`);
  expect(group.properties).toEqual(properties);
  const said = left.map(({ setting, why }) => `${setting}: ${why}`).join('\n');
  return { properties, left, said, spec: group.spec };
};

/** Translates a usual group with these changes. */
export const translate = (group: Partial<AutoScalingGroup> = {}, facts: Partial<AsgFacts> = {}, now = NOW) =>
  imported(
    {
      ...{ policies: [], schedules: [], hooks: [], notifications: [], defaultSubnets: [], template: {} },
      ...{ metadata: { HttpTokens: 'optional' }, dnsSuffix: 'amazonaws.com' },
      ...facts,
      group: { ...GROUP, ...group },
    },
    now,
  );

export const tracking = (
  configuration: ScalingPolicy['TargetTrackingConfiguration'],
  name = 'one',
): ScalingPolicy => ({
  PolicyName: name,
  PolicyType: 'TargetTrackingScaling',
  TargetTrackingConfiguration: configuration,
});
export const cpu = (TargetValue: number, DisableScaleIn?: boolean) =>
  tracking({
    PredefinedMetricSpecification: { PredefinedMetricType: 'ASGAverageCPUUtilization' },
    TargetValue,
    ...(DisableScaleIn === undefined ? {} : { DisableScaleIn }),
  });

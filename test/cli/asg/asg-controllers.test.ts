import { describe, expect, it } from 'vitest';
import { translate } from './translated.js';

const tagged = (Key: string) => ({ Tags: [{ Key, Value: '', PropagateAtLaunch: true }] });
const hook = (LifecycleHookName: string, HeartbeatTimeout = 600) => ({
  LifecycleHookName,
  HeartbeatTimeout,
  LifecycleTransition: 'autoscaling:EC2_INSTANCE_LAUNCHING',
});
const CODE_DEPLOY = 'CodeDeploy-managed-automatic-launch-deployment-hook-web-1';

describe('an Auto Scaling group that another program drives', () => {
  it.each([
    ['ECS', 'capacity provider', tagged('AmazonECSManaged'), {}],
    ['ECS', 'drain', {}, { hooks: [hook('ecs-managed-draining-termination-hook')] }],
    ['ECS', 'scale', {}, { policies: [{ PolicyName: 'ECSManagedAutoScalingPolicy-1' }] }],
    ['EKS', 'upgrade', tagged('eks:nodegroup-name'), { hooks: [hook('Launch-LC-Hook')] }],
    ['the Cluster Autoscaler', 'pending pods', tagged('k8s.io/cluster-autoscaler/enabled'), {}],
    ['Elastic Beanstalk', 'deploy', tagged('elasticbeanstalk:environment-id'), {}],
    ['AWS Batch', 'jobs', { LaunchTemplate: { LaunchTemplateName: 'Batch-lt-1', Version: '1' } }, {}],
    ['CodeDeploy', 'new instances', {}, { hooks: [hook(CODE_DEPLOY)] }],
  ])(
    'names %s first, mentions "%s", and gets no hook that nothing would complete',
    (name, loss, group, facts) => {
      const { left, properties } = translate(group, facts);
      expect(left[0]).toEqual({ setting: `driven by ${name}`, why: expect.stringContaining(loss) });
      expect(properties.Hooks).toBeUndefined();
    },
  );

  it("keeps the user's own hook, even with a name that EKS uses", () => {
    const { properties, said } = translate({}, { hooks: [hook(CODE_DEPLOY), hook('Launch-LC-Hook', 60)] });
    expect(properties.Hooks).toMatchObject({ BeforeService: { Timeout: '1m' } });
    expect(said).toContain(`omitted lifecycle hooks: ${CODE_DEPLOY}`);
    expect(said.match(/driven by \w+/g)).toEqual(['driven by CodeDeploy']);
  });
});

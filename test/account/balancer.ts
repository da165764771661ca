import { CfnOutput, type Stack } from 'aws-cdk-lib';
import { CfnListener, CfnLoadBalancer, CfnTargetGroup } from 'aws-cdk-lib/aws-elasticloadbalancingv2';
import type { Network } from './read-account.js';

/** A load balancer within the run's network, which asks its targets on the port of SSH: every image answers there. */
export function balancerIn(stack: Stack, { vpc, subnets, securityGroup }: Required<Network>): void {
  const [port, protocol] = [22, 'TCP'];
  const targets = new CfnTargetGroup(stack, 'Targets', {
    ...{ port, protocol, targetType: 'instance', vpcId: vpc },
    targetGroupAttributes: [{ key: 'deregistration_delay.timeout_seconds', value: '10' }],
  });
  const balancer = new CfnLoadBalancer(stack, 'Balancer', {
    ...{ type: 'network', scheme: 'internal', subnets: [...subnets] },
    // The group admits its own members, and the instances are in it too.
    securityGroups: [securityGroup],
  });
  new CfnListener(stack, 'Listener', {
    ...{ port, protocol, loadBalancerArn: balancer.ref },
    defaultActions: [{ type: 'forward', targetGroupArn: targets.ref }],
  });
  new CfnOutput(stack, 'TargetGroup', { value: targets.ref });
}

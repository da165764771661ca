import { App, CfnOutput, Duration, RemovalPolicy, Stack, Validations } from 'aws-cdk-lib';
import { TreatMissingData } from 'aws-cdk-lib/aws-cloudwatch';
import { Port, SecurityGroup, Vpc } from 'aws-cdk-lib/aws-ec2';
import {
  ApplicationLoadBalancer,
  ApplicationTargetGroup,
  HttpCodeTarget,
  TargetType,
} from 'aws-cdk-lib/aws-elasticloadbalancingv2';
import { ControlPlane, Group } from 'holdfast';

/** Web servers in private subnets, behind an Application Load Balancer. */
class Web extends Stack {
  constructor(scope: App, id: string) {
    super(scope, id);
    const vpc = new Vpc(this, 'Network', { maxAzs: 2, natGateways: 1 });
    // For cdk-nag.
    Validations.of(vpc).acknowledge({
      id: 'AwsSolutions-VPC7',
      reason: 'flow logs cost money; send them where your company keeps logs',
    });
    const balancer = new ApplicationLoadBalancer(this, 'Balancer', { vpc, internetFacing: true });
    Validations.of(balancer).acknowledge(
      { id: 'AwsSolutions-EC23', reason: 'the site is public' },
      { id: 'AwsSolutions-ELB2', reason: 'nginx logs each request' },
    );
    const targets = new ApplicationTargetGroup(this, 'Targets', {
      vpc,
      port: 80,
      targetType: TargetType.INSTANCE,
      deregistrationDelay: Duration.seconds(30),
    });
    const listener = balancer.addListener('Http', { port: 80, defaultTargetGroups: [targets] });
    const servers = new SecurityGroup(this, 'Servers', { vpc });
    servers.connections.allowFrom(balancer, Port.tcp(80));

    // The metric has no data while there are no errors, and a rollout waits for an alarm that is not OK.
    const errors = targets.metrics
      .httpCodeTarget(HttpCodeTarget.TARGET_5XX_COUNT, { period: Duration.minutes(1) })
      .createAlarm(this, 'Errors', {
        threshold: 5,
        evaluationPeriods: 1,
        treatMissingData: TreatMissingData.NOT_BREACHING,
      });

    const subnets = vpc.selectSubnets();
    const group = new Group(this, 'site', {
      controlPlane: new ControlPlane(this, 'Holdfast', { name: id }),
      properties: {
        Allocation: { Size: 2 },
        Instance: {
          Plugin: 'aws/ec2-instance',
          Properties: {
            RunInstancesInput: {
              ImageId: 'resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64',
              InstanceType: 't3.small',
              SecurityGroupIds: [servers.securityGroupId],
            },
            Subnets: subnets.subnetIds,
            TargetGroupARNs: [targets.targetGroupArn],
          },
        },
        Flavor: {
          Plugin: 'vanilla',
          Properties: {
            Init: [
              '#!/bin/bash',
              'set -e',
              'until dnf install -y nginx; do sleep 5; done',
              'systemctl enable --now nginx',
            ],
          },
        },
        Scaling: {
          Min: 2,
          Max: 4,
          ScaleIn: { Most: 2 },
          Track: [{ TargetGroup: targets.targetGroupArn, RequestsPerMinute: 6000 }],
        },
        Repair: { Rebalance: true },
        Updating: { MaxSurge: 1, MaxUnavailable: 0, Alarms: [errors.alarmName], OnFailure: 'rollback' },
      },
      wait: true,
      removalPolicy: RemovalPolicy.DESTROY,
    });
    // An instance becomes healthy only once it can install nginx and the load balancer checks it.
    group.node.addDependency(subnets.internetConnectivityEstablished, balancer, listener, servers);

    new CfnOutput(this, 'Address', { value: `http://${balancer.loadBalancerDnsName}` });
  }
}

new Web(new App(), 'Web');

import { App, RemovalPolicy, Stack, Validations } from 'aws-cdk-lib';
import { CfnLifecyclePolicy } from 'aws-cdk-lib/aws-dlm';
import { SecurityGroup, SubnetType, Vpc } from 'aws-cdk-lib/aws-ec2';
import { ManagedPolicy, Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { ControlPlane, Group } from 'holdfast';

/** A pet with a volume, and its snapshots. The same policy serves a cluster with `Quorum: leader`. */
class Journal extends Stack {
  constructor(scope: App, id: string) {
    super(scope, id);
    const vpc = new Vpc(this, 'Network', {
      natGateways: 0,
      subnetConfiguration: [{ name: 'nodes', subnetType: SubnetType.PUBLIC }],
    });
    // For cdk-nag.
    Validations.of(vpc).acknowledge({
      id: 'AwsSolutions-VPC7',
      reason: 'flow logs cost money; send them where your company keeps logs',
    });
    const nodes = new SecurityGroup(this, 'Nodes', { vpc });
    // A policy selects by a single tag, and none of Holdfast's own names both the stack and the group.
    const tag = { key: 'Snapshots', value: `${id}-journal` };

    new Group(this, 'journal', {
      controlPlane: new ControlPlane(this, 'Holdfast', { name: id }),
      properties: {
        Allocation: { LogicalIDs: ['journal-1'] },
        Tags: { [tag.key]: tag.value },
        Instance: {
          Plugin: 'aws/ec2-instance',
          Properties: {
            RunInstancesInput: {
              ImageId: 'resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64',
              InstanceType: 't3.small',
              SecurityGroupIds: [nodes.securityGroupId],
            },
            Subnets: vpc.publicSubnets.map((it) => it.subnetId),
            Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } },
          },
        },
        Flavor: { Plugin: 'vanilla', Properties: { Init: ['#!/bin/sh', 'date >>/data/launches'] } },
      },
      removalPolicy: RemovalPolicy.DESTROY,
    });

    const role = new Role(this, 'SnapshotRole', {
      assumedBy: new ServicePrincipal('dlm.amazonaws.com'),
      managedPolicies: [
        ManagedPolicy.fromAwsManagedPolicyName('service-role/AWSDataLifecycleManagerServiceRole'),
      ],
    });
    Validations.of(role).acknowledge({
      id: 'AwsSolutions-IAM4[Policy::arn:<AWS::Partition>:iam::aws:policy/service-role/AWSDataLifecycleManagerServiceRole]',
      reason: 'AWS maintains this policy for Data Lifecycle Manager',
    });
    new CfnLifecyclePolicy(this, 'Snapshots', {
      description: `Volumes of ${tag.value}`,
      state: 'ENABLED',
      executionRoleArn: role.roleArn,
      policyDetails: {
        // Root disks and unused volumes carry the tag too. Selecting instances leaves both out, and takes a member's volumes as one set.
        resourceTypes: ['INSTANCE'],
        parameters: { excludeBootVolume: true },
        targetTags: [tag],
        schedules: [
          {
            name: 'Every 6 hours',
            createRule: { interval: 6, intervalUnit: 'HOURS' },
            // The last snapshots of a terminated instance stay until you delete them. With `count`, all of them would
            // (EBS User Guide, considerations for snapshot lifecycle policies).
            retainRule: { interval: 14, intervalUnit: 'DAYS' },
            // The tags say which logical ID and volume a snapshot belongs to.
            copyTags: true,
          },
        ],
      },
    });
  }
}

new Journal(new App(), 'Journal');

import { Size, type Stack, Tags } from 'aws-cdk-lib';
import { InstanceType, MachineImage, Vpc } from 'aws-cdk-lib/aws-ec2';
import { type ControlPlane, Software, StatefulGroup } from '../../lib/index.js';
import { UBUNTU_PARAMETER } from './documents.js';
import { STATEFUL, TRY_TAG } from './names.js';

/** The `StatefulGroup` of a run, in one subnet. */
export interface StatefulWish {
  readonly vpc: string;
  readonly subnet: string;
  readonly zone: string;
  readonly range: string;
  readonly addresses: readonly string[];
  readonly instanceType: string;
  readonly isProtected?: boolean;
}

/**
 * Adds etcd with volumes to a stack. In a public subnet, its members reach the internet because an interface inherits the
 * subnet's public addressing (EC2 User Guide, "Elastic network interfaces").
 */
export function statefulIn(stack: Stack, controlPlane: ControlPlane, wish: StatefulWish): void {
  const group = new StatefulGroup(stack, STATEFUL, {
    controlPlane,
    vpc: Vpc.fromVpcAttributes(stack, 'DefaultVpc', {
      vpcId: wish.vpc,
      availabilityZones: [wish.zone],
      publicSubnetIds: [wish.subnet],
      publicSubnetIpv4CidrBlocks: [wish.range],
    }),
    instanceType: new InstanceType(wish.instanceType),
    machineImage: MachineImage.fromSsmParameter(UBUNTU_PARAMETER),
    software: Software.etcd(),
    members: Object.fromEntries(wish.addresses.map((address, index) => [`m${index}`, address])),
    volumes: { data: { size: Size.gibibytes(1) } },
    properties: { Protect: wish.isProtected === true },
  });
  Tags.of(group).add(TRY_TAG, controlPlane.stackTag);
}

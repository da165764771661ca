import { hash } from 'node:crypto';
import type { JsonObject } from '../../../lib/core/base/json.js';
import { addAccountResource } from '../../../lib/local/account/account.js';
import { refusal } from '../../../lib/local/ec2/errors.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import type { World } from '../../support/world.js';

export const TYPES = {
  group: 'Custom::HoldfastGroup',
  interface: 'AWS::EC2::NetworkInterface',
  launchTemplate: 'AWS::EC2::LaunchTemplate',
  policy: 'AWS::IAM::Policy',
  profile: 'AWS::IAM::InstanceProfile',
  securityGroup: 'AWS::EC2::SecurityGroup',
  subnet: 'AWS::EC2::Subnet',
  targetGroup: 'AWS::ElasticLoadBalancingV2::TargetGroup',
} as const;

const PREFIXES: Readonly<Record<string, string>> = {
  'AWS::EC2::VPC': 'vpc',
  [TYPES.subnet]: 'subnet',
  [TYPES.securityGroup]: 'sg',
  [TYPES.interface]: 'eni',
  [TYPES.launchTemplate]: 'lt',
};

/** A resource that exists. `ref` is the value of a `Ref` to it. */
export interface Thing {
  readonly type: string;
  readonly name: string;
  readonly ref: string;
  readonly properties: JsonObject;
}

/**
 * The effects of a stack's resources on the local cloud. The control plane is the world's own, and only its permissions for
 * interfaces and roles come from the stacks.
 */
export class Account {
  /**
   * CloudFormation can complete a policy before it is in force (aws-cdk issues 18237, 37675 and 37939). The length of that delay is
   * an assumption.
   */
  iamLagMs = 0;
  /** Hears of the running instances whose instance profile is being deleted. */
  onRoleLost: (instances: readonly TrueInstanceState[]) => void = () => {};
  readonly #world: World;
  /** The input of each launch, by its token. */
  readonly #launches = new Map<string, string>();
  /** The role of each instance profile. */
  readonly #roles = new Map<string, string>();
  readonly #deletedProfiles: string[] = [];
  readonly #policies = new Map<string, string>();
  readonly #permissions: { readonly from: number; readonly text: string }[] = [];
  readonly #abandoned = new Set<string>();
  #made = 0;

  constructor(world: World) {
    this.#world = world;
    world.before(({ operation, input }) => {
      if (operation === 'RunInstances') this.#launch(Object(input));
      if (operation === 'DescribeTargetHealth') this.#checkTargets();
    });
  }

  newName(type: string, logicalId: string): string {
    this.#made += 1;
    const prefix = PREFIXES[type];
    return prefix
      ? `${prefix}-${hash('sha256', `${this.#made}`).slice(0, 17)}`
      : `${logicalId}x${this.#made}`;
  }

  /** @returns the reason of a failure. */
  async create(thing: Thing): Promise<string | undefined> {
    const { type, name, ref, properties } = thing;
    const { cloud } = this.#world;
    const { VpcId: vpc = '', SubnetId: subnet = '', PrivateIpAddress: address = '' } = properties;
    const add = async (kind: string, fields: JsonObject) =>
      (await addAccountResource(cloud, kind, name, fields))[0]?.message;
    switch (type) {
      case TYPES.subnet:
        return add('subnets', {
          zone: properties.AvailabilityZone ?? '',
          cidr: properties.CidrBlock ?? '',
          vpc,
        });
      case TYPES.securityGroup:
        return add('security-groups', { name, vpc });
      case TYPES.launchTemplate:
        return add('launch-templates', Object(properties.LaunchTemplateData));
      case TYPES.interface:
        return cloud.ec2.world().interfaces?.some((it) => it.address === address)
          ? `${address} is in use`
          : add('network-interfaces', { subnet, address });
      case TYPES.targetGroup: {
        const settings = { arn: ref, vpc: String(vpc), deregistrationDelaySeconds: 20 };
        cloud.elb.createTargetGroup({ name: name.slice(-32), ...settings });
        return undefined;
      }
      default:
        return void this.update(thing);
    }
  }

  update({ type, name, properties }: Thing): void {
    if (type === TYPES.profile) this.#roles.set(name, String(Object(properties.Roles)[0]));
    if (type === TYPES.policy) this.#setPolicy(name, JSON.stringify(properties));
  }

  /** EC2 refuses to delete an interface or a security group that an instance has, until that is terminated. */
  isInUse({ type, name }: Thing): boolean {
    return (type === TYPES.interface || type === TYPES.securityGroup) && this.#usersOf(name).length > 0;
  }

  delete({ type, name, ref }: Thing): void {
    const { cloud, faults } = this.#world;
    if (type === TYPES.interface) this.#deleteInterface(name);
    if (type === TYPES.targetGroup) cloud.elb.deleteTargetGroup(ref);
    if (type === TYPES.policy) this.#setPolicy(name, '');
    if (type === TYPES.profile) {
      this.#deletedProfiles.push(name);
      this.onRoleLost(this.runningWith(name));
    }
    if (type === TYPES.securityGroup || type === TYPES.launchTemplate || type === TYPES.profile)
      faults.add({ kind: 'deleted', id: name });
  }

  /** A cleanup has given up on this resource. */
  abandon({ type, name }: Thing): void {
    if (type === TYPES.interface) this.#abandoned.add(name);
  }

  /** The manual asks the user to delete the interfaces that a cleanup has left, once they are free. */
  deleteAbandonedInterfaces(): void {
    for (const name of this.#abandoned) if (this.#usersOf(name).length === 0) this.#deleteInterface(name);
  }

  runningWith(name: string): readonly TrueInstanceState[] {
    return this.#usersOf(name).filter(({ state }) => state === 'running' || state === 'pending');
  }

  hasLostRole(id: string): boolean {
    return this.#deletedProfiles.some((name) => this.#uses(id, name));
  }

  #uses(id: string, name: string): boolean {
    return this.#launches.get(this.#world.books.get(id)?.token ?? '')?.includes(`${name}"`) === true;
  }

  #usersOf(name: string): readonly TrueInstanceState[] {
    return this.#world.cloud.ec2
      .instances()
      .filter((it) => it.state !== 'terminated' && this.#uses(it.id, name));
  }

  #deleteInterface(name: string): void {
    this.#world.cloud.ec2.changeWorld((world) => ({
      ...world,
      interfaces: (world.interfaces ?? []).filter(({ id }) => id !== name),
    }));
  }

  #setPolicy(name: string, text: string): void {
    this.#policies.set(name, text);
    this.#permissions.push({
      from: this.#world.now() + this.iamLagMs,
      text: [...this.#policies.values()].join(),
    });
  }

  #launch({ UserData: _, ...input }: JsonObject): void {
    const { text = '' } = this.#permissions.findLast(({ from }) => from <= this.#world.now()) ?? {};
    const profile = String(Object(input.IamInstanceProfile).Arn).split('/').at(-1) ?? '';
    const needed = [
      ['ec2:RunInstances', Object(input.NetworkInterfaces)[0]?.NetworkInterfaceId],
      ['iam:PassRole', this.#roles.get(profile)],
    ];
    for (const [action, resource] of needed)
      if (resource !== undefined && !text.includes(`/${resource}"`))
        throw refusal(
          'UnauthorizedOperation',
          `You are not authorized to perform this operation. User: reconcile is not authorized to perform: ${action} on resource: ${resource} because no identity-based policy allows the ${action} action.`,
          403,
        );
    this.#launches.set(String(input.ClientToken), JSON.stringify(input));
  }

  /** The service needs its role. */
  #checkTargets(): void {
    const { elb } = this.#world.cloud;
    for (const { arn } of elb.targetGroups())
      for (const { id } of elb.targets(arn))
        if (this.hasLostRole(id)) elb.setTarget(arn, id, 'Health checks failed');
  }
}

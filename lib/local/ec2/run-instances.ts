import type { Reservation, RunInstancesRequest } from '@aws-sdk/client-ec2';
import type { PurchaseMarket } from '../../core/spec/group-spec.js';
import { parseCidr } from './addresses.js';
import { canonicalParameters } from './client-tokens.js';
import type { Ec2Context } from './context.js';
import { deletedKeyTerminationReason, refuseDeletedProfile } from './deleted-resources.js';
import { instanceHoldingInterface } from './describe-interfaces.js';
import { dryRunSucceededError, refusal } from './errors.js';
import { currentInstanceVersion, type StoredInstance } from './instance-item.js';
import { toSdkReservation } from './instance-shape.js';
import { INSTANCE_TYPES } from './instance-types.js';
import { createLocalInstance } from './launch.js';
import { type ValidatedLaunch, validateLaunchRequest } from './launch-request.js';
import { metadataOptionsOf } from './metadata-options.js';
import type { LocalSubnet } from './world.js';

/**
 * Launches as many instances as possible between MinCount and MaxCount, or fails (EC2 API Reference, RunInstances).
 * Assumption: a dry run checks the request, but not capacity or addresses, and ignores the client token.
 */
export const runInstances =
  (context: Ec2Context) =>
  async (input: RunInstancesRequest): Promise<Reservation> => {
    const plan = await validateLaunchRequest(context, input);
    refuseDeletedProfile(plan.input, context.faults.deleted());
    // Assumption: a dry run checks that the interface is free.
    if (input.DryRun) throw interfaceInUse(context, plan) ?? dryRunSucceededError();
    const token = input.ClientToken || undefined;
    const parameters = canonicalParameters({ ...input, ClientToken: undefined });
    if (token !== undefined) {
      const earlier = context.tokens().repeated(token, plan.scope, parameters);
      if (earlier) return repeatedAnswer(context, earlier.instances, earlier.reservation);
    }
    // The wording is EC2's: github.com/hashicorp/terraform-provider-aws, issue 38897.
    if (context.faults.typeRefusesImage(plan.typeName, plan.image.id))
      throw refusal(
        'InvalidParameterCombination',
        `Enhanced networking with the Elastic Network Adapter (ENA) is required for the '${plan.typeName}' instance type. Ensure that you are using an AMI that is enabled for ENA.`,
      );
    const { subnet, count } = choose(context, plan);
    // Assumption: only instances that start take tokens of the limit on launches, and a call gets all of its tokens or none.
    if (!context.faults.mayLaunch(count))
      throw refusal('RequestLimitExceeded', 'Request limit exceeded.', 503);
    const reservation = context.newId('r');
    const items = Array.from({ length: count }, (_none, index) =>
      start(context, plan, subnet, { reservation, token, index }),
    );
    if (token !== undefined) {
      const instances = items.map(({ facts }) => facts.id);
      context.tokens().bind({ token, scope: plan.scope, parameters, reservation, instances });
    }
    return toSdkReservation(context, reservation, items.map(instanceAtCurrentVersion));
  };

const instanceAtCurrentVersion = (item: StoredInstance) => ({
  item,
  facts: item.facts,
  version: currentInstanceVersion(item),
});

/**
 * Answers a launch that repeats a client token. Assumption: `IdempotentInstanceTerminated` (EC2 API Reference, Error codes) is
 * returned once all instances of the launch are terminated. Until then, the same reservation is returned with current states.
 */
function repeatedAnswer(context: Ec2Context, instances: readonly string[], reservation: string): Reservation {
  const items = instances.flatMap((id) => context.state.get(id) ?? []);
  if (items.every((item) => currentInstanceVersion(item).state === 'terminated')) {
    throw refusal(
      'IdempotentInstanceTerminated',
      'The client token you have provided is associated with a previous request for which the instance has been terminated.',
    );
  }
  return toSdkReservation(context, reservation, items.map(instanceAtCurrentVersion));
}

/**
 * The first subnet with capacity for MinCount, and the number to launch there. If there is none, it throws the last
 * error.
 */
function choose(context: Ec2Context, plan: ValidatedLaunch): { subnet: LocalSubnet; count: number } {
  const quota = withinQuota(context, plan);
  let reason: Error | undefined;
  for (const subnet of plan.subnets) {
    const room = capacityInSubnet(context, plan, subnet, quota);
    if (typeof room === 'number') return { subnet, count: room };
    reason = room;
  }
  throw reason ?? refusal('MissingInput', 'No subnet to launch in.');
}

const interfaceInUse = ({ state }: Ec2Context, { onInterface }: ValidatedLaunch): Error | undefined =>
  onInterface !== undefined && instanceHoldingInterface(state, onInterface.id) !== undefined
    ? refusal('InvalidNetworkInterface.InUse', `Interface: [${onInterface.id}] in use.`)
    : undefined;

const marketOf = ({ input }: ValidatedLaunch): PurchaseMarket =>
  input.InstanceMarketOptions?.MarketType === 'spot' ? 'spot' : 'on-demand';

/**
 * Returns how many instances the vCPU quota allows. It counts the vCPUs of a region's pending and running instances (EC2 User
 * Guide, "On-Demand Instance limits"), and Spot has its own ("Spot Instance quotas"). Assumption: as with capacity, a launch gets
 * the remainder if that covers MinCount.
 */
function withinQuota({ faults, state }: Ec2Context, plan: ValidatedLaunch): number {
  const market = marketOf(plan);
  const rule = faults.vcpuQuota(market, plan.typeName);
  if (rule === undefined) return plan.most;
  const quota = rule.vcpus;
  let used = 0;
  for (const item of state.all()) {
    const { state: now } = currentInstanceVersion(item);
    const sold = item.facts.spotRequest === undefined ? 'on-demand' : 'spot';
    if ((rule.market ?? sold) !== sold || !item.facts.instanceType.startsWith(rule.family ?? '')) continue;
    if (now === 'pending' || now === 'running')
      used += INSTANCE_TYPES.get(item.facts.instanceType)?.vcpus ?? 0;
  }
  const possible = Math.min(plan.most, Math.floor((quota - used) / plan.type.vcpus));
  if (possible >= plan.least) return possible;
  if (market === 'spot') throw refusal('MaxSpotInstanceCountExceeded', 'Max spot instance count exceeded');
  throw refusal(
    'VcpuLimitExceeded',
    `You have requested more vCPU capacity than your current vCPU limit of ${quota} allows for the instance bucket that the specified instance type belongs to.`,
  );
}

/** The number of instances that fit into a subnet, or the error if MinCount does not fit. */
function capacityInSubnet(
  context: Ec2Context,
  plan: ValidatedLaunch,
  subnet: LocalSubnet,
  quota: number,
): number | Error {
  const { faults, state } = context;
  const inUse = interfaceInUse(context, plan);
  if (inUse !== undefined) return inUse;
  if (context.world().unoffered?.some((it) => it.instanceType === plan.typeName && it.zone === subnet.zone))
    return refusal(
      'Unsupported',
      `Your requested instance type (${plan.typeName}) is not supported in your requested Availability Zone (${subnet.zone}).`,
    );
  const place = { zone: subnet.zone, subnet: subnet.id, instanceType: plan.typeName, market: marketOf(plan) };
  if (plan.address !== undefined && state.addresses.isTaken(subnet.id, plan.address)) {
    return refusal('InvalidIPAddress.InUse', `Address ${plan.address} is in use.`);
  }
  const free = plan.onInterface ? 1 : state.addresses.free(subnet.id, parseCidr(subnet.cidr));
  if (free < plan.least) {
    return refusal(
      'InsufficientFreeAddressesInSubnet',
      `There are not enough free addresses in subnet '${subnet.id}' to satisfy the requested number of instances.`,
    );
  }
  const possible = Math.min(quota, free);
  const room = faults.noCapacity(place) ? 0 : Math.min(possible, faults.atMost() ?? possible);
  if (room >= plan.least) return room;
  if (place.market === 'spot')
    return refusal(
      'InsufficientInstanceCapacity',
      'There is no Spot capacity available that matches your request.',
      500,
    );
  return refusal(
    'InsufficientInstanceCapacity',
    `We currently do not have sufficient ${plan.typeName} capacity in the Availability Zone you requested (${subnet.zone}).`,
    500,
  );
}

function start(
  context: Ec2Context,
  plan: ValidatedLaunch,
  subnet: LocalSubnet,
  by: { readonly reservation: string; readonly token: string | undefined; readonly index: number },
): StoredInstance {
  const { input, image } = plan;
  const { addresses } = context.state;
  const privateIp =
    plan.onInterface?.address ?? plan.address ?? addresses.next(subnet.id, parseCidr(subnet.cidr));
  if (privateIp === undefined) throw new Error(`no free address in ${subnet.id}, though one was counted`);
  const profile = input.IamInstanceProfile;
  const instanceProfile =
    profile && (profile.Arn ?? `arn:aws:iam::${context.world().account}:instance-profile/${profile.Name}`);
  const extraDevices = (input.BlockDeviceMappings ?? []).flatMap(({ DeviceName, NoDevice, Ebs }) =>
    DeviceName && DeviceName !== image.rootDevice && NoDevice === undefined && Ebs ? [DeviceName] : [],
  );
  // A request's mapping overrides the image's (EC2 User Guide, "Block device mappings"), and `NoDevice` omits the device.
  const imageDevices = (image.devices ?? []).filter(
    (device) => !input.BlockDeviceMappings?.some(({ DeviceName }) => DeviceName === device),
  );
  return createLocalInstance(context, {
    reservation: by.reservation,
    ...(by.token === undefined ? {} : { token: by.token }),
    launchIndex: by.index,
    zone: subnet.zone,
    subnet: subnet.id,
    vpc: subnet.vpc,
    instanceType: plan.typeName,
    architecture: plan.type.architecture,
    imageId: image.id,
    ...(marketOf(plan) === 'spot' ? { spotRequest: context.newId('sir') } : {}),
    privateIp,
    ...(plan.onInterface === undefined ? {} : { onInterface: plan.onInterface }),
    devices: [image.rootDevice, ...imageDevices, ...extraDevices],
    // A launch through the API deletes a disk by default (EC2 User Guide, "Preserve data when an instance is terminated").
    keptDevices: (input.BlockDeviceMappings ?? []).flatMap(({ DeviceName = '', Ebs }) =>
      Ebs?.DeleteOnTermination === false ? DeviceName : [],
    ),
    ...(input.KeyName === undefined ? {} : { keyName: input.KeyName }),
    securityGroups: plan.securityGroups,
    ...(instanceProfile === undefined ? {} : { instanceProfile }),
    ...(input.UserData === undefined ? {} : { userData: input.UserData }),
    metadataOptions: metadataOptionsOf(context.world(), image, input.MetadataOptions),
    ...(input.CpuOptions === undefined ? {} : { cpuOptions: input.CpuOptions }),
    ...(input.InstanceInitiatedShutdownBehavior === undefined
      ? {}
      : { shutdownBehavior: input.InstanceInitiatedShutdownBehavior }),
    ebsOptimized: input.EbsOptimized ?? false,
    monitoring: input.Monitoring?.Enabled ?? false,
    tags: plan.tags.instance,
    volumeTags: plan.tags.volume,
    interfaceTags: plan.tags['network-interface'],
    protected: input.DisableApiTermination || (input.DisableApiStop ? 'stop' : false),
    foreign: false,
    death: deletedKeyTerminationReason(input, context.faults.deleted()),
  });
}

import type {
  DescribeNetworkInterfacesRequest,
  DescribeNetworkInterfacesResult,
  NetworkInterface,
} from '@aws-sdk/client-ec2';
import type { Ec2Context } from './context.js';
import { dryRunSucceededError, ec2NotFoundError } from './errors.js';
import { filterPredicate, type SupportedFilters } from './filters.js';
import { currentInstanceVersion, type StoredInstance } from './instance-item.js';
import { macAddressOf, primaryInterfaceAttachment, toSdkTagList } from './instance-shape.js';
import { awaitPage, pageOfResults } from './paging.js';
import type { Ec2State } from './state.js';
import type { Ec2AccountResources } from './world.js';

/** The instance that holds this interface. No other can launch on it until the address is released. */
export const instanceHoldingInterface = (state: Ec2State, id: string): StoredInstance | undefined => {
  for (const item of state.all()) if (item.facts.networkInterface === id && item.holdsAddress) return item;
  return undefined;
};

const FILTERS: SupportedFilters<NetworkInterface> = {
  by: {
    'network-interface-id': ({ NetworkInterfaceId: id = '' }) => [id],
    'subnet-id': ({ SubnetId: id = '' }) => [id],
    'private-ip-address': ({ PrivateIpAddress: address = '' }) => [address],
    'addresses.private-ip-address': ({ PrivateIpAddresses = [] }) =>
      PrivateIpAddresses.flatMap(({ PrivateIpAddress }) => PrivateIpAddress ?? []),
    'attachment.instance-id': ({ Attachment }) =>
      Attachment?.InstanceId === undefined ? [] : [Attachment.InstanceId],
    status: ({ Status = '' }) => [Status],
  },
};

/** Emulates DescribeNetworkInterfaces. It lists standalone interfaces first, then those that belong to an instance. */
export const describeNetworkInterfaces =
  (context: Ec2Context) =>
  async (input: DescribeNetworkInterfacesRequest): Promise<DescribeNetworkInterfacesResult> => {
    const { world, state, faults } = context;
    const matches = filterPredicate(input.Filters, FILTERS);
    const all = shapes(world(), state);
    const ids = input.NetworkInterfaceIds ?? [];
    const unknown = ids.filter((id) => !all.some((one) => one.NetworkInterfaceId === id));
    if (unknown.length > 0)
      throw ec2NotFoundError('InvalidNetworkInterfaceID.NotFound', 'networkInterface', unknown);
    if (input.DryRun) throw dryRunSucceededError();
    const wanted = ids.length === 0 ? all : all.filter((one) => ids.includes(one.NetworkInterfaceId ?? ''));
    const places = new Map(all.map((one, index) => [one, index]));
    const pages = ids.length === 0 ? await awaitPage(context, 'instances') : context.pages;
    const { things, next } = pageOfResults(
      wanted,
      (one) => places.get(one) ?? 0,
      matches,
      input,
      pages,
      faults.emptyPage('DescribeNetworkInterfaces'),
    );
    return { NetworkInterfaces: [...things], ...(next === undefined ? {} : { NextToken: next }) };
  };

const shapes = (world: Ec2AccountResources, state: Ec2State): readonly NetworkInterface[] => {
  const { interfaces = [], subnets } = world;
  const inPlace = (subnet: string): NetworkInterface => {
    const { zone, vpc } = subnets.find(({ id }) => id === subnet) ?? {};
    return {
      SubnetId: subnet,
      ...(zone === undefined ? {} : { AvailabilityZone: zone }),
      ...(vpc === undefined ? {} : { VpcId: vpc }),
      OwnerId: world.account,
      InterfaceType: 'interface',
    };
  };
  const made = interfaces.map(
    ({ id, subnet, address, publicIp, description = '', securityGroups = [] }): NetworkInterface => {
      const holder = instanceHoldingInterface(state, id);
      return {
        ...inPlace(subnet),
        NetworkInterfaceId: id,
        Description: description,
        PrivateIpAddress: address,
        PrivateIpAddresses: [{ PrivateIpAddress: address, Primary: true }],
        MacAddress: macAddressOf(id),
        Groups: securityGroups.map((GroupId) => ({ GroupId })),
        Status: holder === undefined ? 'available' : 'in-use',
        ...(holder === undefined
          ? {}
          : { Attachment: { ...primaryInterfaceAttachment(holder.facts), InstanceId: holder.facts.id } }),
        ...(publicIp === undefined ? {} : { Association: { PublicIp: publicIp } }),
      };
    },
  );
  const others = [...state.all()]
    .filter(
      (item) => item.facts.keepsInterface !== true && currentInstanceVersion(item).state !== 'terminated',
    )
    .map((item): NetworkInterface => {
      const { facts } = item;
      return {
        ...inPlace(facts.subnet),
        NetworkInterfaceId: facts.networkInterface,
        PrivateIpAddress: facts.privateIp,
        PrivateIpAddresses: [{ PrivateIpAddress: facts.privateIp, Primary: true }],
        MacAddress: macAddressOf(facts.networkInterface),
        Status: 'in-use',
        Attachment: { ...primaryInterfaceAttachment(facts), InstanceId: facts.id },
        TagSet: toSdkTagList(currentInstanceVersion(item).interfaceTags),
      };
    });
  return [...made, ...others];
};

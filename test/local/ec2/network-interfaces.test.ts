import { DescribeNetworkInterfacesCommand, type RunInstancesCommandInput } from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import { addNetworkInterfaceToAccount } from '../../../lib/local/ec2/add-to-world.js';
import { defaultWorld } from '../../../lib/local/ec2/index.js';
import { freshEc2, refused } from './setup.js';

const ID = 'eni-0abc';
const OWN = { id: ID, address: '10.0.2.9', publicIp: '203.0.113.9' };

const onInterface = (more: object = {}): Partial<RunInstancesCommandInput> => ({
  SubnetId: undefined,
  NetworkInterfaces: [{ DeviceIndex: 0, NetworkInterfaceId: ID, ...more }],
});

const withOwn = () => {
  const ec2 = freshEc2({ world: addNetworkInterfaceToAccount(defaultWorld(), OWN) });
  const see = async (...ids: string[]) => {
    const Filters = [{ Name: 'network-interface-id', Values: ids }];
    return (await ec2.client.send(new DescribeNetworkInterfacesCommand({ Filters }))).NetworkInterfaces ?? [];
  };
  return { ...ec2, see };
};

test('a network interface gives its address to one instance at a time, and keeps it in between', async () => {
  const { clock, ec2, launch, launchOne, see } = withOwn();
  const [first] = await launch(onInterface());
  expect(first).toMatchObject({
    PrivateIpAddress: OWN.address,
    PublicIpAddress: OWN.publicIp,
    SubnetId: 'subnet-2',
  });
  const mac = first?.NetworkInterfaces?.[0]?.MacAddress;
  expect(await refused(launchOne(onInterface()))).toBe('InvalidNetworkInterface.InUse');
  expect(await see(ID)).toMatchObject([
    { Status: 'in-use', Attachment: { InstanceId: first?.InstanceId, DeleteOnTermination: false } },
  ]);
  ec2.others.terminate(first?.InstanceId ?? '');
  await clock.advance(60_000);
  expect(await see(ID)).toMatchObject([{ Status: 'available', MacAddress: mac }]);
  const other = { SubnetId: 'subnet-2', PrivateIpAddress: OWN.address };
  expect(await refused(launchOne(other))).toBe('InvalidIPAddress.InUse');
  const [second] = await launch(onInterface());
  expect(second?.NetworkInterfaces?.[0]?.MacAddress).toBe(mac);
});

test('an interface that a launch creates is deleted with its instance', async () => {
  const { launch, see } = withOwn();
  const [made] = await launch();
  const id = made?.NetworkInterfaces?.[0]?.NetworkInterfaceId ?? '';
  expect(await see(id)).toMatchObject([{ Attachment: { DeleteOnTermination: true } }]);
});

test('a launch on an existing interface refuses interface settings and interface tags', async () => {
  const { launchOne } = withOwn();
  const tags = [{ ResourceType: 'network-interface' as const, Tags: [{ Key: 'a', Value: 'b' }] }];
  expect(await refused(launchOne({ ...onInterface(), TagSpecifications: tags }))).toBe(
    'InvalidParameterValue',
  );
  expect(await refused(launchOne(onInterface({ SubnetId: 'subnet-2' })))).toBe('InvalidParameterCombination');
  expect(await refused(launchOne(onInterface({ DeleteOnTermination: true })))).toBe('InvalidParameterValue');
  expect(await refused(launchOne(onInterface({ NetworkInterfaceId: 'eni-9' })))).toBe(
    'InvalidNetworkInterfaceID.NotFound',
  );
});

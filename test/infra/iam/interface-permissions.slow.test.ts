import { expect, it } from 'vitest';
import { synthesizedWith } from '../../support/synthesized.js';

const OURS = [
  { Key: 'holdfast.stack', Value: 'Holdfast' },
  { Key: 'infrakit.group', Value: 'db' },
];

/** Whether a launch on this interface is allowed, where the control plane names these. */
const launch = (NetworkInterfaceId: string, networkInterfaces: readonly string[]) =>
  synthesizedWith({ networkInterfaces })
    .evaluator()
    .authorise(
      {
        principal: 'reconcile',
        service: 'EC2',
        operation: 'RunInstances',
        input: {
          ImageId: 'ami-1',
          NetworkInterfaces: [{ DeviceIndex: 0, NetworkInterfaceId }],
          TagSpecifications: ['instance', 'volume'].map((ResourceType) => ({ ResourceType, Tags: OURS })),
        },
      },
      { tagsOf: () => undefined },
    );

it('lets instances be launched on the network interfaces that the control plane names, and on no others', () => {
  expect(launch('eni-1', ['eni-1'])).toBe('allow');
  expect(launch('eni-2', ['eni-1'])).not.toBe('allow');
  expect(launch('eni-2', ['*'])).toBe('allow');
  expect(launch('eni-1', [])).not.toBe('allow');
});

import { expect, it } from 'vitest';
import { ec2PropertyMistakes } from '../../../lib/config/ec2/ec2-instance.js';

const FIT = { VCpuCount: { Min: 2 }, MemoryMiB: { Min: 0 } };
const IMAGE = { RunInstancesInput: { ImageId: 'ami-1' } };
const required = (more: object) => ({ ...IMAGE, InstanceRequirements: { ...FIT, ...more } });
const types = (length: number) => Array.from({ length }, (_, size) => `m5.${size}xlarge`);

it.each([
  [required({}), ''],
  [{ ...IMAGE, InstanceTypes: types(40) }, ''],
  [{ RunInstancesInput: {}, InstanceRequirements: FIT, ImageIds: { arm64: 'resolve:ssm:/a' } }, ''],
  [{ ...IMAGE, InstanceTypes: types(41) }, 'InstanceTypes: must have at most 40 items, not 41'],
  [
    { ...required({}), InstanceTypes: types(1) },
    'InstanceTypes: cannot be set together with InstanceRequirements',
  ],
  [
    required({ VCpuCount: { Min: 4, Max: 2 } }),
    'InstanceRequirements.VCpuCount.Max: must be at least Min, which is 4, not 2',
  ],
  [
    required({ AllowedInstanceTypes: ['m*'], ExcludedInstanceTypes: ['c*'] }),
    'InstanceRequirements.AllowedInstanceTypes: cannot be set together',
  ],
  [
    required({ ArchitectureTypes: ['x86_64', 'arm64'] }),
    'InstanceRequirements.ArchitectureTypes: has no image for "arm64"',
  ],
  [
    required({ VCPUCount: {} }),
    'InstanceRequirements.VCPUCount: unknown key "VCPUCount"; did you mean "VCpuCount"?',
  ],
  [
    { ...required({}), ImageIds: { arm64: 'ami-2' } },
    'RunInstancesInput.ImageId: cannot be set together with ImageIds',
  ],
  [
    { RunInstancesInput: {}, ImageIds: { arm64: 'ami-2' } },
    'ImageIds: needs InstanceTypes or InstanceRequirements',
  ],
])('validates %j', (properties, expected) => {
  const said = ec2PropertyMistakes(properties as never).map(
    ({ path, message }) => `${path.join('.')}: ${message}`,
  );
  expect(said.map((line) => line.slice(0, expected.length))).toEqual(expected === '' ? [] : [expected]);
});

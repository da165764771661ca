import { expect, it } from 'vitest';
import { stsEndpoint } from '../../lib/core/access/caller-proof.js';
import { partitionOf } from '../../lib/core/base/partition.js';
import { sourceFiles } from './source-files.js';

/** The local cloud is in the partition `aws`. Comments and examples, which name the account 123456789012, may spell it out. */
const lines = sourceFiles(
  ['lib', 'lambdas', 'statemachines', 'bin', 'bench', 'examples'],
  /\.(?:tsx?|m?js|sh|asl\.json)$/,
)
  .filter(({ path }) => !path.startsWith('lib/local/'))
  .flatMap(({ path, text }) => text.split('\n').map((line) => ({ path, line })))
  .filter(({ line }) => !/^\s*(?:\/?\*|\/\/|#)/.test(line) && !line.includes('123456789012'));

const filesWith = (pattern: RegExp): readonly string[] => [
  ...new Set(lines.filter(({ line }) => pattern.test(line)).map(({ path }) => path)),
];

it('no ARN names a partition', () => {
  expect(filesWith(/arn:aws(?:-cn|-us-gov)?:/)).toEqual([]);
});

it('no endpoint of a region names the domain of one partition', () => {
  // Not an endpoint: the value of kms:ViaService is the same in all partitions.
  const known = ['lib/infra/iam/via-service.ts'];
  expect(filesWith(/region\w*\}?\.amazonaws\.com/i).filter((path) => !known.includes(path))).toEqual([]);
});

it('no value of kms:ViaService follows the domain of the partition', () => {
  expect(filesWith(/ViaService'(?!.*(?:viaService|kmsViaService))/)).toEqual([]);
});

it.each([
  ['eu-west-1', 'aws', 'amazonaws.com'],
  ['us-gov-west-1', 'aws-us-gov', 'amazonaws.com'],
  ['cn-northwest-1', 'aws-cn', 'amazonaws.com.cn'],
  ['eusc-de-east-1', 'aws-eusc', 'amazonaws.eu'],
])('%s is in the partition %s', (region, name, dnsSuffix) => {
  expect(partitionOf(region)).toMatchObject({ name, dnsSuffix });
  expect(stsEndpoint(region, {}).host).toBe(`sts.${region}.${dnsSuffix}`);
});

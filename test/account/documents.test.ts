import { expect, it } from 'vitest';
import { parseDocument } from '../../lib/config/parse-document.js';
import { flavorRegistry } from '../../lib/flavors/index.js';
import { lastAddresses, ledgerDocument, oneDocument, registryDocument, webDocument } from './documents.js';

const inDefaultVpc = { stack: 'HoldfastTry', instanceType: 't3.micro' };
const placement = { subnets: ['subnet-0a1', 'subnet-0b2'], securityGroup: 'sg-0a1' };

it('uses the last assignable addresses of a subnet', () => {
  expect(lastAddresses('172.31.16.0/20', 3)).toEqual(['172.31.31.252', '172.31.31.253', '172.31.31.254']);
  expect(lastAddresses('10.0.0.0/28', 1)).toEqual(['10.0.0.14']);
  expect(lastAddresses('10.0.0.0/28', 2, ['10.0.0.4', '10.0.0.13'])).toEqual(['10.0.0.12', '10.0.0.14']);
});

it.each([inDefaultVpc, { ...inDefaultVpc, placement }])(
  'generates only documents that a commit accepts: %#',
  (made) => {
    const addresses = lastAddresses('172.31.0.0/20', 3);
    const profile = 'arn:aws:iam::123456789012:instance-profile/members';
    const subnet = 'subnet-0a1b2c3d4e5f60718';
    const targets = 'arn:aws:elasticloadbalancing:us-east-1:123456789012:targetgroup/t/0123456789abcdef';
    for (const text of [
      webDocument(made, 'hello'),
      oneDocument(made, 'spot', { InstanceMarketOptions: { MarketType: 'spot' } }),
      oneDocument(made, 'balanced', {}, { TargetGroupARNs: [targets] }),
      ledgerDocument(made, 'eni-0123456789abcdef0', 1),
      registryDocument({ ...made, addresses, profile, subnet }, '1'),
    ])
      expect(parseDocument(text, { file: 'web.json', flavors: flavorRegistry() })).toMatchObject({
        ok: true,
      });
  },
);

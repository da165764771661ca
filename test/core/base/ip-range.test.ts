import { describe, expect, it } from 'vitest';
import { isAwsReservedIp, isIpInCidr, isIpv4, looksLikeIpv4 } from '../../../lib/core/base/ip-range.js';

describe('isIpv4', () => {
  it.each(['10.0.1.20', '0.0.0.0', '255.255.255.255'])('accepts %s', (ip) => expect(isIpv4(ip)).toBe(true));
  it.each(['10.0.1', '10.0.1.256', '010.0.1.2', '10.0.1.2 ', '::1', 'zk-1', ''])('refuses %j', (ip) =>
    expect(isIpv4(ip)).toBe(false),
  );
});

it('looksLikeIpv4 recognizes an address with an octet out of range', () => {
  expect(looksLikeIpv4('10.0.0.300')).toBe(true);
  expect(looksLikeIpv4('zk-1.2.3.4')).toBe(false);
});

describe('isIpInCidr', () => {
  it.each([
    ['10.0.1.0', '10.0.1.0/24', true],
    ['10.0.1.255', '10.0.1.0/24', true],
    ['10.0.2.0', '10.0.1.0/24', false],
    ['10.0.0.255', '10.0.1.0/24', false],
    ['192.168.200.200', '192.168.128.0/17', true],
    ['200.0.0.1', '0.0.0.0/0', true],
    ['10.0.1.9', '10.0.1.9/32', true],
    ['10.0.1.9', '10.0.1.0/33', false],
    ['nonsense', '10.0.1.0/24', false],
  ])('checks whether %s is in %s: %s', (ip, cidr, inside) => expect(isIpInCidr(ip, cidr)).toBe(inside));
});

describe('isAwsReservedIp', () => {
  it.each(['10.0.1.16', '10.0.1.17', '10.0.1.18', '10.0.1.19', '10.0.1.31'])(
    'reports %s as reserved by AWS',
    (ip) => expect(isAwsReservedIp(ip, '10.0.1.16/28')).toBe(true),
  );
  it.each(['10.0.1.20', '10.0.1.30', '10.0.1.15'])('reports %s as not reserved', (ip) =>
    expect(isAwsReservedIp(ip, '10.0.1.16/28')).toBe(false),
  );
});

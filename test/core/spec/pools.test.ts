import { describe, expect, it } from 'vitest';
import { poolForAddress } from '../../../lib/core/spec/pools.js';

describe('poolForAddress', () => {
  const pools = [
    { subnet: 'subnet-a', cidr: '10.0.1.0/24' },
    { subnet: 'subnet-b', cidr: '10.0.2.0/24' },
    { subnet: 'subnet-c' },
  ];
  it('finds the subnet that holds the address', () =>
    expect(poolForAddress('10.0.2.9', pools)?.subnet).toBe('subnet-b'));
  it('finds none for a reserved address', () => expect(poolForAddress('10.0.2.3', pools)).toBeUndefined());
  it('finds none outside every range', () => expect(poolForAddress('10.0.3.9', pools)).toBeUndefined());
});

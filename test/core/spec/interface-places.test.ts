import { describe, expect, it } from 'vitest';
import type { LaunchPool, Revision } from '../../../lib/core/spec/group-spec.js';
import { applyCurrentNetworkInterfaces } from '../../../lib/core/spec/interface-places.js';
import { poolsForLogicalId } from '../../../lib/core/spec/pools.js';

const own = (slots: Readonly<Record<string, string>>) =>
  Object.fromEntries(Object.entries(slots).map(([slot, subnet]) => [slot, { id: `eni-${slot}`, subnet }]));

const revision = (pools: readonly LaunchPool[], slots: Readonly<Record<string, string>> | undefined) =>
  ({ number: 1, pools, ...(slots ? { interfaces: own(slots) } : {}) }) as unknown as Revision;

describe('an earlier revision that is used to launch pets', () => {
  const former = revision([{ subnet: 'subnet-1', zone: 'a', instanceType: 't3.small' }], { one: 'subnet-1' });
  const declared = revision(
    [
      { subnet: 'subnet-1', zone: 'a', instanceType: 't3.large' },
      { subnet: 'subnet-2', zone: 'b', instanceType: 't3.large' },
    ],
    { one: 'subnet-1', two: 'subnet-2' },
  );

  it('has the currently declared interfaces and its own instance types', () => {
    const now = applyCurrentNetworkInterfaces(former, declared);
    expect(poolsForLogicalId('two' as never, now)).toEqual([
      { subnet: 'subnet-2', zone: 'b', instanceType: 't3.small' },
    ]);
    expect(now.number).toBe(1);
  });

  it('creates an interface for each launch when none are declared any more', () => {
    expect(applyCurrentNetworkInterfaces(former, revision([{}], undefined)).interfaces).toBeUndefined();
  });
});

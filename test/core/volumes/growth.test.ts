import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { logicalId, volumeId } from '../../../lib/core/base/ids.js';
import { diskFaultDigest } from '../../../lib/core/member/disk-fault.js';
import { volumeGrowth } from '../../../lib/core/volumes/growth.js';

type Facts = Parameters<typeof volumeGrowth>[0];

interface Case {
  readonly sizes: readonly number[];
  /** The report of the first volume's member. */
  readonly used: number;
  readonly limit?: number;
  readonly declared?: number;
  readonly isCluster?: boolean;
  readonly state?: string;
}

/** The size of each volume after the growth that one report causes. */
const grown = ({ sizes, used, limit = 65_536, declared = 1, isCluster = true, state = 'running' }: Case) => {
  const volumes = sizes.map((sizeGib, n) => ({
    id: volumeId(`vol-${n}`),
    slot: logicalId(`pet-${n}`),
    name: 'data',
    sizeGib,
  }));
  const allocation = { kind: 'logicalIds', logicalIds: volumes.map(({ slot }) => slot) };
  const facts = {
    group: { volumes },
    revision: { spec: { allocation }, ...(isCluster && { quorum: { majorityOf: sizes.length } }) },
    observed: { volumes },
    members: [{ member: { state, disks: { volumes: ['vol-0'] }, diskFault: { usedGib: { data: used } } } }],
  } as unknown as Facts;
  const volume = { name: 'data', mount: '/data', type: 'gp3', sizeGib: declared, maxSizeGib: limit };
  return volumes.map((it) => volumeGrowth(facts, it, volume)?.sizeGib ?? it.sizeGib);
};

describe('volumeGrowth', () => {
  it.each<[string, Case, number[]]>([
    ['doubles the use', { sizes: [100, 100], used: 84 }, [168, 168]],
    ['grows a pet alone', { sizes: [100, 100], used: 84, isCluster: false }, [168, 100]],
    ['grows the smallest volume', { sizes: [1], used: 1 }, [2]],
    ['stops at the limit', { sizes: [100], used: 84, limit: 120 }, [120]],
    ['shrinks nothing to a lower limit', { sizes: [100], used: 84, limit: 50 }, [100]],
    ['leaves a larger VolumeSize to the commit', { sizes: [100], used: 84, declared: 500 }, [100]],
    ['leaves a peer that has room', { sizes: [100, 126, 125], used: 84 }, [168, 126, 168]],
    ['believes no use above the size', { sizes: [100, 100], used: 60_000 }, [200, 200]],
    ["ignores a stopped member's report", { sizes: [100], used: 84, state: 'stopped' }, [100]],
  ])('%s', (_, given, expected) => {
    expect(grown(given)).toEqual(expected);
  });

  it('never grows a volume twice for a file system that stays as it is', () => {
    const size = fc.integer({ min: 1, max: 65_536 });
    fc.assert(
      fc.property(size, size, fc.integer({ min: 84, max: 93 }), (first, limit, percent) => {
        const sizes = grown({ sizes: [first], used: Math.ceil((first * percent) / 100), limit });
        expect(grown({ sizes, used: first, limit })).toEqual(sizes);
      }),
      { seed: 1 },
    );
  });
});

it("gives a disk's report the same digest in any order of its volumes", () => {
  const digest = (usedGib: Record<string, number>) =>
    diskFaultDigest({ state: 'full', mount: '/a', usedGib });
  expect([digest({ a: 1, b: 2 }), digest({ b: 2, a: 1 })]).toEqual(Array(2).fill('full, a 1, b 2'));
});

import { describe, expect, it } from 'vitest';
import { sortedInstances } from '../../../lib/console/page/format/instance-order.js';
import type { InstanceCell } from '../../../lib/console/protocol.js';

const cells: readonly InstanceCell[] = [
  { instance: 'i-09f', bucket: 'healthy', reason: '', privateIp: '10.0.0.10', launchedAt: 1, spot: true },
  { instance: 'i-010', bucket: 'unhealthy', reason: '', privateIp: '10.0.0.9', launchedAt: 2 },
  { instance: 'i-0aa', bucket: 'booting', reason: '', launchedAt: 3 },
  { bucket: 'missing', reason: '' },
];

describe('sortedInstances', () => {
  it.each([
    ['id', false, 'i-010 i-09f i-0aa'],
    ['address', false, 'i-010 i-09f i-0aa'],
    ['address', true, 'i-09f i-010 i-0aa'],
    ['age', false, 'i-0aa i-010 i-09f'],
    ['health', false, 'i-010 i-0aa i-09f'],
    ['market', true, 'i-09f i-010 i-0aa'],
  ] as const)('sorts by %s, descending: %s', (by, isDescending, ids) => {
    expect(
      sortedInstances(cells, { by, isDescending })
        .map(({ instance }) => instance)
        .join(' '),
    ).toBe(ids);
  });
});

import { expect, it } from 'vitest';
import { otherGroupsHoldingMajority } from '../../../../lib/app/pass/cluster/partner-voters.js';
import type { PassState } from '../../../../lib/app/pass/pass-state.js';

const healthy = { state: 'running', health: 'healthy', everHealthy: true };
const lost = { ...healthy, state: 'terminated', goneAt: 1 };
const drainOfFirst = [{ kind: 'drain', instance: 'i-0' }];

it.each([
  ['the third was drained', [{ ...lost, destroyedByUs: true }], [], true],
  ['two others were lost without a drain', [lost, lost], [], false],
  [
    'one of them drains, and the third is unhealthy',
    [{ ...healthy, health: 'unhealthy' }],
    drainOfFirst,
    false,
  ],
])('decides whether two healthy peers are a majority when %s', async (_, others, orders, expected) => {
  const identity = { path: '/shop', id: 'one' };
  const records = [healthy, healthy, ...others].map((record, index) => ({ ...record, id: `i-${index}` }));
  const peers = {
    id: 'peers',
    watch: 'watched',
    orders,
    status: { identity, healthy: 2, declared: records.length },
  };
  const store = { list: async () => [peers], read: async () => peers, instances: async () => records };
  const state = { runtime: { store }, group: { id: 'single' }, identity } as unknown as PassState;
  expect((await otherGroupsHoldingMajority(state)).length > 0).toBe(expected);
});

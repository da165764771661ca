import { describe, expect, it } from 'vitest';
import type { ApiResult, GroupView } from '../../../lib/app/api-types.js';
import { createClusterChecker } from '../../../lib/console/cluster-check.js';
import { aTarget } from './a-target.js';

type Quorum = 'kept' | 'lost' | 'unknown';

const viewOf = (stored: Quorum) =>
  ({
    Watch: 'watched',
    Revision: 1,
    Instances: [],
    State: { NoQuorum: stored === 'lost' || undefined },
  }) as unknown as GroupView;

/** Polls with the stored quorum while the cluster gives an answer, and returns what the page then shows. */
const following = () => {
  let [now, answer]: [number, Quorum | 'error'] = [0, 'kept'];
  const target = aTarget({
    'Group.DescribeGroup': () => viewOf('kept'),
    'Flavor.Healthy': (): ApiResult<'Flavor.Healthy'> => {
      if (answer === 'error') throw new Error('denied');
      return { Instances: [], Cluster: { Quorum: answer, Members: [] } };
    },
  });
  const options = { now: () => now, isStanding: () => false, askClusterMs: 60_000, onAnswer: () => {} };
  const checkOf = createClusterChecker(target, 'kv', options);
  return {
    wakes: () => target.calls.filter(([method]) => method === 'Group.DescribeGroup').length,
    poll: async (stored: Quorum, given: typeof answer, afterMs = 60_000) => {
      [now, answer] = [now + afterMs, given];
      checkOf(viewOf(stored), now);
      await new Promise(setImmediate);
      return checkOf(viewOf(stored), now)?.Cluster?.Quorum;
    },
  };
};

describe("the console's check of a cluster", () => {
  it('wakes the group once for each difference', async () => {
    const { poll, wakes } = following();
    const counts: number[] = [];
    for (const [stored, given] of [
      ['kept', 'kept'],
      ['kept', 'lost'],
      ['kept', 'lost'],
      ['lost', 'lost'],
      ['lost', 'kept'],
    ] as const) {
      await poll(stored, given);
      counts.push(wakes());
    }
    expect(counts).toEqual([0, 1, 1, 1, 2]);
  });

  it.each(['error', 'unknown'] as const)('changes nothing when it fails with %s', async (failure) => {
    const { poll, wakes } = following();
    await poll('kept', failure);
    expect(wakes()).toBe(0);
    await poll('kept', 'lost');
    expect(await poll('kept', failure)).toBe('lost');
  });

  it('is dropped when a later pass finds the quorum again', async () => {
    const { poll } = following();
    await poll('lost', 'lost');
    expect(await poll('kept', 'error', 0)).toBeUndefined();
  });

  it('is repeated soon while the control plane disagrees, as after an election', async () => {
    const { poll } = following();
    await poll('kept', 'lost');
    expect(await poll('kept', 'kept', 10_000)).toBe('kept');
  });
});

import { describe, expect, it } from 'vitest';
import { rolloutId } from '../../../../lib/core/base/ids.js';
import type { InstanceRecord } from '../../../../lib/core/member/instance.js';
import { planGroup } from '../../../../lib/core/plan/plan-group.js';
import {
  booting,
  destroyed,
  groupOf,
  healthy,
  MINUTE,
  NOON,
  revisionOf,
  unhealthy,
  V2,
} from '../../../support/planner/planner-samples.js';

/** A rollout of a cluster that lists only its connected members, as Galera does. */
const planned = (members: readonly InstanceRecord[], regainedMinutesAgo: number) => {
  const listed = members
    .filter(({ health }) => health === 'healthy')
    .map(({ id }) => ({
      name: id,
      instance: id,
      role: 'member',
      votes: true,
      reachable: true,
      leader: false,
    }));
  return planGroup(
    groupOf({ configHash: V2 }),
    revisionOf({ quorum: 3, hash: V2 }),
    {
      members,
      foreign: [],
      freshId: rolloutId('r-1'),
      cluster: { kind: 'read', members: listed },
      quorum: { quorumRegainedAt: NOON - regainedMinutesAgo * MINUTE },
    },
    NOON,
  );
};

describe('an outdated member that is rejoining its cluster', () => {
  const members = [healthy('i-1'), unhealthy('i-2', 30 * MINUTE), unhealthy('i-3', MINUTE)];

  it('gets its grace from the return of the quorum, in a rollout and in a repair', () => {
    expect(destroyed(planned(members, 9))).toEqual([]);
    expect(destroyed(planned(members, 10))).toEqual(['i-2']);
  });

  it('is replaced at once when a majority is healthy', () => {
    expect(destroyed(planned([healthy('i-1'), healthy('i-2'), unhealthy('i-3', MINUTE)], 1))).toEqual([
      'i-3',
    ]);
  });
});

describe('a new member that has waited for a quorum', () => {
  it('gets its grace again when the quorum returns', () => {
    const members = [healthy('i-1'), booting('i-2', 30 * MINUTE, { health: 'unhealthy' })];
    expect(destroyed(planned(members, 0))).toEqual([]);
    expect(destroyed(planned(members, 10))).toEqual(['i-2']);
  });
});

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { instanceId } from '../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { applyLifecycleEvent } from '../../../lib/core/group/lifecycle.js';
import { planGroup } from '../../../lib/core/plan/plan-group.js';
import {
  type Declared,
  groupOf,
  MINUTE,
  NOON,
  revisionOf,
  rolloutOf,
  V1,
  ZONES,
} from '../../support/planner/planner-samples.js';
import { after, steps } from '../revision/histories.js';

const until = NOON + 10 * MINUTE;
const since = NOON - MINUTE;
const backoff = { failures: 9, notBefore: until, lastAt: since, configHash: V1, reason: 'it died' };

/** The state that passes and commands leave during incidents. */
const INCIDENTS: Partial<GroupRecord>[] = [
  { backoff },
  { warmBackoff: backoff },
  { standInBackoff: backoff },
  { breaker: { openSince: since, reason: 'three failed' } },
  { breakerOverrideUntil: until },
  { noRoom: ZONES.map(({ subnet }) => ({ subnet, until, reason: 'full' })) },
  { spotFull: { until, reason: 'full' } },
  { launchCredit: { instances: 3, from: until } },
  { shrinking: [{ size: 1, since }] },
  { held: { size: 9, until } },
  { throttles: 5 },
  { status: { ...groupOf().status, divergence: 3, divergentSince: since, quorumLost: 'two are down' } },
  { destroying: [{ instance: instanceId('i-1'), reason: 'named' }] },
  ...(['running', 'paused', 'rolled-back'] as const).map((status) => ({
    rollout: rolloutOf({ status, configHash: V1 }),
  })),
];

const DOCUMENTS: Declared[] = [
  { pools: ZONES },
  { pools: ZONES, spot: {} },
  { pets: ['a', 'b'] },
  { ephemeral: true },
  { size: 0, warm: { size: 1 } as Declared['warm'] },
];

const createdAgain = (group: GroupRecord): GroupRecord => {
  const destroying = {
    ...group,
    ...applyLifecycleEvent(group, { kind: 'destroy-requested', skipsHooks: true }, NOON),
  };
  const destroyed = { ...destroying, ...applyLifecycleEvent(destroying, { kind: 'destroyed' }, NOON) };
  return after([{ origin: 'api', config: 'v1', converges: false }], destroyed);
};

describe('a group that is destroyed and created again', () => {
  it('never plans differently from a new group', () => {
    fc.assert(
      fc.property(
        steps(12),
        fc.subarray(INCIDENTS),
        fc.constantFrom(...DOCUMENTS),
        (history, incidents, document) => {
          const again = createdAgain(Object.assign(after(history), ...incidents));
          const { revision, specHash, declared } = again;
          const fresh = groupOf({
            revision,
            specHash,
            declared,
            history: again.history.slice(0, 1),
            rolls: undefined,
          });
          // A plan repeats the last rollout, which is kept for its number, and ends its execution.
          const planOf = (group: GroupRecord) => ({
            ...planGroup(
              group,
              { ...revisionOf(document), number: revision, specHash },
              { members: [], foreign: [] },
              NOON,
            ),
            rollout: undefined,
            pace: undefined,
          });
          expect(planOf(again)).toEqual(planOf(fresh));
          expect(again.status).toEqual(fresh.status);
        },
      ),
      { seed: 1, numRuns: 300 },
    );
  });

  it('keeps the signing time, the volumes, the revision numbers and the history', () => {
    const kept = { signedAt: since, volumes: [{ id: 'vol-1' }] } as unknown as GroupRecord;
    const again = createdAgain(groupOf(kept));
    expect(again).toMatchObject({ ...kept, revision: 2, history: [{ number: 2 }, { number: 1 }] });
  });
});

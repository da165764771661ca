import { expect, it } from 'vitest';
import { mayHoldLastDataCopy } from '../../../../lib/app/pass/drain/last-copy.js';
import type { PassState } from '../../../../lib/app/pass/pass-state.js';
import { instanceId } from '../../../../lib/core/base/ids.js';
import { drainOrder } from '../../../support/planner/planner-orders.js';
import { groupOf, healthy, NOON, revisionOf } from '../../../support/planner/planner-samples.js';

it("keeps a draining member beside running peers only if the cluster's ID is in conflict", async () => {
  const order = drainOrder(
    { kind: 'destroy', instance: instanceId('i-1'), context: 'terminate', reason: 'named' },
    NOON,
    300,
  );
  const isKept = (conflict?: 'different') => {
    const state: Partial<PassState> = {
      group: groupOf(),
      revision: revisionOf({ quorum: 3 }),
      records: [healthy('i-1'), healthy('i-2'), healthy('i-3')],
      identity: { path: '/holdfast/us/db', id: 'a', members: [], conflict },
    };
    return mayHoldLastDataCopy(state as PassState, order);
  };
  expect([await isKept(), await isKept('different')]).toEqual([false, true]);
});

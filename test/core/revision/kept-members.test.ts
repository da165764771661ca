import { expect, it } from 'vitest';
import { isOutdated } from '../../../lib/core/member/outdated.js';
import { keptMembers } from '../../../lib/core/revision/kept-members.js';
import { groupOf, NOON, revisionOf } from '../../support/planner/planner-samples.js';

it("keeps only the members from before a restart that changed a flavor plugin's script", () => {
  const revision = revisionOf();
  const { configHash } = revision.spec;
  const before = { ...revision, pins: { ...revision.pins, prepared: {} } };
  const restart = { number: 2, specHash: revision.specHash, configHash, at: NOON + 500, origin: 'restart' };
  const rolledBackTo = keptMembers(groupOf({ revision: 2, history: [restart] }), {
    revision,
    before,
    restores: 1,
  });
  const outdated = (launchedAt: number, rollsSince = 3) =>
    isOutdated(
      { configHash, launchedAt },
      { configHash, restartBefore: NOON + 60_000, rollsSince, rolledBackTo },
    );
  expect([outdated(NOON - 1000), outdated(NOON), outdated(NOON - 1000, 4)]).toEqual([false, true, true]);
});

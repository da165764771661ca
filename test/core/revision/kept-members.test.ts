import { expect, it } from 'vitest';
import { specHash } from '../../../lib/core/base/ids.js';
import { isOutdated } from '../../../lib/core/member/outdated.js';
import { rollbackExemptionOf } from '../../../lib/core/revision/kept-members.js';
import { groupOf, NOON, revisionOf } from '../../support/planner/planner-samples.js';

it("keeps only the members from before a restart that changed a flavor plugin's script", () => {
  const revision = revisionOf();
  const { configHash } = revision.spec;
  const before = { ...revision, pins: { ...revision.pins, prepared: { inits: {}, by: {} } } };
  const restart = { number: 2, specHash: revision.specHash, configHash, at: NOON + 500, origin: 'restart' };
  const first = { ...restart, number: 1, specHash: specHash('first'), at: NOON - 60_000, origin: 'api' };
  const rolledBackTo = rollbackExemptionOf(
    groupOf({ revision: 2, history: [restart, first], finished: [1] }),
    {
      revision,
      before,
      restores: 1,
    },
  );
  const outdated = (launchedAt: number, rollsSince = 3) =>
    isOutdated(
      { configHash, launchedAt },
      { configHash, restartBefore: NOON + 60_000, rollsSince, rolledBackTo },
    );
  expect([outdated(NOON - 1000), outdated(NOON), outdated(NOON - 1000, 4)]).toEqual([false, true, true]);
});

/** Revision N is committed N minutes after noon. Lists the revisions whose launches a rollback keeps. */
const keptLaunches = (steps: string, restores: number, finished = [restores]) => {
  const revision = revisionOf();
  const { configHash } = revision.spec;
  const history = steps.split(', ').map((step, at) => {
    const [origin = '', spec = ''] = step.split(' ');
    return { number: at + 1, origin, specHash: specHash(spec), configHash, at: NOON + (at + 1) * 60_000 };
  });
  const rolledBackTo = rollbackExemptionOf(
    groupOf({ revision: history.length, history: [...history].reverse(), finished }),
    {
      revision,
      before: { ...revision, pins: { ...revision.pins, prepared: { inits: {}, by: {} } } },
      restores,
    },
  );
  const inForce = {
    configHash,
    restartBefore: NOON + 3_600_000,
    rollsSince: history.length + 1,
    rolledBackTo,
  };
  return history.flatMap(({ number, at }) =>
    isOutdated({ configHash, launchedAt: at }, inForce) ? [] : number,
  );
};

it('keeps the members of a restart that changed no script', () => {
  expect(keptLaunches('api a, restart a, restart b', 1)).toEqual([1, 2]);
});

it('keeps all members if a plugin has only prepared another pet', () => {
  expect(keptLaunches('api a, api b', 1)).toEqual([1, 2]);
});

it('replaces the members that an earlier rollback gave another script', () => {
  expect(keptLaunches('api a, restart b, rollback a, restart c', 2)).not.toContain(3);
});

it('replaces the members from before a target that never converged', () => {
  expect(keptLaunches('api a, restart b, restart c', 2, [1])).not.toContain(1);
});

import { describe, expect, it } from 'vitest';
import { explainRollout } from '../../../../lib/app/commit/explain/explain-rollout.js';
import type { RolloutStatus } from '../../../../lib/core/rollout.js';
import { sampleRollout } from '../../../contract/rollout-store-contract.js';
import { type Declared, groupOf, revisionOf, V1, V2 } from '../../../support/planner/planner-samples.js';

const rollout = (status: RolloutStatus) =>
  sampleRollout({ status, from: 3, to: 4, replaced: 5, total: 10, configHash: V1 });

/** Commits a revision during a rollout to V1. */
const during = (status: RolloutStatus, declared: Declared = {}, more: { rollsAnew?: boolean } = {}) =>
  explainRollout({
    record: groupOf({ rollout: rollout(status) }),
    revision: revisionOf(declared),
    rollsAnew: more.rollsAnew ?? declared.hash === V2,
    changed: true,
    outdated: 0,
  });

const alone = (declared: Declared, outdated: number) =>
  explainRollout({
    record: groupOf(),
    revision: revisionOf(declared),
    rollsAnew: true,
    changed: true,
    outdated,
  });

describe('explainRollout', () => {
  it.each(['running', 'rolling-back', 'paused', 'stopped', 'failed'] as const)(
    'says that another config supersedes a rollout that is %s',
    (status) => {
      expect(during(status, { hash: V2 })).toEqual([
        'Supersedes the rollout from revision 3 to 4 (5 of 10 done)',
      ]);
    },
  );

  it('says that a restart supersedes a rollout to the same config', () => {
    expect(during('running', {}, { rollsAnew: true })[0]).toMatch(/^Supersedes/);
  });

  it('says that a rollout to the same config continues or stays on hold', () => {
    expect(during('running')).toEqual(['The rollout from revision 3 to 4 continues under this revision']);
    expect(during('paused')).toEqual(['The rollout from revision 3 to 4 stays paused under this revision']);
  });

  it('says that an opportunistic strategy stops it', () => {
    expect(during('running', { updating: { strategy: 'opportunistic' } })).toEqual([
      'Stops the rollout from revision 3 to 4 (5 of 10 done)',
    ]);
  });

  it.each(['succeeded', 'superseded', 'rolled-back'] as const)(
    'does not mention a rollout that is %s',
    (status) => {
      expect(during(status, { hash: V2 })).toEqual([]);
    },
  );

  it('announces no rollout when the strategy is opportunistic', () => {
    expect(alone({ updating: { strategy: 'opportunistic' } }, 3)).toEqual([
      'Strategy is opportunistic: 3 instances stay as they are until they are replaced for another reason',
    ]);
  });
});

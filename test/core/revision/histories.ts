import fc from 'fast-check';
import { configHash, specHash } from '../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { applyLifecycleEvent } from '../../../lib/core/group/lifecycle.js';
import type { Plan } from '../../../lib/core/plan.js';
import type { RevisionOriginName } from '../../../lib/core/revision/origin.js';
import { recordSteadyRevision } from '../../../lib/core/revision/record-evidence.js';
import { groupOf, NOON, revisionOf } from '../../support/planner/planner-samples.js';

/** A revision, and whether the group converged under it. Only `api` and `rollback` change the config. */
export interface Step {
  readonly origin: RevisionOriginName;
  readonly config?: string;
  readonly converges: boolean;
}

export const steps = (maxLength: number): fc.Arbitrary<Step[]> =>
  fc.array(
    fc.record({
      origin: fc.constantFrom<RevisionOriginName>('api', 'api', 'scale', 'restart', 'refresh', 'rollback'),
      config: fc.constantFrom('v1', 'v2', 'v3'),
      converges: fc.boolean(),
    }),
    { maxLength, size: 'max' },
  );

const CONVERGED = { provesRevision: true } as Plan;

const converged = (group: GroupRecord): GroupRecord => ({
  ...group,
  ...recordSteadyRevision(group, revisionOf(), CONVERGED, NOON),
});

const apply = (group: GroupRecord, { origin, config = group.configHash, converges }: Step): GroupRecord => {
  const number = group.revision + 1;
  const hash = origin === 'api' || origin === 'rollback' ? configHash(config) : group.configHash;
  const identity = { number, specHash: origin === 'restart' ? group.specHash : specHash(`s${number}`) };
  const signatures = [{ key: `key-${number}`, name: 'ada', at: NOON }];
  const restart = origin === 'restart' || origin === 'refresh';
  const change = applyLifecycleEvent(
    group,
    {
      kind: 'committed',
      entry: { ...identity, configHash: hash, at: NOON, origin, signatures },
      revision: { ...revisionOf({ hash }), ...identity },
      before: group.watch === 'watched' ? revisionOf({ hash: group.configHash }) : undefined,
      restart,
      rolls: group.watch === 'watched' && (restart || hash !== group.configHash),
      looksUp: false,
      adopts: [],
    },
    NOON,
  );
  const next = { ...group, ...change };
  return converges ? converged(next) : next;
};

/** The record after these revisions. It starts as a converged group with the config `v1`. */
export const after = (all: readonly Step[], group = converged(groupOf())): GroupRecord =>
  all.reduce(apply, group);

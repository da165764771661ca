import { InvalidInputError } from '../../core/base/errors.js';
import type { Issue } from '../../core/base/issue.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { failedRevisions } from '../../core/revision/failed-revisions.js';
import { isOfPredecessor } from '../../core/revision/history.js';
import { hasOtherImages } from '../../core/revision/kept-members.js';
import { originOf } from '../../core/revision/origin.js';
import { revertTarget } from '../../core/revision/rollback-target.js';
import type { Pins } from '../../core/spec/group-spec.js';
import { hasSameDefaults } from '../../core/spec/launch-defaults.js';
import type { Committed, Params } from '../api-types.js';
import { basedOn } from '../commit/basis.js';
import { answerTo, commitGroups } from '../commit/commit-groups.js';
import type { Origin } from '../commit/origin.js';
import { requireStillSigned, stillCounts } from '../commit/require-signed.js';
import {
  namedRestoration,
  type Restoration,
  type Rollback,
  restorationLines,
  restorations,
} from '../commit/restorations.js';
import { loadRevision } from '../load-revision.js';
import { readRollouts } from '../read-rollouts.js';
import type { Runtime } from '../runtime.js';
import { only } from './commits.js';
import { parseAll } from './declared.js';
import { watchedGroup } from './require-group.js';
import { keptRevision, revisionBefore } from './revision-before.js';

/** Commits an earlier revision again with its pins, by default `revisionBefore` with the changes that came after the release. */
export const rollback = async (runtime: Runtime, params: Params<'Group.Rollback'>): Promise<Committed> => {
  const record = await watchedGroup(runtime, params.ID);
  const repeated = answerTo(record, params.RequestId);
  if (repeated !== undefined) return repeated as unknown as Committed;
  const wanted =
    params.Revision === undefined
      ? revisionBefore(record, [...failedRevisions(record, await readRollouts(runtime, record)).keys()])
      : keptRevision(record, params.Revision);
  requireStillSigned(runtime, record, wanted.number);
  const [good, current] = [
    await loadRevision(runtime, { id: record.id, specHash: wanted.specHash, revision: wanted.number }),
    await loadRevision(runtime, record),
  ];
  const span = { record, good, current, now: runtime.clock.now() };
  if (params.Revision !== undefined) return restore(runtime, params, span, namedRestoration(span));
  let issues: readonly Issue[] = [];
  let refusal: unknown;
  for (const candidate of await restorations(runtime, span, (it) => stillCounts(runtime, it))) {
    try {
      return await restore(runtime, params, span, {
        ...candidate,
        says: restorationLines(candidate, issues),
      });
    } catch (error) {
      if (!(error instanceof InvalidInputError)) throw error;
      issues = [...issues, ...error.issues];
      refusal = error;
    }
  }
  throw refusal;
};

const restore = async (
  runtime: Runtime,
  params: Params<'Group.Rollback'>,
  { record, good, current }: Rollback,
  { properties, pins, admission, says, targetConfig, keepsMax }: Restoration,
): Promise<Committed> => {
  const specs = parseAll(runtime, [{ ID: record.id, Properties: properties }], true);
  // A kept subnet can restore the withdrawn config, whose rollout must still end.
  const keepsConfig = targetConfig !== undefined && specs[0]?.spec.configHash === record.configHash;
  const resolvesOtherwise =
    good.spec.configHash === current.spec.configHash
      ? pinsDiffer(good.pins, current.pins)
      : hasOtherImages(record, good, await runtime.store.instances(record.id));
  const origin: Origin = {
    name: 'rollback',
    again: true,
    admission,
    pins,
    restores: good.number,
    targetConfig,
    keepsMax,
    // The config hash does not cover pins, so only a restart replaces the instances.
    ...(resolvesOtherwise || keepsConfig ? { restart: true as const } : {}),
    says: [
      `rollback to revision ${good.number}`,
      ...(isOfPredecessor(record, good.number)
        ? [`Revision ${good.number} comes from an earlier group "${record.id}", which was destroyed`]
        : []),
      ...(good.spec.configHash === current.spec.configHash
        ? [sameConfigLine(record, resolvesOtherwise)]
        : []),
      ...says,
    ],
  };
  const groups = await commitGroups(runtime, {
    specs,
    pretend: params.Pretend ?? false,
    confirm: params.Confirm ?? false,
    origin,
    basis: basedOn(record),
    basedOn: params.BasedOn,
    ...(params.RequestId === undefined ? {} : { requestId: params.RequestId }),
  });
  return only({ Groups: groups });
};

/** A user who has restarted a bad release expects the rollback to undo that release too. */
const sameConfigLine = (record: GroupRecord, restoresImages: boolean): string => {
  // An unfinished restart or `Refresh` would make the revision before it the target, which has the current config.
  const history = record.history.filter(
    (it) => it.configHash !== record.configHash || !['restart', 'refresh'].includes(originOf(it)),
  );
  const earlier = revertTarget({ ...record, history })?.number;
  const way =
    earlier === undefined
      ? ''
      : `. To return to the previous config: holdfast group rollback ${record.id} ${earlier}`;
  return `The config of the instances stays as it is${restoresImages ? ': only images, template versions and scripts of plugins return' : ''}${way}`;
};

const pinsDiffer = (a: Pins, b: Pins): boolean =>
  !hasSameDefaults(a, b) ||
  a.launchTemplateVersion !== b.launchTemplateVersion ||
  JSON.stringify(a.prepared) !== JSON.stringify(b.prepared) ||
  Object.entries(a.images).some(([alias, image]) => b.images[alias] !== image);

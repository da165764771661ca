import { InvalidInputError } from '../../core/base/errors.js';
import type { InputIssue } from '../../core/base/issue.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { failedRevisions } from '../../core/revision/failed-revisions.js';
import { isOfDestroyedGroup } from '../../core/revision/history.js';
import { mayRunOtherImages } from '../../core/revision/kept-members.js';
import { revisionOriginOf } from '../../core/revision/origin.js';
import { fileRevertTarget } from '../../core/revision/rollback-target.js';
import type { ValuesResolvedAtCommit } from '../../core/spec/group-spec.js';
import { hasSameLaunchDefaults } from '../../core/spec/launch-defaults.js';
import type { ApiParams, GroupCommitResult } from '../api-types.js';
import { unchangedGroupPrecondition } from '../commit/basis.js';
import { commitGroups, storedResponseToRequest } from '../commit/commit-groups.js';
import type { CommitOrigin } from '../commit/origin.js';
import { areStoredSignaturesStillValid, requireRevisionStillSigned } from '../commit/require-signed.js';
import {
  planLinesOfRollbackSpec,
  type RollbackContext,
  type RollbackSpec,
  rollbackSpecCandidates,
  rollbackSpecForRevision,
} from '../commit/restorations.js';
import { loadRevision } from '../load-revision.js';
import { readRollouts } from '../read-rollouts.js';
import type { Runtime } from '../runtime.js';
import { firstCommitResult } from './commits.js';
import { parseAllSpecs } from './declared.js';
import { requireWatchedGroup } from './require-group.js';
import { requireRollbackTarget, requireStoredRevision } from './revision-before.js';

/**
 * Commits an earlier revision again, with the images and other values that were resolved for it. By default it restores the
 * revision from `requireRollbackTarget`, and keeps the changes that were made after the withdrawn release.
 */
export const rollBackGroup = async (
  runtime: Runtime,
  params: ApiParams<'Group.Rollback'>,
): Promise<GroupCommitResult> => {
  const record = await requireWatchedGroup(runtime, params.ID);
  const repeated = storedResponseToRequest(record, params.RequestId);
  if (repeated !== undefined) return repeated as unknown as GroupCommitResult;
  const wanted =
    params.Revision === undefined
      ? requireRollbackTarget(record, [
          ...failedRevisions(record, await readRollouts(runtime, record)).keys(),
        ])
      : requireStoredRevision(record, params.Revision);
  requireRevisionStillSigned(runtime, record, wanted.number);
  const [good, current] = [
    await loadRevision(runtime, { id: record.id, specHash: wanted.specHash, revision: wanted.number }),
    await loadRevision(runtime, record),
  ];
  const span = { record, good, current, now: runtime.clock.now() };
  if (params.Revision !== undefined)
    return commitRollbackSpec(runtime, params, span, rollbackSpecForRevision(span));
  let issues: readonly InputIssue[] = [];
  let refusal: unknown;
  for (const candidate of await rollbackSpecCandidates(runtime, span, (it) =>
    areStoredSignaturesStillValid(runtime, it),
  )) {
    try {
      return await commitRollbackSpec(runtime, params, span, {
        ...candidate,
        says: planLinesOfRollbackSpec(candidate, issues),
      });
    } catch (error) {
      if (!(error instanceof InvalidInputError)) throw error;
      issues = [...issues, ...error.issues];
      refusal = error;
    }
  }
  throw refusal;
};

const commitRollbackSpec = async (
  runtime: Runtime,
  params: ApiParams<'Group.Rollback'>,
  { record, good, current }: RollbackContext,
  { properties, pins, admission, says, targetConfig, keepsMax }: RollbackSpec,
): Promise<GroupCommitResult> => {
  const specs = parseAllSpecs(runtime, [{ ID: record.id, Properties: properties }], true);
  // A rollback may keep the current subnets, and its config can then equal the one that it withdraws. That config's rollout must
  // still end, so the commit becomes a restart.
  const keepsConfig = targetConfig !== undefined && specs[0]?.spec.configHash === record.configHash;
  const resolvesOtherwise =
    good.spec.configHash === current.spec.configHash
      ? pinsDiffer(good.pins, current.pins)
      : mayRunOtherImages(record, good, await runtime.store.instances(record.id));
  const origin: CommitOrigin = {
    name: 'rollback',
    again: true,
    admission,
    pins,
    restores: good.number,
    targetConfig,
    keepsMax,
    // The config hash does not cover resolved values such as image IDs, so a change in those replaces the instances only if the
    // commit is a restart.
    ...(resolvesOtherwise || keepsConfig ? { restart: true as const } : {}),
    says: [
      `rollback to revision ${good.number}`,
      ...(isOfDestroyedGroup(record, good.number)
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
    basis: unchangedGroupPrecondition(record),
    basedOn: params.BasedOn,
    effects: params.Effects,
    ...(params.RequestId === undefined ? {} : { requestId: params.RequestId }),
  });
  return firstCommitResult({ Groups: groups });
};

/**
 * Returns the plan line that says that the instances' config does not change. A user who has restarted a bad release expects the
 * rollback to undo that release too.
 */
const sameConfigLine = (record: GroupRecord, restoresImages: boolean): string => {
  // Restarts and image refreshes of the current config are ignored. An unfinished one would make its predecessor the rollback
  // target, although that has the current config too.
  const history = record.history.filter(
    (it) => it.configHash !== record.configHash || !['restart', 'refresh'].includes(revisionOriginOf(it)),
  );
  const earlier = fileRevertTarget({ ...record, history })?.number;
  const way =
    earlier === undefined
      ? ''
      : `. To return to the previous config: holdfast group rollback ${record.id} ${earlier}`;
  return `The config of the instances stays as it is${restoresImages ? ': only images, template versions and scripts of plugins return' : ''}${way}`;
};

const pinsDiffer = (a: ValuesResolvedAtCommit, b: ValuesResolvedAtCommit): boolean =>
  !hasSameLaunchDefaults(a, b) ||
  a.launchTemplateVersion !== b.launchTemplateVersion ||
  JSON.stringify(a.prepared) !== JSON.stringify(b.prepared) ||
  Object.entries(a.images).some(([alias, image]) => b.images[alias] !== image);

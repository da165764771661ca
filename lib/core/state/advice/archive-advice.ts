import type { CauseKind } from '../../problem/cause.js';
import {
  type AdviceContext,
  type AdviceStep,
  addDataLossWarning,
  adviceOutsideHoldfast,
  adviceToCheckMembers,
  adviceToRunCommand,
  adviceToWait,
  asFollowUpStep,
  type CauseWithAdviceContext,
} from './step.js';

const RESTORE = 'Flavor.Properties.Restore';
const PAGE = 'docs/tasks/postgres-restore.md#restore-to-a-point-in-time';

/**
 * Returns the advice to destroy the cluster and create it again. Replacing an instance would not help, because only a new cluster's
 * first member creates or restores the database.
 */
const refoundArchiveSteps = (
  it: CauseWithAdviceContext<CauseKind>,
  precondition: string,
  correction: string,
): readonly AdviceStep[] => [
  addDataLossWarning(
    adviceToRunCommand(`group destroy ${it.group}`, 'ends this attempt'),
    precondition,
    'its instances; they have no data yet',
  ),
  asFollowUpStep(
    adviceOutsideHoldfast(
      'document',
      it.kind === 'never-founded'
        ? `${correction}, rename Instance.Properties.Volumes.${it.resource}, and commit the document again. A cluster is founded only on new volumes`
        : `${correction}, and commit the document again`,
    ),
  ),
];

const failedFounding = (it: CauseWithAdviceContext<CauseKind>): readonly AdviceStep[] =>
  it.cluster?.archive === 'restoring'
    ? [
        adviceToCheckMembers(it),
        ...refoundArchiveSteps(
          it,
          'the restore has failed',
          `correct Time or From in ${RESTORE}, or the fault that the reason names`,
        ),
      ]
    : [
        adviceToCheckMembers(it),
        adviceOutsideHoldfast(
          'dependency',
          'give the members what they wait for, such as packages, parameters or etcd; they continue by themselves',
        ),
        ...refoundArchiveSteps(it, 'a member has failed for good', 'correct the image or Version'),
      ];

const slowRestore = (it: CauseWithAdviceContext<'copy-slow'>): readonly AdviceStep[] => [
  adviceToWait('a restore takes as long as its base backup and its WAL need, and nothing terminates it'),
  adviceToCheckMembers(it),
  ...refoundArchiveSteps(it, 'the restore makes no progress', 'choose a faster instance type or volume'),
];

const restoreArchive = (it: AdviceContext, from: string): readonly AdviceStep[] => [
  adviceToCheckMembers(it),
  addDataLossWarning(
    adviceToRunCommand(`group destroy ${it.group}`, 'gives the cluster up'),
    'no volume with its data is left',
    'the writes that its archive lacks',
  ),
  asFollowUpStep(
    adviceOutsideHoldfast(
      'document',
      `rename the volume, set ${RESTORE} to {"From": "${from}"}, and commit the document (${PAGE})`,
    ),
  ),
];

const OF_FOUNDING: readonly CauseKind[] = ['never-healthy', 'health-unknown', 'never-founded'];

/** Returns the advice for a cluster with a WAL archive, where that differs from the cause's usual advice; otherwise `undefined`. */
export const adviceForClusterWithArchive = (
  it: CauseWithAdviceContext<CauseKind>,
): readonly AdviceStep[] | undefined => {
  const archive = it.cluster?.archive;
  if (archive === undefined) return undefined;
  if (it.kind === 'all-terminated')
    return it.resource === undefined ? undefined : restoreArchive(it, it.resource);
  if (archive === 'restoring' && it.kind === 'disk-too-small')
    return [
      adviceToCheckMembers(it),
      ...refoundArchiveSteps(
        it,
        'the restore has failed',
        `raise ${it.key} above the size of the restored data`,
      ),
    ];
  if (archive === 'restoring' && it.kind === 'copy-slow') return slowRestore(it);
  return archive !== 'founded' && OF_FOUNDING.includes(it.kind) ? failedFounding(it) : undefined;
};

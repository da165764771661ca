import { ConflictError, InvalidInputError } from '../../core/base/errors.js';
import type { InputIssue } from '../../core/base/issue.js';
import type { Json } from '../../core/base/json.js';
import { sharedFieldsWriteCondition } from '../../core/group/fields.js';
import { groupEvent } from '../../core/group/group-event.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { newGroup } from '../../core/group/new-group.js';
import { baseRevision } from '../../core/revision/based-on.js';
import { lastDocumentSize } from '../../core/scaling/kept-size.js';
import type { GroupCommitResult } from '../api-types.js';
import { publishEvents } from '../publish-events.js';
import type { Runtime } from '../runtime.js';
import { requestReconcilePass } from '../wake-group.js';
import { changeToClearResolvedProblems } from './acknowledge.js';
import { GroupChangedMeanwhileError, isPreconditionMet } from './basis.js';
import { crossGroupIssues, groupCommitIssues } from './check-proposals.js';
import {
  changeToRecordAppliedFile,
  changeToStoreResponse,
  groupChangeForCommit,
  historyEntryOf,
  specAsSent,
} from './commit-change.js';
import { type CommitRequest, commitRequestForGroup } from './commit-request.js';
import { isCommitAlreadyRecorded, recordCommitBeforeWrites } from './open-commit.js';
import { planCommitOfAllGroups } from './propose-all.js';
import { type CommitProposal, proposeCommit } from './propose-commit.js';
import { requireCommitConfirmed } from './require-confirmed.js';
import { requirePlansCurrent } from './require-planned.js';
import { newestSignatureTime, requireProposalsSigned } from './require-signed.js';
import { signersOrExemptionText } from './signed-record.js';
import { isSupersededUpload, isUploadApplied } from './upload-order.js';
import { addCannotJoinClusterWarnings } from './warn-cannot-join.js';
import { addMissingClusterWarnings } from './warn-unmanaged.js';
import { writeAllGroupsOfCommit } from './write-all.js';

const MAX_ATTEMPTS = 4;

/**
 * Commits every group, or none if one is refused. A retry with the same request ID or upload resumes an interrupted commit:
 * groups that are already written return their stored answers.
 * @throws {InvalidInputError} with all mistakes of all groups. @throws {ConfirmationNeededError}
 */
export const commitGroups = async (
  runtime: Runtime,
  request: CommitRequest,
): Promise<readonly GroupCommitResult[]> => {
  const proposed = await planCommitOfAllGroups(runtime, request);
  const first = await addMissingClusterWarnings(
    runtime,
    await addCannotJoinClusterWarnings(runtime, proposed),
  );
  const fresh = first.filter(({ record }) => !isRepeat(record, request));
  const restoresGroups = fresh.some(({ record, adoption }) => record === undefined && adoption.hasOwn);
  const own = ({ parsed }: CommitProposal) =>
    commitRequestForGroup({ ...request, restoresGroups }, parsed.spec.id);
  const joint = await crossGroupIssues(runtime, fresh);
  const resumes = joint.length > 0 && (await isCommitAlreadyRecorded(runtime, request.requestId, fresh));
  const issues = [
    // A conflict with another group comes first, because it explains why an address is taken.
    ...(resumes ? [] : joint),
    ...fresh.flatMap((proposal) => groupCommitIssues(runtime, own(proposal), proposal)),
  ];
  if (issues.length > 0)
    throw new InvalidInputError([...alreadyCommitted(first.length - fresh.length, first.length), ...issues]);
  // A file under `proposed/` in the config bucket needs no signatures, because it is reviewed before it is signed.
  if (!request.pretend || (request.origin.strict && !request.origin.upload)) requireProposalsSigned(fresh);
  if (request.pretend) return first.map(plannedOf);
  requirePlansCurrent(request, fresh);
  requireCommitConfirmed(request, fresh);
  // An upload's commit is not recorded for completion after a crash, because Lambda retries an interrupted upload.
  const open =
    request.origin.upload === undefined ? await recordCommitBeforeWrites(runtime, fresh, request) : undefined;
  const allProposals = resumes || open !== undefined ? 'open' : fresh;
  return writeAllGroupsOfCommit(
    runtime,
    first,
    (within, proposal) => commitOneGroup(within, own(proposal), proposal, allProposals),
    open,
  );
};

/** Reports the groups that an earlier, interrupted attempt of this commit has written. */
const alreadyCommitted = (groups: number, all: number): readonly InputIssue[] =>
  groups === 0
    ? []
    : [
        {
          path: '',
          message: `${groups} of ${all} groups were committed by an earlier try, and stay committed`,
        },
      ];

/** Whether this request was already applied, or a newer upload was. */
const isRepeat = (record: GroupRecord | undefined, request: CommitRequest): boolean =>
  storedResponseToRequest(record, request.requestId) !== undefined || isUploadApplied(record, request.origin);

export const storedResponseToRequest = (
  record: GroupRecord | undefined,
  requestId: string | undefined,
): Json | undefined =>
  requestId === undefined
    ? undefined
    : record?.answers.find((earlier) => earlier.requestId === requestId)?.answer;

const committedOf = (proposal: CommitProposal): GroupCommitResult => ({
  ID: proposal.parsed.spec.id,
  Plan: proposal.plan,
  Changed: proposal.changed,
  Destroys: proposal.destroys,
  ...(proposal.origin.strict && proposal.changed && { Revision: proposal.revision.number }),
  ...(proposal.keepsAllocation && { KeepsAllocation: true }),
  ...(proposal.adoption.ids.length === 0 ? {} : { Adopts: proposal.adoption.ids.length }),
  ...(proposal.origin.stack &&
    'withdrawn' in proposal.origin.stack && { Withdrawn: proposal.origin.stack.withdrawn }),
  Warnings: proposal.warnings,
});

const plannedOf = (proposal: CommitProposal): GroupCommitResult => {
  const { origin, record, effects, stackRefusal } = proposal;
  // A plan without `--changed` may be the preview of a deployment, which asks nothing about edits. Its warnings name them.
  const question = origin.mark === undefined ? proposal.stackQuestion : proposal.question;
  return {
    ...committedOf(proposal),
    BasedOn: baseRevision(record),
    Effects: effects,
    ...(question !== undefined && { Question: question }),
    ...(stackRefusal !== undefined && { StackRefusal: stackRefusal }),
  };
};

/**
 * Writes the planned commit of one group. After a write conflict, it plans and checks the commit again. `allProposals` has the
 * plans of all groups for the cross-group checks, or is `'open'` if the commit is already recorded as accepted.
 */
export const commitOneGroup = async (
  runtime: Runtime,
  request: CommitRequest,
  first: CommitProposal,
  allProposals: readonly CommitProposal[] | 'open',
): Promise<GroupCommitResult> => {
  const { id } = first.parsed.spec;
  const written = specAsSent(request, first.parsed);
  let proposal = first;
  for (let tries = 1; ; tries += 1) {
    const before = storedResponseToRequest(proposal.record, request.requestId);
    if (before !== undefined) {
      await requestReconcilePass(runtime, id);
      return before as unknown as GroupCommitResult;
    }
    if (await isSupersededUpload(runtime, proposal.record, request.origin))
      return { ...committedOf(proposal), Plan: 'Noop', Changed: false };
    if (!isPreconditionMet(request.basis, proposal.record)) throw new GroupChangedMeanwhileError(id);
    const issues = [...groupCommitIssues(runtime, request, proposal)];
    if (tries > 1 && allProposals !== 'open') {
      const others = allProposals.filter((other) => other !== first);
      issues.push(...(await crossGroupIssues(runtime, [proposal], others)));
    }
    if (issues.length > 0) throw new InvalidInputError(issues);
    requireProposalsSigned([proposal]);
    requirePlansCurrent(request, [proposal]);
    requireCommitConfirmed(request, [proposal]);
    try {
      return await writeProposal(runtime, { ...request, origin: proposal.origin }, proposal);
    } catch (error) {
      if (!(error instanceof ConflictError) || tries >= MAX_ATTEMPTS) throw error;
      proposal = await proposeCommit(runtime, written, request.origin);
    }
  }
};

/** Records a document that changes no spec, because it still counts as the group's last document. */
const recordDocument = async (
  runtime: Runtime,
  request: CommitRequest,
  proposal: CommitProposal,
): Promise<void> => {
  const { record, documentSize: size } = proposal;
  if (record === undefined) return;
  const isNewSize = size !== undefined && size !== lastDocumentSize(record);
  const acknowledged = changeToClearResolvedProblems(proposal);
  const wakes = request.origin.mark !== undefined || Object.keys(acknowledged).length > 0;
  if (!isNewSize && !wakes) return;
  await runtime.store.command(
    record.id,
    {
      ...acknowledged,
      ...(isNewSize && { lastDocument: { size, declared: record.declared } }),
      ...changeToRecordAppliedFile(record, request.origin, specAsSent(request, proposal.parsed), {
        revision: record.revision,
        specHash: record.specHash,
      }),
      ...changeToStoreResponse(record, request.requestId, committedOf(proposal)),
    },
    { intent: record.intent },
  );
  if (wakes) await requestReconcilePass(runtime, record.id);
};

const writeProposal = async (
  runtime: Runtime,
  request: CommitRequest,
  proposal: CommitProposal,
): Promise<GroupCommitResult> => {
  const { record, revision, stored } = proposal;
  const committed = committedOf(proposal);
  const names = (request.naming ?? []).length > 0;
  const signedAt = newestSignatureTime(request.origin);
  const isSignedAnew = signedAt !== undefined && signedAt > (record?.signedAt ?? Number.NEGATIVE_INFINITY);
  const needsNoUploadMark = request.origin.upload === undefined || signedAt !== undefined;
  if (!proposal.changed && !names && !isSignedAnew && needsNoUploadMark) {
    await recordDocument(runtime, request, proposal);
    return committed;
  }
  const now = runtime.clock.now();
  const { id } = proposal.parsed.spec;
  await runtime.store.putSpec(revision.specHash, stored);
  const entry = historyEntryOf(runtime, request, revision, now);
  const change = await groupChangeForCommit(runtime, request, proposal, entry, committed);
  // Instance records that outlived an earlier group item reject writes with a lower fencing number than theirs. The current time
  // exceeds any such number, which counts reconcile passes, so it is a safe starting value.
  const fence = proposal.adoption.hasLeftovers ? now : 0;
  if (record === undefined) await runtime.store.create({ ...newGroup(id, entry, now), fence, ...change });
  else
    await runtime.store.command(
      id,
      { ...change, basedOn: record.revision },
      { intent: record.intent, ...sharedFieldsWriteCondition(record, change) },
    );
  const event = groupEvent(
    now,
    'group.committed',
    id,
    `revision ${revision.number}${signersOrExemptionText(request.origin)}: ${proposal.plan.replaceAll('\n', '; ')}`,
    {
      what: request.origin.name,
    },
  );
  await publishEvents(runtime, [event]);
  const acknowledges = Object.keys(changeToClearResolvedProblems(proposal)).length > 0;
  if (proposal.changed || names || request.origin.mark || acknowledges)
    await requestReconcilePass(runtime, id);
  return committed;
};

import { ConflictError, InvalidInputError } from '../../core/base/errors.js';
import type { Issue } from '../../core/base/issue.js';
import type { Json } from '../../core/base/json.js';
import { editionOf } from '../../core/group/fields.js';
import { groupEvent } from '../../core/group/group-event.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { newGroup } from '../../core/group/new-group.js';
import { baseRevision } from '../../core/revision/based-on.js';
import { lastDocumentSize } from '../../core/scaling/kept-size.js';
import type { Committed } from '../api-types.js';
import { publishEvents } from '../publish-events.js';
import type { Runtime } from '../runtime.js';
import { wakeGroup } from '../wake-group.js';
import { acknowledgedBy } from './acknowledge.js';
import { holdsFor, StaleBasisError } from './basis.js';
import { groupIssues, jointIssues } from './check-proposals.js';
import { answersWith, changeOf, documentFields, entryOf, writtenIn } from './commit-change.js';
import { type CommitRequest, requestFor } from './commit-request.js';
import { isOpen, openCommit } from './open-commit.js';
import { proposeAll } from './propose-all.js';
import { type Proposal, proposeCommit } from './propose-commit.js';
import { requireConfirmed } from './require-confirmed.js';
import { requirePlanned } from './require-planned.js';
import { newestSignature, requireSigned } from './require-signed.js';
import { admissionText } from './signed-record.js';
import { isApplied, isSupersededUpload } from './upload-order.js';
import { warnCannotJoin } from './warn-cannot-join.js';
import { warnUnmanaged } from './warn-unmanaged.js';
import { writeAll } from './write-all.js';

const MAX_ATTEMPTS = 4;

/**
 * Commits every group, or none if one is refused. A retry with the same request ID or upload resumes an interrupted commit:
 * groups that are already written return their stored answers.
 * @throws {InvalidInputError} with all mistakes of all groups. @throws {ConfirmationNeededError}
 */
export const commitGroups = async (
  runtime: Runtime,
  request: CommitRequest,
): Promise<readonly Committed[]> => {
  const proposed = await proposeAll(runtime, request);
  const first = await warnUnmanaged(runtime, await warnCannotJoin(runtime, proposed));
  const fresh = first.filter(({ record }) => !isRepeat(record, request));
  const restoresGroups = fresh.some(({ record, adoption }) => record === undefined && adoption.hasOwn);
  const own = ({ parsed }: Proposal) => requestFor({ ...request, restoresGroups }, parsed.spec.id);
  const joint = await jointIssues(runtime, fresh);
  const resumes = joint.length > 0 && (await isOpen(runtime, request.requestId, fresh));
  const issues = [
    ...fresh.flatMap((proposal) => groupIssues(runtime, own(proposal), proposal)),
    ...(resumes ? [] : joint),
  ];
  if (issues.length > 0)
    throw new InvalidInputError([...alreadyCommitted(first.length - fresh.length, first.length), ...issues]);
  // A proposal in the bucket is reviewed before it is signed.
  if (!request.pretend || (request.origin.strict && !request.origin.upload)) requireSigned(fresh);
  if (request.pretend) return first.map(plannedOf);
  requirePlanned(request.basedOn, fresh);
  requireConfirmed(request, fresh);
  // An upload needs no open commit: Lambda retries an interrupted one.
  const open = request.origin.upload === undefined ? await openCommit(runtime, fresh, request) : undefined;
  const whole = resumes || open !== undefined ? 'open' : fresh;
  return writeAll(
    runtime,
    first,
    (within, proposal) => commitOne(within, own(proposal), proposal, whole),
    open,
  );
};

/** Reports the groups that an earlier, interrupted attempt of this commit has written. */
const alreadyCommitted = (groups: number, all: number): readonly Issue[] =>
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
  answerTo(record, request.requestId) !== undefined || isApplied(record, request.origin);

export const answerTo = (record: GroupRecord | undefined, requestId: string | undefined): Json | undefined =>
  requestId === undefined ? undefined : record?.answers.find((kept) => kept.requestId === requestId)?.answer;

const committedOf = (proposal: Proposal): Committed => ({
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

const plannedOf = (proposal: Proposal): Committed => ({
  ...committedOf(proposal),
  BasedOn: baseRevision(proposal.record),
  ...(proposal.question !== undefined && { Question: proposal.question }),
});

/**
 * Writes one group's proposal. After a write conflict, it proposes and checks again. `whole` has the proposals of all groups of the
 * commit, unless the commit is open.
 */
export const commitOne = async (
  runtime: Runtime,
  request: CommitRequest,
  first: Proposal,
  whole: readonly Proposal[] | 'open',
): Promise<Committed> => {
  const { id } = first.parsed.spec;
  const written = writtenIn(request, first.parsed);
  let proposal = first;
  for (let tries = 1; ; tries += 1) {
    const before = answerTo(proposal.record, request.requestId);
    if (before !== undefined) {
      await wakeGroup(runtime, id);
      return before as unknown as Committed;
    }
    if (await isSupersededUpload(runtime, proposal.record, request.origin))
      return { ...committedOf(proposal), Plan: 'Noop', Changed: false };
    if (!holdsFor(request.basis, proposal.record)) throw new StaleBasisError(id);
    const issues = [...groupIssues(runtime, request, proposal)];
    if (tries > 1 && whole !== 'open') {
      const others = whole.filter((other) => other !== first);
      issues.push(...(await jointIssues(runtime, [proposal], others)));
    }
    if (issues.length > 0) throw new InvalidInputError(issues);
    requireSigned([proposal]);
    requirePlanned(request.basedOn, [proposal]);
    requireConfirmed(request, [proposal]);
    try {
      return await write(runtime, { ...request, origin: proposal.origin }, proposal);
    } catch (error) {
      if (!(error instanceof ConflictError) || tries >= MAX_ATTEMPTS) throw error;
      proposal = await proposeCommit(runtime, written, request.origin);
    }
  }
};

/** A document that changes nothing is still the last document. */
const recordDocument = async (
  runtime: Runtime,
  request: CommitRequest,
  proposal: Proposal,
): Promise<void> => {
  const { record, documentSize: size } = proposal;
  if (record === undefined) return;
  const isNewSize = size !== undefined && size !== lastDocumentSize(record);
  const acknowledged = acknowledgedBy(proposal);
  const wakes = request.origin.mark !== undefined || Object.keys(acknowledged).length > 0;
  if (!isNewSize && !wakes) return;
  await runtime.store.command(
    record.id,
    {
      ...acknowledged,
      ...(isNewSize && { lastDocument: { size, declared: record.declared } }),
      ...documentFields(record, request.origin, writtenIn(request, proposal.parsed), {
        revision: record.revision,
        specHash: record.specHash,
      }),
      ...answersWith(record, request.requestId, committedOf(proposal)),
    },
    { intent: record.intent },
  );
  if (wakes) await wakeGroup(runtime, record.id);
};

const write = async (runtime: Runtime, request: CommitRequest, proposal: Proposal): Promise<Committed> => {
  const { record, revision, stored } = proposal;
  const committed = committedOf(proposal);
  const names = (request.naming ?? []).length > 0;
  const signedAt = newestSignature(request.origin);
  const isSignedAnew = signedAt !== undefined && signedAt > (record?.signedAt ?? Number.NEGATIVE_INFINITY);
  const needsNoUploadMark = request.origin.upload === undefined || signedAt !== undefined;
  if (!proposal.changed && !names && !isSignedAnew && needsNoUploadMark) {
    await recordDocument(runtime, request, proposal);
    return committed;
  }
  const now = runtime.clock.now();
  const { id } = proposal.parsed.spec;
  await runtime.store.putSpec(revision.specHash, stored);
  const entry = entryOf(runtime, request, revision, now);
  const change = await changeOf(runtime, request, proposal, entry, committed);
  // Leftover records refuse a write with a lower fencing number than their own. No count of passes reaches the time.
  const fence = proposal.adoption.hasLeftovers ? now : 0;
  if (record === undefined) await runtime.store.create({ ...newGroup(id, entry, now), fence, ...change });
  else
    await runtime.store.command(
      id,
      { ...change, basedOn: record.revision },
      { intent: record.intent, ...editionOf(record, change) },
    );
  const event = groupEvent(
    now,
    'group.committed',
    id,
    `revision ${revision.number}${admissionText(request.origin)}: ${proposal.plan.replaceAll('\n', '; ')}`,
    {
      what: request.origin.name,
    },
  );
  await publishEvents(runtime, [event]);
  const acknowledges = Object.keys(acknowledgedBy(proposal)).length > 0;
  if (proposal.changed || names || request.origin.mark || acknowledges) await wakeGroup(runtime, id);
  return committed;
};

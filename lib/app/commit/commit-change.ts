import type { Instant } from '../../core/base/ids.js';
import type { InputIssue } from '../../core/base/issue.js';
import type { Json } from '../../core/base/json.js';
import type { GroupChange, RevisionChange } from '../../core/group/group-change.js';
import type { CommittedRevision, Freeze, GroupRecord } from '../../core/group/group-record.js';
import { applyLifecycleEvent } from '../../core/group/lifecycle.js';
import { type AppliedDocument, documentFingerprintOf } from '../../core/revision/applied-document.js';
import {
  recordStackResourceRequest,
  stackResourcesOf,
  UNKNOWN_STACK_RESOURCES,
} from '../../core/revision/stack-resources.js';
import { prependStackUpdate } from '../../core/revision/stack-updates.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { markVolumesForPerformanceReset } from '../../core/volumes/wanted-shape.js';
import type { ParsedSpec } from '../../ports/spec-parser.js';
import type { GroupCommitResult } from '../api-types.js';
import type { Runtime } from '../runtime.js';
import { changeToClearResolvedProblems } from './acknowledge.js';
import type { CommitRequest } from './commit-request.js';
import { whyItemTooLarge } from './item-room.js';
import type { CommitOrigin } from './origin.js';
import type { CommitProposal } from './propose-commit.js';
import { changeToStoreSignatureTime, uploadSequencers } from './signed-record.js';
import { storeRevertedDocument } from './store-document.js';

const MAX_STORED_ANSWERS = 16;

/** The change that a commit writes to its group's record. */
export const groupChangeForCommit = async (
  runtime: Runtime,
  request: CommitRequest,
  proposal: CommitProposal,
  entry: CommittedRevision,
  committed: GroupCommitResult,
): Promise<RevisionChange> => {
  const { record, parsed } = proposal;
  const fleet = await runtime.store.fleet();
  return {
    ...lifecycleChange(request, proposal, entry, runtime.clock.now()),
    fleetFreeze: fleet.freeze,
    ...markVolumesForPerformanceReset(record?.volumes, proposal.current, proposal.revision),
    ...changeToStoreResponse(record, request.requestId, committed),
    ...changeToRecordAppliedFile(record, request.origin, specAsSent(request, parsed), {
      revision: entry.number,
      specHash:
        (await storeRevertedDocument(runtime, request.origin, specAsSent(request, parsed))) ?? entry.specHash,
    }),
    ...changeToClearResolvedProblems(proposal),
    ...changeToStoreSignatureTime(record, request.origin),
    ...stackUpdatesAfter(request, record, entry),
    ...stackResourcesAfter(request, proposal, fleet.freeze),
    ...(restoresSpec(request, proposal, fleet.freeze) && { restored: true }),
  };
};

/**
 * Whether the commit restores a group whose record was lost, which shows in its adopting this control plane's own instances. An
 * empty group adopts nothing, so it counts as restored if the fleet is frozen and the same commit restores another group.
 */
const restoresSpec = (
  { origin, restoresGroups }: CommitRequest,
  { record, adoption }: CommitProposal,
  fleetFreeze: Freeze | undefined,
): boolean =>
  record === undefined &&
  (origin.mark ?? origin.stack) === undefined &&
  Boolean(adoption.hasOwn || (restoresGroups && fleetFreeze));

/**
 * Returns the change that records this document as the file last applied to the group, which the next `--changed` commit or upload
 * is compared with.
 */
export const changeToRecordAppliedFile = (
  record: GroupRecord | undefined,
  { name, mark, upload }: CommitOrigin,
  written: ParsedSpec,
  at: Pick<AppliedDocument, 'revision' | 'specHash'>,
): GroupChange => {
  const followed = record?.restored && { restored: undefined };
  if (upload === undefined) return mark === undefined ? {} : { ...followed, applied: { ...mark, ...at } };
  const document = { ...documentFingerprintOf(written.properties), ...at };
  return {
    ...followed,
    upload: { ...uploadSequencers(record, upload), allocation: written.spec.allocation, document },
    applied: { ...document, file: name },
  };
};

/**
 * Returns the change that records a stack's request. It is written together with the revision, so that the stack's rollback knows
 * what was committed.
 */
const stackUpdatesAfter = (
  { origin: { stack } }: CommitRequest,
  record: GroupRecord | undefined,
  { specHash, at }: CommittedRevision,
): GroupChange => {
  if (stack === undefined) return {};
  if ('remaining' in stack) return { stackUpdates: stack.remaining };
  const known = record?.watch === 'destroyed' ? undefined : record;
  const before = known?.watch === 'watched' && {
    before: { number: known.revision, specHash: known.specHash },
  };
  return {
    stackUpdates: prependStackUpdate(known?.stackUpdates, {
      ...stack.update,
      committed: specHash,
      at,
      ...before,
    }),
  };
};

/**
 * Returns the change that records which CloudFormation resources declare the group after the commit. A new group starts with none,
 * but they count as unknown if a stack's request names no resource, or if the group is restored after the loss of its record. A
 * restore is recognized by its adopting this control plane's instances or, for an empty group, by a frozen fleet.
 */
const stackResourcesAfter = (
  { origin: { stack } }: CommitRequest,
  { record, adoption }: CommitProposal,
  fleetFreeze: Freeze | undefined,
): GroupChange => {
  const declaration = stack && 'update' in stack ? stack.declaration : undefined;
  const exists = record !== undefined && record.watch !== 'destroyed';
  const isRestored = record === undefined && (adoption.hasOwn || (fleetFreeze !== undefined && !stack));
  const initial = isRestored || (stack && !declaration) ? UNKNOWN_STACK_RESOURCES : [];
  if (exists && !declaration) return {};
  const before = exists ? stackResourcesOf(record) : initial;
  return { stackResources: declaration ? recordStackResourceRequest(before, declaration) : before };
};

/** The commit's entry in the history. */
export const historyEntryOf = (
  runtime: Runtime,
  request: CommitRequest,
  revision: Revision,
  now: Instant,
): CommittedRevision => ({
  number: revision.number,
  specHash: revision.specHash,
  configHash: revision.spec.configHash,
  at: now,
  ...(request.origin.reverts ? { origin: 'rollback', reverts: true } : { origin: request.origin.name }),
  ...(runtime.by === undefined ? {} : { by: runtime.by }),
  ...(request.origin.restores === undefined ? {} : { restores: request.origin.restores }),
  ...(request.origin.name === 'rollback' && request.origin.stack && { ofStack: true }),
  ...(request.origin.keepsMax && { keepsMax: true }),
  ...(request.origin.edited || request.origin.fromEditor ? { edited: true } : {}),
  ...(request.message === undefined ? {} : { message: request.message }),
  ...request.origin.admission,
});

const lifecycleChange = (
  { origin, naming }: CommitRequest,
  {
    record,
    before,
    adoption,
    revision,
    rolls,
    rolledBackTo,
    looksUp,
    fallbackLimit,
    barredConfigs,
    restoredFrom,
    documentSize,
  }: CommitProposal,
  entry: CommittedRevision,
  now: Instant,
): RevisionChange =>
  applyLifecycleEvent(
    record,
    {
      kind: 'committed',
      entry,
      revision,
      before,
      admission: origin.again ? undefined : origin.admission,
      restart: origin.restart === true,
      rolls,
      rolledBackTo,
      looksUp,
      documentSize,
      fallbackLimit,
      barredConfigs,
      restoredFrom,
      adopts: [...adoption.ids, ...(adoption.ending ?? [])],
      naming,
    },
    now,
  );

/** Refuses a commit that leaves too little space in its group's item. A revision that was stored before is not refused. */
export const groupItemSizeIssues = (
  runtime: Runtime,
  request: CommitRequest,
  proposal: CommitProposal,
): readonly InputIssue[] => {
  const { record, before, parsed, revision } = proposal;
  const { id } = parsed.spec;
  if (request.origin.again && request.naming === undefined) return [];
  const entry = historyEntryOf(runtime, request, revision, runtime.clock.now());
  const claims = lifecycleChange(request, proposal, entry, entry.at);
  const message = whyItemTooLarge(
    id,
    { group: record ?? {}, revision: before },
    { group: { ...record, ...claims }, revision },
  );
  return message === undefined ? [] : [{ path: `groups.${id}`, message }];
};

/**
 * Returns the group's spec as the caller sent it. `parsed` may differ from it, because it can keep the size or the encryption
 * setting of the current revision.
 */
export const specAsSent = (request: CommitRequest, parsed: ParsedSpec): ParsedSpec =>
  request.specs.find((sent) => sent.spec.id === parsed.spec.id) ?? parsed;

/**
 * Returns the change that stores a request's response in the group's record, so that a retry with the same request ID gets the same
 * response.
 */
export const changeToStoreResponse = (
  record: GroupRecord | undefined,
  requestId: string | undefined,
  answer: unknown,
): GroupChange =>
  requestId === undefined
    ? {}
    : {
        answers: [{ requestId, answer: answer as Json }, ...(record?.answers ?? [])].slice(
          0,
          MAX_STORED_ANSWERS,
        ),
      };

import type { Instant } from '../../core/base/ids.js';
import type { Issue } from '../../core/base/issue.js';
import type { Json } from '../../core/base/json.js';
import type { GroupChange, RevisionChange } from '../../core/group/group-change.js';
import type { CommittedRevision, GroupRecord } from '../../core/group/group-record.js';
import { lifecycle } from '../../core/group/lifecycle.js';
import { withStackUpdate } from '../../core/revision/stack-updates.js';
import type { Revision } from '../../core/spec/group-spec.js';
import type { ParsedSpec } from '../../ports/spec-parser.js';
import type { Committed } from '../api-types.js';
import type { Runtime } from '../runtime.js';
import type { CommitRequest } from './commit-request.js';
import { lackOfRoom } from './item-room.js';
import type { Proposal } from './propose-commit.js';
import { signedAtOf, uploadMark } from './signed-record.js';

const ANSWERS_KEPT = 16;

/** The change that a commit writes to its group's record. */
export const changeOf = async (
  runtime: Runtime,
  request: CommitRequest,
  proposal: Proposal,
  entry: CommittedRevision,
  committed: Committed,
): Promise<RevisionChange> => {
  const { record, parsed } = proposal;
  const upload = request.origin.upload;
  const fleet = await runtime.store.fleet();
  return {
    ...lifecycleChange(request, proposal, entry, runtime.clock.now()),
    fleetFreeze: fleet.freeze,
    ...(upload === undefined
      ? {}
      : { upload: { ...uploadMark(record, upload), allocation: declaredBy(request, parsed) } }),
    ...answersWith(record, request.requestId, committed),
    ...appliedAt(request, entry.number),
    ...signedAtOf(record, request.origin),
    ...stackUpdatesAfter(request, record, entry),
  };
};

export const appliedAt = ({ origin: { mark } }: CommitRequest, revision: number): GroupChange =>
  mark === undefined ? {} : { applied: { ...mark, revision } };

/** A stack's request is recorded in the same write as its revision, so that its rollback knows what was committed. */
const stackUpdatesAfter = (
  { origin: { stack } }: CommitRequest,
  record: GroupRecord | undefined,
  { specHash }: CommittedRevision,
): GroupChange => {
  if (stack === undefined) return {};
  if ('remaining' in stack) return { stackUpdates: stack.remaining };
  const known = record?.watch === 'destroyed' ? undefined : record;
  const before = known?.watch === 'watched' && {
    before: { number: known.revision, specHash: known.specHash },
  };
  return {
    stackUpdates: withStackUpdate(known?.stackUpdates, { ...stack.update, committed: specHash, ...before }),
  };
};

/** The commit's entry in the history. */
export const entryOf = (
  runtime: Runtime,
  request: CommitRequest,
  revision: Revision,
  now: Instant,
): CommittedRevision => ({
  number: revision.number,
  specHash: revision.specHash,
  configHash: revision.spec.configHash,
  at: now,
  origin: request.origin.name,
  ...(runtime.by === undefined ? {} : { by: runtime.by }),
  ...(request.origin.restores === undefined ? {} : { restores: request.origin.restores }),
  ...(request.origin.edited || request.origin.fromEditor ? { edited: true } : {}),
  ...(request.message === undefined ? {} : { message: request.message }),
  ...request.origin.admission,
});

const lifecycleChange = (
  { origin, naming }: CommitRequest,
  { record, before, adoption, revision, rolls, looksUp, fallbackLimit, documentSize }: Proposal,
  entry: CommittedRevision,
  now: Instant,
): RevisionChange =>
  lifecycle(
    record,
    {
      kind: 'committed',
      entry,
      revision,
      before,
      admission: origin.again ? undefined : origin.admission,
      restart: origin.restart === true,
      rolls,
      looksUp,
      documentSize,
      fallbackLimit,
      adopts: [...adoption.ids, ...(adoption.ending ?? [])],
      naming,
    },
    now,
  );

/** Refuses a commit that leaves its group's item too little room. A revision that was stored before is not refused. */
export const roomIssues = (
  runtime: Runtime,
  request: CommitRequest,
  proposal: Proposal,
): readonly Issue[] => {
  const { record, before, parsed, revision } = proposal;
  const { id } = parsed.spec;
  if (request.origin.again && request.naming === undefined) return [];
  const entry = entryOf(runtime, request, revision, runtime.clock.now());
  const claims = lifecycleChange(request, proposal, entry, entry.at);
  const message = lackOfRoom(
    id,
    { group: record ?? {}, revision: before },
    { group: { ...record, ...claims }, revision },
  );
  return message === undefined ? [] : [{ path: `groups.${id}`, message }];
};

/** The Allocation in the file. The committed one differs when a later scale is kept. */
const declaredBy = (request: CommitRequest, parsed: ParsedSpec) =>
  (request.specs.find((asked) => asked.spec.id === parsed.spec.id) ?? parsed).spec.allocation;

/** Prepends an answer to the stored ones, which make retries of a request idempotent. */
export const answersWith = (
  record: GroupRecord | undefined,
  requestId: string | undefined,
  answer: unknown,
): GroupChange =>
  requestId === undefined
    ? {}
    : { answers: [{ requestId, answer: answer as Json }, ...(record?.answers ?? [])].slice(0, ANSWERS_KEPT) };

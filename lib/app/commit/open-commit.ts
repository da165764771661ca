import { forEachConcurrently, mapConcurrently } from '../../core/base/in-flight.js';
import type { UnfinishedGroupsCommit } from '../../ports/group-store.js';
import type { Runtime } from '../runtime.js';
import { specAsSent } from './commit-change.js';
import type { CommitRequest } from './commit-request.js';
import type { CommitProposal } from './propose-commit.js';
import { storeRevertedDocument } from './store-document.js';

/** The maximum number of concurrent writes in one commit. */
export const COMMIT_WRITES_AT_ONCE = 25;

/** The margin that is added to a function's timeout, during which its writes may still arrive. */
export const LATE_WRITE_MARGIN_MS = 10_000;

/**
 * The time allowed for a commit's writes, after which `finishInterruptedCommit` writes the remaining groups. The original writer
 * may still be running then, which is safe because both write conditionally.
 */
const WRITING_MS = 60_000;

/** Records a commit of several groups before the first write, so that it can be finished after a crash. One group needs no record. */
export const recordCommitBeforeWrites = async (
  runtime: Runtime,
  proposals: readonly CommitProposal[],
  request: CommitRequest,
): Promise<UnfinishedGroupsCommit | undefined> => {
  const { origin, requestId, message, signed, marks } = request;
  const changing = proposals.filter(({ changed }) => changed);
  if (changing.length < 2) return undefined;
  await forEachConcurrently(COMMIT_WRITES_AT_ONCE, changing, ({ revision, stored }) =>
    runtime.store.putSpec(revision.specHash, stored),
  );
  const documents = await mapConcurrently(COMMIT_WRITES_AT_ONCE, changing, (it) =>
    storeRevertedDocument(runtime, it.origin, specAsSent(request, it.parsed)),
  );
  const startedAt = runtime.clock.now();
  const admissions = [
    ...new Set(changing.flatMap(({ parsed }) => signed?.get(parsed.spec.id)?.admission ?? [])),
  ];
  const fileOf = ({ spec }: CommitProposal['parsed']) => {
    const admission = signed?.get(spec.id)?.admission;
    return admission === undefined ? {} : { file: admissions.indexOf(admission) };
  };
  // The stored fingerprint omits the file name, because the names of a thousand groups might not fit into the DynamoDB item. The
  // next commit stores them.
  const markOf = ({ spec }: CommitProposal['parsed']) => {
    const mark = marks?.get(spec.id);
    return mark && { mark: { allocation: mark.allocation, rest: mark.rest } };
  };
  const commit: UnfinishedGroupsCommit = {
    origin: origin.name,
    ...(origin.admission === undefined ? {} : { admission: origin.admission }),
    ...(admissions.length === 0 ? {} : { admissions }),
    ...(requestId === undefined ? {} : { requestId }),
    ...(message === undefined ? {} : { message }),
    ...(runtime.by === undefined ? {} : { by: runtime.by }),
    id: runtime.random.id(),
    startedAt,
    until: startedAt + WRITING_MS + LATE_WRITE_MARGIN_MS,
    groups: changing.map(
      (
        { parsed, record, revision, fallbackLimit, barredConfigs, documentSize, origin: { reverts } },
        at,
      ) => ({
        id: parsed.spec.id,
        specHash: revision.specHash,
        before: record?.revision ?? 0,
        ...(record === undefined ? {} : { watch: record.watch }),
        ...(documentSize === undefined ? {} : { documentSize }),
        ...((fallbackLimit ?? barredConfigs) === undefined ? {} : { limitsFallback: true as const }),
        ...(reverts === undefined ? {} : { reverts: true as const }),
        ...(documents[at] && { document: documents[at] }),
        ...fileOf(parsed),
        ...markOf(parsed),
      }),
    ),
  };
  await runtime.store.putOpenCommit(commit.id, commit);
  return commit;
};

/** Whether an earlier attempt of this request has already recorded an unfinished commit that includes every change in `proposals`. */
export const isCommitAlreadyRecorded = async (
  runtime: Runtime,
  requestId: string | undefined,
  proposals: readonly CommitProposal[],
): Promise<boolean> => {
  if (requestId === undefined) return false;
  const open = (await runtime.store.openCommits()).find((commit) => commit.requestId === requestId);
  const specs = new Map(open?.groups.map(({ id, specHash }) => [id, specHash]));
  return (
    open !== undefined &&
    proposals.every(({ changed, revision }) => !changed || specs.get(revision.spec.id) === revision.specHash)
  );
};

import { HoldfastError } from '../../core/base/errors.js';
import { mapConcurrently } from '../../core/base/in-flight.js';
import type { UnfinishedGroupsCommit } from '../../ports/group-store.js';
import type { LambdaInvocation, Runtime } from '../runtime.js';
import { type CommitPrecondition, isPreconditionMet } from './basis.js';
import { commitOneGroup } from './commit-groups.js';
import { COMMIT_WRITES_AT_ONCE, LATE_WRITE_MARGIN_MS } from './open-commit.js';
import { type CommitProposal, proposeCommit } from './propose-commit.js';
import { runtimeWithSharedReads } from './shared-reads.js';
import { isTransientWriteError, writeAllGroupsOfCommit } from './write-all.js';

/** After this long, an unfinished commit is too stale to retry. */
const GIVE_UP_AFTER_MS = 24 * 3600_000;

/** Writes the remaining groups of a commit whose function was interrupted. It skips groups that were committed since. Idempotent. */
export const finishInterruptedCommit = async (
  own: Runtime,
  id: string,
  invocation: LambdaInvocation,
): Promise<void> => {
  const { store, clock, log } = own;
  const commit = (await store.openCommits()).find((open) => open.id === id);
  if (commit === undefined || clock.now() < commit.until) return;
  const runtime: Runtime = commit.by === undefined ? own : { ...own, by: commit.by };
  await store.putOpenCommit(id, { ...commit, until: invocation.deadline + LATE_WRITE_MARGIN_MS });
  const shared = runtimeWithSharedReads(
    runtime,
    commit.groups.map((group) => group.id),
  );
  const left = (
    await mapConcurrently(COMMIT_WRITES_AT_ONCE, commit.groups, (group) =>
      proposeAgain(shared, commit, group),
    )
  ).flat();
  const bases = new Map(commit.groups.map((group) => [group.id, basisOf(group)]));
  try {
    await writeAllGroupsOfCommit(runtime, left, (within, proposal) => {
      const basis = bases.get(proposal.parsed.spec.id) ?? { revision: 0 };
      const request = {
        specs: [proposal.parsed],
        pretend: false,
        confirm: true,
        basis,
        message: commit.message,
      };
      const requestId = commit.requestId === undefined ? {} : { requestId: commit.requestId };
      return commitOneGroup(
        within,
        {
          ...request,
          ...requestId,
          origin: originOf(
            commit,
            proposal.stored,
            (proposal.fallbackLimit ?? proposal.barredConfigs) && true,
          ),
        },
        proposal,
        'open',
      );
    });
    log.info('an interrupted commit was completed', { commit: id, written: left.length });
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    if (isTransientWriteError(error) && clock.now() - commit.startedAt < GIVE_UP_AFTER_MS) throw error;
    log.warn('an interrupted commit was partly applied', { commit: id, error: error.message });
  }
  await store.putOpenCommit(id, undefined);
};

const originOf = (
  commit: UnfinishedGroupsCommit,
  { id, pins }: CommitProposal['stored'],
  limitsFallback?: true,
) => {
  const { file, documentSize, mark, reverts, document } =
    commit.groups.find((group) => group.id === id) ?? {};
  const admission = file === undefined ? commit.admission : commit.admissions?.[file];
  return {
    name: commit.origin,
    limitsFallback,
    mark,
    ...(admission === undefined ? {} : { admission }),
    pins,
    resumed: { documentSize, reverts, document },
    ...(document && { keepsMax: true as const }),
    says: ['Written later: the function of this commit was cut off'],
  };
};

const basisOf = ({ before, watch }: UnfinishedGroupsCommit['groups'][number]): CommitPrecondition => ({
  revision: before,
  ...(watch === undefined ? {} : { watch }),
});

/**
 * Plans the commit of one group of an interrupted commit again. Returns nothing if the group already has this spec, or was
 * committed, unwatched or destroyed since.
 */
const proposeAgain = async (
  runtime: Runtime,
  commit: UnfinishedGroupsCommit,
  group: UnfinishedGroupsCommit['groups'][number],
): Promise<readonly CommitProposal[]> => {
  const { id, specHash } = group;
  const record = await runtime.store.read(id);
  const isWritten = record?.watch === 'watched' && record.specHash === specHash;
  if (isWritten || !isPreconditionMet(basisOf(group), record)) return [];
  const stored = await runtime.store.spec(id, specHash);
  const parsed = stored && runtime.parser.group(id, stored.properties, true);
  if (stored === undefined || !parsed?.ok) {
    runtime.log.warn('a spec of a commit that was cut off cannot be read', { group: id, commit: commit.id });
    return [];
  }
  // Dry runs are skipped, because they were made before the commit was accepted.
  const functions = { ...runtime.functions, call: async () => [] };
  return [
    await proposeCommit(
      { ...runtime, functions },
      parsed.value,
      originOf(commit, stored, group.limitsFallback),
    ),
  ];
};

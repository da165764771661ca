import { InvalidInputError } from '../../core/base/errors.js';
import { mapConcurrently } from '../../core/base/in-flight.js';
import { isIpv4 } from '../../core/base/ip-range.js';
import type { InputIssue } from '../../core/base/issue.js';
import type { Runtime } from '../runtime.js';
import { type CommitRequest, commitRequestForGroup } from './commit-request.js';
import { type CommitProposal, proposeCommit } from './propose-commit.js';
import { runtimeWithSharedReads } from './shared-reads.js';

/** The number of groups whose commits are planned concurrently. Planning one group mostly waits for a few reads. */
const PROPOSALS_AT_ONCE = 16;

/**
 * Plans the commit of each group concurrently, and writes nothing.
 * @throws {InvalidInputError} with the errors of all groups, if any of them cannot be planned.
 */
export const planCommitOfAllGroups = async (
  runtime: Runtime,
  request: CommitRequest,
): Promise<readonly CommitProposal[]> => {
  const { specs } = request;
  const ids = specs.map(({ spec }) => spec.id);
  const pets = specs.flatMap(({ spec: { allocation } }) =>
    allocation.kind === 'size' ? [] : allocation.logicalIds,
  );
  const shared = specs.length > 1 ? runtimeWithSharedReads(runtime, ids, pets.filter(isIpv4)) : runtime;
  const outcomes = await mapConcurrently(
    PROPOSALS_AT_ONCE,
    specs,
    async (parsed): Promise<CommitProposal | readonly InputIssue[]> => {
      try {
        return await proposeCommit(shared, parsed, commitRequestForGroup(request, parsed.spec.id).origin);
      } catch (error) {
        if (error instanceof InvalidInputError) return error.issues;
        throw error;
      }
    },
  );
  const proposals = outcomes.flatMap((outcome) => ('plan' in outcome ? [outcome] : []));
  if (proposals.length === outcomes.length) return proposals;
  throw new InvalidInputError(outcomes.flatMap((outcome) => ('plan' in outcome ? outcome.issues : outcome)));
};

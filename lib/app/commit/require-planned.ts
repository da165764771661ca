import { HoldfastError } from '../../core/base/errors.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { type BaseRevisionsByGroup, baseRevision } from '../../core/revision/based-on.js';
import { truncatedListText } from '../../core/text/first-of.js';
import { plural } from '../../core/text/plural.js';
import type { CommitProposal } from './propose-commit.js';

/** The user must confirm the plan in the message. Nothing was changed. A confirmed request sends `basedOn` back. */
export class ConfirmationNeededError extends HoldfastError {
  readonly basedOn: BaseRevisionsByGroup;
  constructor(message: string, basedOn: BaseRevisionsByGroup) {
    super('ConfirmationNeeded', message);
    this.basedOn = basedOn;
  }
}

export const baseRevisionsOf = (proposals: readonly CommitProposal[]): BaseRevisionsByGroup =>
  Object.fromEntries(proposals.map(({ parsed, record }) => [parsed.spec.id, baseRevision(record)]));

const MAX_LISTED = 10;

const staleText = (id: string, plan: readonly string[]): string => {
  const changed = `group "${id}" was changed after the plan was made, so nothing was done`;
  return plan.length === 0 ? changed : `${changed}. The plan is now: ${plan.join('; ')}`;
};

const linesOf = ({ plan, destroys, question }: CommitProposal): readonly string[] => [
  ...plan.split('\n'),
  ...(destroys > 0 ? [`that terminates ${plural(destroys, 'instance')} at once`] : []),
  ...(question === undefined || plan.includes(question) ? [] : [question]),
];

/**
 * Checks that each group still has the revision that the user's plan was made for.
 * @throws {ConfirmationNeededError} with the new plans.
 */
export const requirePlansCurrent = (
  basedOn: BaseRevisionsByGroup | undefined,
  proposals: readonly CommitProposal[],
): void => {
  if (basedOn === undefined) return;
  const stale = proposals
    .filter(({ parsed, record }) => basedOn[parsed.spec.id] !== baseRevision(record))
    .map((proposal) => staleText(proposal.parsed.spec.id, linesOf(proposal)));
  if (stale.length > 0)
    throw new ConfirmationNeededError(truncatedListText(stale, MAX_LISTED), baseRevisionsOf(proposals));
};

/**
 * Refuses a command other than a commit if the group has changed since the user saw its plan. `plan` has the lines of the new plan,
 * for the error message.
 */
export const requireGroupPlanCurrent = (
  basedOn: BaseRevisionsByGroup | undefined,
  record: GroupRecord,
  plan: readonly string[] = [],
): void => {
  const revision = baseRevision(record);
  if (basedOn === undefined || basedOn[record.id] === revision) return;
  throw new ConfirmationNeededError(staleText(record.id, plan), { [record.id]: revision });
};

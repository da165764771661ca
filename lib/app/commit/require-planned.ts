import { contentHash } from '../../core/base/content-hash.js';
import { HoldfastError } from '../../core/base/errors.js';
import type { InputIssue } from '../../core/base/issue.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import {
  type BaseRevisionsByGroup,
  baseRevision,
  exceedsShownEffects,
  type PlanEffects,
  type PlanEffectsByGroup,
} from '../../core/revision/based-on.js';
import { truncatedListText } from '../../core/text/first-of.js';
import { plural } from '../../core/text/plural.js';
import type { CommitProposal } from './propose-commit.js';

/** The revisions and the effects of a plan, which a request repeats to confirm that plan. */
export interface ShownPlan {
  readonly basedOn?: BaseRevisionsByGroup | undefined;
  readonly effects?: PlanEffectsByGroup | undefined;
}

/**
 * The user must confirm the plan in the message. Nothing was changed. `issues` has the consequences that a script should settle in
 * its document, because `Confirm` would accept all others too.
 */
export class ConfirmationNeededError extends HoldfastError {
  readonly plan: ShownPlan;
  readonly issues: readonly InputIssue[];
  constructor(message: string, plan: ShownPlan, issues: readonly InputIssue[] = []) {
    super('ConfirmationNeeded', message);
    this.plan = plan;
    this.issues = issues;
  }
}

const RISK_HASH_LENGTH = 12;

/** Returns a plan's effects. Each risk is a text that stays the same for as long as its consequence does. */
export const planEffects = ({
  terminates = 0,
  replaces = 0,
  risks = [],
}: {
  readonly terminates?: number;
  readonly replaces?: number;
  readonly risks?: readonly string[];
}): PlanEffects => ({
  Terminates: terminates,
  Replaces: replaces,
  Risks: [...new Set(risks)].map((risk) => contentHash(risk).slice(0, RISK_HASH_LENGTH)),
});

export const shownPlanOf = (proposals: readonly CommitProposal[]): ShownPlan => ({
  basedOn: Object.fromEntries(proposals.map(({ parsed, record }) => [parsed.spec.id, baseRevision(record)])),
  effects: Object.fromEntries(proposals.map(({ parsed, effects }) => [parsed.spec.id, effects])),
});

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

const isStale = (
  { basedOn, effects }: ShownPlan,
  id: string,
  record: GroupRecord | undefined,
  now: PlanEffects | undefined,
): boolean => {
  const shown = effects?.[id];
  return (
    (basedOn !== undefined && basedOn[id] !== baseRevision(record)) ||
    (shown !== undefined && now !== undefined && exceedsShownEffects(now, shown))
  );
};

/**
 * Checks that each group still has the revision that the user's plan was made for, and that the commit does no more than that plan.
 * @throws {ConfirmationNeededError} with the new plans.
 */
export const requirePlansCurrent = (shown: ShownPlan, proposals: readonly CommitProposal[]): void => {
  const stale = proposals
    .filter(({ parsed, record, effects }) => isStale(shown, parsed.spec.id, record, effects))
    .map((proposal) => staleText(proposal.parsed.spec.id, linesOf(proposal)));
  if (stale.length > 0)
    throw new ConfirmationNeededError(truncatedListText(stale, MAX_LISTED), shownPlanOf(proposals));
};

/**
 * Refuses a command other than a commit if the group has changed since the user saw its plan, or if its effects have grown. `plan`
 * has the lines of the new plan, for the error message.
 */
export const requireGroupPlanCurrent = (
  basedOn: BaseRevisionsByGroup | undefined,
  record: GroupRecord,
  plan: readonly string[] = [],
  effects?: { readonly shown: PlanEffectsByGroup | undefined; readonly now: PlanEffects },
): void => {
  const { id } = record;
  if (!isStale({ basedOn, effects: effects?.shown }, id, record, effects?.now)) return;
  throw new ConfirmationNeededError(staleText(id, plan), {
    basedOn: { [id]: baseRevision(record) },
    effects: effects && { [id]: effects.now },
  });
};

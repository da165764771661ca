import type { ActionConsent, ActionResult, ConsoleAction, PlanView } from '../../protocol.js';
import { postAction, readWithProgress, showActionOutcome } from './act.js';
import { type ConfirmationPrompt, openConfirmation } from './dialogs.js';
import { showNotification, showProgressUntilSettled } from './notes.js';

type Confirmable = Extract<
  ConsoleAction,
  { kind: 'commit' | 'scale' | 'rollback' | 'restart' | 'replace' | 'restore' }
>;

interface Running extends Pick<ConfirmationPrompt, 'verb' | 'onCancel'> {
  /** The plans that the user has seen. */
  readonly plans: readonly PlanView[];
  /** The user has typed the group's name already. */
  readonly isTyped?: boolean;
  /** Shows the current plan. */
  readonly planAgain: () => unknown;
  readonly onDone?: () => void;
  /** Shows the outcome of an action that goes on after the control plane has accepted it. */
  readonly follow?: ((result: ActionResult) => void) | undefined;
}

const consentToPlans = (plans: readonly PlanView[]): ActionConsent => {
  const effects = plans.flatMap(({ group, effects }) => (effects === undefined ? [] : [[group, effects]]));
  return {
    basedOn: Object.fromEntries(
      plans.flatMap(({ group, basedOn }) => (basedOn === undefined ? [] : [[group, basedOn]])),
    ),
    ...(effects.length > 0 && { effects: Object.fromEntries(effects) }),
  };
};

/**
 * Returns the group names that the user must type to confirm: those of the groups whose plan exceeds their disruption budget, or
 * else that of the first group that changes.
 */
const namesToType = (plans: readonly PlanView[]): string => {
  const heavy = plans.filter(({ destroys }) => destroys > 0);
  const named = heavy.length > 0 ? heavy : plans.filter(({ changed }) => changed).slice(0, 1);
  return named.map(({ group }) => group).join(' ');
};

/**
 * Runs an action, provided that the plan which the user saw is still current. Otherwise it shows the new plan; if the control plane
 * needs a confirmation, it asks the user.
 * @returns whether the action has run.
 */
export const runPlannedAction = async (action: Confirmable, running: Running): Promise<boolean> => {
  const { plans, verb, isTyped, planAgain, onDone, onCancel, follow } = running;
  const answer = await showProgressUntilSettled(postAction({ ...action, ...consentToPlans(plans) }));
  if (!answer.ok && answer.error.isStale) {
    await planAgain();
    showNotification(
      'Nothing was done, because a group was changed after the plan was made. Review the new plan.',
      true,
    );
    return false;
  }
  if (!answer.ok && answer.error.code === 'ConfirmationNeeded' && !action.confirm) {
    openConfirmation({
      title: `${verb} anyway?`,
      lines: [answer.error.message],
      verb,
      ...(!isTyped && { typed: namesToType(plans) }),
      run: () => runPlannedAction({ ...action, confirm: true }, running),
      onCancel,
    });
    return false;
  }
  if (!answer.ok) return showActionOutcome(answer);
  onDone?.();
  if (follow) follow(answer.result);
  else showActionOutcome(answer);
  return true;
};

/** Shows the plan of an action, and runs it once the user has typed the group's name. */
export const confirmPlannedAction = async (
  action: Exclude<Confirmable, { kind: 'commit' }>,
  question: Pick<ConfirmationPrompt, 'title' | 'lines' | 'verb'>,
  follow?: Running['follow'],
): Promise<void> => {
  const result = await readWithProgress({ ...action, pretend: true });
  if (result === undefined) return;
  const plans = result.kind === 'plans' ? result.plans : [];
  const planAgain = () => confirmPlannedAction(action, question, follow);
  openConfirmation({
    ...question,
    plans,
    typed: action.group,
    run: () => runPlannedAction(action, { plans, verb: question.verb, isTyped: true, planAgain, follow }),
  });
};

export const confirmRollback = (group: string, revision?: number): Promise<void> =>
  confirmPlannedAction(
    { kind: 'rollback', group, ...(revision === undefined ? {} : { revision }) },
    {
      title: `Roll ${group} back${revision === undefined ? '' : ` to revision ${revision}`}?`,
      lines: [],
      verb: 'Roll back',
    },
  );

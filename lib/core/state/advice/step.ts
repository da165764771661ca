import type { Instant } from '../../base/ids.js';
import type { BlockedTerminationTexts, StatusReport } from '../../group/group-status.js';
import type { CauseDetailsByKind, CauseKind, CommonCauseDetails } from '../../problem/cause.js';
import type { Problem } from '../../problem/problem.js';

/** One thing that an operator can do about a problem. */
export interface AdviceStep {
  /**
   * What the operator does. `wait` and `inspect` change nothing, `edit` changes the group's config, and `account` changes a
   * resource outside Holdfast.
   */
  readonly kind: 'wait' | 'inspect' | 'command' | 'edit' | 'account';
  readonly does: string;
  readonly command?: string;
  /** The config key that an `edit` step changes, or the resource that an `account` step changes. */
  readonly target?: string;
  /** The end of a `wait`, if it is known. */
  readonly until?: Instant;
  /** The step continues the one before it. Any other remedy after the first is an alternative. */
  readonly isNext?: true;
  /** Set if the step can lose data. Such a step is never the first. */
  readonly risk?: { readonly precondition: string; readonly loses: string; readonly keepsVolumes?: true };
}

/** The facts that the advice for any cause can use. */
export interface AdviceContext
  extends CommonCauseDetails,
    Pick<Problem, 'instance' | 'canRollBack'>,
    Pick<StatusReport, 'cluster'> {
  readonly group: string;
  /** The group's instance plugin; absent for EC2. */
  readonly plugin?: string;
  /** The control plane accepts only signed documents. */
  readonly needsSignatures?: boolean | undefined;
  /** A stack declares the group. */
  readonly inStack?: boolean | undefined;
  readonly now: Instant;
  readonly kept?: BlockedTerminationTexts | undefined;
  /** The advice for the underlying cause of a rollout's problem. */
  readonly because?: readonly AdviceStep[] | undefined;
  /** Earlier steps of the same advice must first bring members back, so waiting alone may not be enough. */
  readonly isBlocked?: boolean;
}

/** A problem's cause of one of these kinds, merged with the facts about its group that the advice needs. */
export type CauseWithAdviceContext<Kind extends CauseKind> = {
  [Each in Kind]: { readonly kind: Each } & AdviceContext & CauseDetailsByKind[Each];
}[Kind];

/** The facts for advice that are the same for all problems of a group. */
export type GroupAdviceContext = Pick<
  AdviceContext,
  'group' | 'plugin' | 'now' | 'needsSignatures' | 'kept' | 'cluster' | 'inStack'
>;

/** Steps, safest first. A step that does not apply is `undefined` or `false`. */
export type OptionalAdviceSteps = readonly (AdviceStep | undefined | false)[];

/** The steps for each kind of cause. */
export type AdviceByCause<Kind extends CauseKind> = {
  readonly [Each in Kind]: (incident: CauseWithAdviceContext<Each>) => OptionalAdviceSteps;
};

export const adviceToRunCommand = (command: string, does: string): AdviceStep => ({
  kind: 'command',
  command: `holdfast ${command}`,
  does,
});

export const asFollowUpStep = (step: AdviceStep): AdviceStep => ({ ...step, isNext: true });

/** Whether a step begins another way to end the problem. An `inspect` step belongs to the way before it. */
export const isAlternativeStep = (step: AdviceStep, before: readonly AdviceStep[]): boolean =>
  !step.isNext && step.kind !== 'inspect' && before.some(({ kind }) => kind !== 'inspect');

export const adviceToInspect = (command: string, does: string): AdviceStep => ({
  ...adviceToRunCommand(command, does),
  kind: 'inspect',
});

/**
 * Returns a step that edits a key of the document. `group edit` cannot sign, so it is not offered where documents need signatures.
 * A stack's next update would overwrite the edit.
 */
export const adviceToEditConfig = (
  { group, needsSignatures, inStack }: AdviceContext,
  key: string,
  change: string,
): AdviceStep => {
  const does = `${key}: ${change}${inStack ? '; make the same change in its stack' : ''}`;
  return {
    ...(needsSignatures
      ? { does: `edit the document, sign it and commit it. ${does}` }
      : adviceToRunCommand(`group edit ${group}`, does)),
    kind: 'edit',
    target: key,
  };
};

export const adviceOutsideHoldfast = (target: string, does: string, command?: string): AdviceStep => ({
  kind: 'account',
  target,
  does,
  command,
});

export const adviceToWait = (does: string, until?: Instant): AdviceStep => ({ kind: 'wait', does, until });

export const adviceToWaitForRetry = ({ retryAt, now }: AdviceContext): AdviceStep =>
  asFollowUpStep(
    adviceToWait(
      'Holdfast tries again by itself',
      retryAt !== undefined && retryAt > now ? retryAt : undefined,
    ),
  );

/**
 * Returns the step marked as one that can lose data. The warning is also appended to its description, for clients that do not show
 * `risk`.
 */
export const addDataLossWarning = (step: AdviceStep, precondition: string, loses: string): AdviceStep => ({
  ...step,
  does: `${step.does}. Do this only if ${precondition}. You lose ${loses}`,
  risk: { precondition, loses },
});

/**
 * Returns the step marked as risky, but as keeping all volumes. In a cluster outage, such steps are advised before those that give
 * up data.
 */
export const addWarningThatKeepsVolumes = (
  step: AdviceStep,
  precondition: string,
  loses: string,
): AdviceStep => ({
  ...addDataLossWarning(step, precondition, loses),
  risk: { precondition, loses, keepsVolumes: true },
});

/**
 * Returns a step that ends a freeze, a pause or the open circuit breaker, marked as risky if that lets Holdfast terminate
 * `members`.
 */
const withTerminationRisk = (
  step: AdviceStep,
  members: string | undefined,
  precondition = 'that is intended',
): AdviceStep =>
  members === undefined
    ? step
    : addWarningThatKeepsVolumes(
        { ...step, does: `${step.does}, so Holdfast may terminate members` },
        precondition,
        `the data outside Volumes of ${members}`,
      );

/** Returns the step that ends a group's freeze or, without a group, the fleet's. */
export const adviceToEndFreeze = (group: string | undefined, members: string | undefined): AdviceStep =>
  withTerminationRisk(
    adviceToRunCommand(group === undefined ? 'thaw' : `thaw ${group}`, 'ends the freeze'),
    members,
  );

export const adviceToResumeRollout = (
  { group, kept }: AdviceContext,
  does: string,
  verb = 'resume',
): AdviceStep => withTerminationRisk(adviceToRunCommand(`group ${verb} ${group}`, does), kept?.pause);

export const adviceToOverrideBreaker = ({ group, kept }: AdviceContext): AdviceStep => {
  const step = adviceToRunCommand(`group repair ${group} --override-breaker 30m`, 'lets repairs continue');
  const precondition = 'new instances will work';
  return kept?.breaker === undefined
    ? addDataLossWarning(step, precondition, "the unhealthy instances' data outside Volumes")
    : withTerminationRisk(step, kept.breaker, precondition);
};

export const adviceToDescribeGroup = ({ group }: AdviceContext) =>
  adviceToInspect(`group describe ${group}`, 'shows its instances and what it waits for');
export const adviceToListUnhealthy = ({ group }: AdviceContext) =>
  adviceToInspect(`group describe ${group} --unhealthy`, 'lists the instances that fail');
export const adviceToListEvents = ({ group }: AdviceContext) =>
  adviceToInspect(`group events ${group}`, 'shows what happened');
export const adviceToCheckMembers = ({ group }: Pick<AdviceContext, 'group'>) =>
  adviceToInspect(`flavor healthy ${group}`, 'runs a health check on each member');
export const adviceToRollBack = ({ group, canRollBack }: AdviceContext) =>
  canRollBack && adviceToRunCommand(`group rollback ${group}`, 'returns to the last revision that converged');

export const adviceToTerminateInstance = ({ group, instance }: AdviceContext, precondition: string) =>
  instance !== undefined &&
  addDataLossWarning(
    adviceToRunCommand(`group destroy-instance ${group} ${instance}`, 'terminates the instance'),
    precondition,
    'its data outside Volumes',
  );

export const adviceToRepairSsmAgent = (node: string): AdviceStep =>
  adviceOutsideHoldfast(
    'agent',
    `free or enlarge the root disk of ${node} if it is full; otherwise restart its SSM agent, or reboot it`,
  );

/** Returns a command of the AWS CLI; `undefined` for a plugin's instances, which it cannot reach. */
export const ec2CliCommand = (
  { plugin }: Pick<AdviceContext, 'plugin'>,
  command: string,
): string | undefined => (plugin === undefined ? `aws ec2 ${command}` : undefined);

/**
 * Returns the step that shows a failed instance's boot output. Boot output can contain secrets, so Holdfast does not store it and
 * only names the command that reads it. EC2 keeps it for at least an hour after a termination (EC2 API Reference,
 * "GetConsoleOutput").
 */
export const adviceToReadBootOutput = ({
  instance = '',
  plugin,
}: Pick<AdviceContext, 'instance' | 'plugin'>): AdviceStep | undefined =>
  plugin === undefined && /^i-[0-9a-f]{8,17}$/.test(instance)
    ? {
        kind: 'inspect',
        command: `aws ec2 get-console-output --instance-id ${instance} --output text`,
        does: 'shows the boot output of the failed instance',
      }
    : undefined;

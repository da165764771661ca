import type { Instant } from '../../base/ids.js';
import type { BlockedTerminationTexts, StatusReport } from '../../group/group-status.js';
import type { CauseFacts, CauseKind, CommonCauseFacts } from '../../problem/cause.js';
import type { Problem } from '../../problem/problem.js';

/** One thing that an operator can do about a problem. */
export interface AdviceStep {
  /** `wait` and `inspect` change nothing. `edit` changes the document, and `account` something outside Holdfast. */
  readonly kind: 'wait' | 'inspect' | 'command' | 'edit' | 'account';
  readonly does: string;
  readonly command?: string;
  /** The key of an `edit`, or the thing that an `account` step changes. */
  readonly target?: string;
  /** The end of a `wait`, if it is known. */
  readonly until?: Instant;
  /** The step continues the one before it. Any other remedy after the first is an alternative. */
  readonly isNext?: true;
  /** Set if the step can lose data. Such a step is never the first. */
  readonly risk?: { readonly precondition: string; readonly loses: string; readonly keepsVolumes?: true };
}

/** The facts that the advice for any cause can use. */
export interface AdviceFacts
  extends CommonCauseFacts,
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
  /** The steps for the cause of a rollout's problem. */
  readonly because?: readonly AdviceStep[] | undefined;
  /** Earlier steps of the entry have to bring members back, so waiting may not be enough. */
  readonly isBlocked?: boolean;
}

/** An incident whose cause has one of these kinds, with the facts of that kind. */
export type IncidentOf<Kind extends CauseKind> = {
  [Each in Kind]: { readonly kind: Each } & AdviceFacts & CauseFacts[Each];
}[Kind];

/** The facts of an incident that are the same for all problems of a group. */
export type GroupAdviceFacts = Pick<
  AdviceFacts,
  'group' | 'plugin' | 'now' | 'needsSignatures' | 'kept' | 'cluster' | 'inStack'
>;

/** Steps, safest first. A step that does not apply is `undefined` or `false`. */
export type PossibleSteps = readonly (AdviceStep | undefined | false)[];

/** The steps for each kind of cause. */
export type AdviceByCause<Kind extends CauseKind> = {
  readonly [Each in Kind]: (incident: IncidentOf<Each>) => PossibleSteps;
};

export const commandStep = (command: string, does: string): AdviceStep => ({
  kind: 'command',
  command: `holdfast ${command}`,
  does,
});

export const asFollowUpStep = (step: AdviceStep): AdviceStep => ({ ...step, isNext: true });

/** Whether a step begins another way to end the problem. An `inspect` step belongs to the way before it. */
export const isAlternativeStep = (step: AdviceStep, before: readonly AdviceStep[]): boolean =>
  !step.isNext && step.kind !== 'inspect' && before.some(({ kind }) => kind !== 'inspect');

export const inspectStep = (command: string, does: string): AdviceStep => ({
  ...commandStep(command, does),
  kind: 'inspect',
});

/**
 * Returns a step that edits a key of the document. `group edit` cannot sign, so it is not offered where documents need signatures.
 * A stack's next update would overwrite the edit.
 */
export const editStep = (
  { group, needsSignatures, inStack }: AdviceFacts,
  key: string,
  change: string,
): AdviceStep => {
  const does = `${key}: ${change}${inStack ? '; make the same change in its stack' : ''}`;
  return {
    ...(needsSignatures
      ? { does: `edit the document, sign it and commit it. ${does}` }
      : commandStep(`group edit ${group}`, does)),
    kind: 'edit',
    target: key,
  };
};

export const accountStep = (target: string, does: string, command?: string): AdviceStep => ({
  kind: 'account',
  target,
  does,
  command,
});

export const waitStep = (does: string, until?: Instant): AdviceStep => ({ kind: 'wait', does, until });

export const waitForRetryStep = ({ retryAt, now }: AdviceFacts): AdviceStep =>
  asFollowUpStep(
    waitStep('Holdfast tries again by itself', retryAt !== undefined && retryAt > now ? retryAt : undefined),
  );

/** Marks a step as one that can lose data. The risk is part of `does` too, for clients that show only the commands. */
export const withDataLossRisk = (step: AdviceStep, precondition: string, loses: string): AdviceStep => ({
  ...step,
  does: `${step.does}. Do this only if ${precondition}. You lose ${loses}`,
  risk: { precondition, loses },
});

/** Marks a step with a risk that gives up no volume and no member's data. In an outage, it precedes the steps that do. */
export const withRiskSparingVolumes = (
  step: AdviceStep,
  precondition: string,
  loses: string,
): AdviceStep => ({
  ...withDataLossRisk(step, precondition, loses),
  risk: { precondition, loses, keepsVolumes: true },
});

/** Marks a step that ends a freeze, a pause or the breaker as risky, if that blocks the termination of these members. */
const withTerminationRisk = (
  step: AdviceStep,
  members: string | undefined,
  precondition = 'that is intended',
): AdviceStep =>
  members === undefined
    ? step
    : withRiskSparingVolumes(
        { ...step, does: `${step.does}, so Holdfast may terminate members` },
        precondition,
        `the data outside Volumes of ${members}`,
      );

/** Returns the step that ends a group's freeze or, without a group, the fleet's. */
export const thawStep = (group: string | undefined, members: string | undefined): AdviceStep =>
  withTerminationRisk(
    commandStep(group === undefined ? 'thaw' : `thaw ${group}`, 'ends the freeze'),
    members,
  );

export const resumeRolloutStep = ({ group, kept }: AdviceFacts, does: string, verb = 'resume'): AdviceStep =>
  withTerminationRisk(commandStep(`group ${verb} ${group}`, does), kept?.pause);

export const overrideBreakerStep = ({ group, kept }: AdviceFacts): AdviceStep => {
  const step = commandStep(`group repair ${group} --override-breaker 30m`, 'lets repairs continue');
  const precondition = 'new instances will work';
  return kept?.breaker === undefined
    ? withDataLossRisk(step, precondition, "the unhealthy instances' data outside Volumes")
    : withTerminationRisk(step, kept.breaker, precondition);
};

export const describeGroupStep = ({ group }: AdviceFacts) =>
  inspectStep(`group describe ${group}`, 'shows its instances and what it waits for');
export const listUnhealthyStep = ({ group }: AdviceFacts) =>
  inspectStep(`group describe ${group} --unhealthy`, 'lists the instances that fail');
export const listEventsStep = ({ group }: AdviceFacts) =>
  inspectStep(`group events ${group}`, 'shows what happened');
export const checkMembersStep = ({ group }: Pick<AdviceFacts, 'group'>) =>
  inspectStep(`flavor healthy ${group}`, 'runs a health check on each member');
export const rollbackStep = ({ group, canRollBack }: AdviceFacts) =>
  canRollBack && commandStep(`group rollback ${group}`, 'returns to the last revision that converged');

export const terminateInstanceStep = ({ group, instance }: AdviceFacts, precondition: string) =>
  instance !== undefined &&
  withDataLossRisk(
    commandStep(`group destroy-instance ${group} ${instance}`, 'terminates the instance'),
    precondition,
    'its data outside Volumes',
  );

export const repairAgentStep = (node: string): AdviceStep =>
  accountStep(
    'agent',
    `free or enlarge the root disk of ${node} if it is full; otherwise restart its SSM agent, or reboot it`,
  );

/** Returns a command of the AWS CLI; `undefined` for a plugin's instances, which it cannot reach. */
export const ec2CliCommand = (
  { plugin }: Pick<AdviceFacts, 'plugin'>,
  command: string,
): string | undefined => (plugin === undefined ? `aws ec2 ${command}` : undefined);

/**
 * Returns the step that shows a failed instance's boot output. Boot output can contain secrets, so Holdfast does not store it and
 * only names the command that reads it. EC2 keeps it for at least an hour after a termination (EC2 API Reference,
 * "GetConsoleOutput").
 */
export const bootOutputStep = ({
  instance = '',
  plugin,
}: Pick<AdviceFacts, 'instance' | 'plugin'>): AdviceStep | undefined =>
  plugin === undefined && /^i-[0-9a-f]{8,17}$/.test(instance)
    ? {
        kind: 'inspect',
        command: `aws ec2 get-console-output --instance-id ${instance} --output text`,
        does: 'shows the boot output of the failed instance',
      }
    : undefined;

import type { Instant } from '../../base/ids.js';
import type { KeptByHolds, StatusReport } from '../../group/group-status.js';
import type { CauseFacts, CauseKind, CommonCauseFacts } from '../../problem/cause.js';
import type { Problem } from '../../problem/problem.js';

/** One thing that an operator can do about a problem. */
export interface Step {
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
export interface Incident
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
  readonly kept?: KeptByHolds | undefined;
  /** The steps for the cause of a rollout's problem. */
  readonly because?: readonly Step[] | undefined;
  /** Earlier steps of the entry have to bring members back, so waiting may not be enough. */
  readonly isBlocked?: boolean;
}

/** An incident whose cause has one of these kinds, with the facts of that kind. */
export type IncidentOf<Kind extends CauseKind> = {
  [Each in Kind]: { readonly kind: Each } & Incident & CauseFacts[Each];
}[Kind];

/** The facts of an incident that are the same for all problems of a group. */
export type Surroundings = Pick<
  Incident,
  'group' | 'plugin' | 'now' | 'needsSignatures' | 'kept' | 'cluster' | 'inStack'
>;

/** Steps, safest first. A step that does not apply is `undefined` or `false`. */
export type PossibleSteps = readonly (Step | undefined | false)[];

/** The steps for each kind of cause. */
export type Advice<Kind extends CauseKind> = {
  readonly [Each in Kind]: (incident: IncidentOf<Each>) => PossibleSteps;
};

export const run = (command: string, does: string): Step => ({
  kind: 'command',
  command: `holdfast ${command}`,
  does,
});

export const next = (step: Step): Step => ({ ...step, isNext: true });

/** Whether a step begins another way to end the problem. A look belongs to the way before it. */
export const isAlternative = (step: Step, before: readonly Step[]): boolean =>
  !step.isNext && step.kind !== 'inspect' && before.some(({ kind }) => kind !== 'inspect');

export const inspect = (command: string, does: string): Step => ({ ...run(command, does), kind: 'inspect' });

/** `group edit` cannot sign, so it is not offered where documents need signatures. A stack's next update would overwrite the edit. */
export const edit = ({ group, needsSignatures, inStack }: Incident, key: string, change: string): Step => {
  const does = `${key}: ${change}${inStack ? '; make the same change in its stack' : ''}`;
  return {
    ...(needsSignatures
      ? { does: `edit the document, sign it and commit it. ${does}` }
      : run(`group edit ${group}`, does)),
    kind: 'edit',
    target: key,
  };
};

export const change = (target: string, does: string, command?: string): Step => ({
  kind: 'account',
  target,
  does,
  command,
});

export const wait = (does: string, until?: Instant): Step => ({ kind: 'wait', does, until });

export const waitForRetry = ({ retryAt, now }: Incident): Step =>
  next(wait('Holdfast tries again by itself', retryAt !== undefined && retryAt > now ? retryAt : undefined));

/** The risk is part of `does` too, for clients that show only the commands. */
export const losing = (step: Step, precondition: string, loses: string): Step => ({
  ...step,
  does: `${step.does}. Do this only if ${precondition}. You lose ${loses}`,
  risk: { precondition, loses },
});

/** A step with a risk that gives up no volume and no member's data. In an outage, it precedes the steps that do. */
export const risking = (step: Step, precondition: string, loses: string): Step => ({
  ...losing(step, precondition, loses),
  risk: { precondition, loses, keepsVolumes: true },
});

/** A step that ends a hold loses data if the hold keeps these members from termination. */
const releasing = (step: Step, members: string | undefined, precondition = 'that is intended'): Step =>
  members === undefined
    ? step
    : risking(
        { ...step, does: `${step.does}, so Holdfast may terminate members` },
        precondition,
        `the data outside Volumes of ${members}`,
      );

/** Without a group, the fleet is thawed. */
export const thaw = (group: string | undefined, members: string | undefined): Step =>
  releasing(run(group === undefined ? 'thaw' : `thaw ${group}`, 'ends the freeze'), members);

export const resumeRollout = ({ group, kept }: Incident, does: string, verb = 'resume'): Step =>
  releasing(run(`group ${verb} ${group}`, does), kept?.pause);

export const overrideBreaker = ({ group, kept }: Incident): Step => {
  const step = run(`group repair ${group} --override-breaker 30m`, 'lets repairs continue');
  const precondition = 'new instances will work';
  return kept?.breaker === undefined
    ? losing(step, precondition, "the unhealthy instances' data outside Volumes")
    : releasing(step, kept.breaker, precondition);
};

export const describe = ({ group }: Incident) =>
  inspect(`group describe ${group}`, 'shows its instances and what it waits for');
export const unhealthy = ({ group }: Incident) =>
  inspect(`group describe ${group} --unhealthy`, 'lists the instances that fail');
export const events = ({ group }: Incident) => inspect(`group events ${group}`, 'shows what happened');
export const checkMembers = ({ group }: Pick<Incident, 'group'>) =>
  inspect(`flavor healthy ${group}`, 'runs a health check on each member');
export const rollBack = ({ group, canRollBack }: Incident) =>
  canRollBack && run(`group rollback ${group}`, 'returns to the last revision that converged');

export const terminate = ({ group, instance }: Incident, precondition: string) =>
  instance !== undefined &&
  losing(
    run(`group destroy-instance ${group} ${instance}`, 'terminates the instance'),
    precondition,
    'its data outside Volumes',
  );

export const repairAgent = (node: string): Step =>
  change(
    'agent',
    `free or enlarge the root disk of ${node} if it is full; otherwise restart its SSM agent, or reboot it`,
  );

/** A command of the AWS CLI, which cannot reach a plugin's instances. */
export const ec2 = ({ plugin }: Pick<Incident, 'plugin'>, command: string): string | undefined =>
  plugin === undefined ? `aws ec2 ${command}` : undefined;

/**
 * Boot output can contain secrets, so Holdfast does not store it and only names the command that reads it. EC2 keeps it for at least
 * an hour after a termination (EC2 API Reference, "GetConsoleOutput").
 */
export const bootOutput = ({
  instance = '',
  plugin,
}: Pick<Incident, 'instance' | 'plugin'>): Step | undefined =>
  plugin === undefined && /^i-[0-9a-f]{8,17}$/.test(instance)
    ? {
        kind: 'inspect',
        command: `aws ec2 get-console-output --instance-id ${instance} --output text`,
        does: 'shows the boot output of the failed instance',
      }
    : undefined;

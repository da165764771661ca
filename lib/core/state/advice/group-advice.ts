import type { GroupCause } from '../../problem/cause.js';
import {
  type AdviceByCause,
  type AdviceFacts,
  type AdviceStep,
  accountStep,
  asFollowUpStep,
  bootOutputStep,
  commandStep,
  describeGroupStep,
  editStep,
  type IncidentOf,
  inspectStep,
  listEventsStep,
  repairAgentStep,
  resumeRolloutStep,
  rollbackStep,
  terminateInstanceStep,
  thawStep,
  waitForRetryStep,
  waitStep,
  withDataLossRisk,
} from './step.js';
import { stuckRolloutSteps } from './stuck-advice.js';

const correctConfig = (it: AdviceFacts) =>
  editStep(it, 'Instance.Properties', 'correct what the failed revision changed, here or in Flavor');

const restoreSize = ({ group, count }: IncidentOf<'rolled-back'>) =>
  count !== undefined &&
  asFollowUpStep(
    commandStep(
      `group scale ${group} ${count}`,
      'restores the earlier size. Do this only if that size is enough for the load',
    ),
  );

/** The first step for a rollout that failed in an old member's drain. */
const fixDrain = ({ agent, stuckOn, instance }: IncidentOf<'rollout-failed' | 'rolled-back'>) =>
  agent
    ? repairAgentStep(agent)
    : stuckOn === 'drain' &&
      accountStep(
        'drain',
        `fix the reason why ${instance} cannot be drained; if its drain got no answer, check the SSM agent`,
      );

/**
 * Orders a cause's steps around the resume. A paused rollout tries nothing by itself. It needs a resume after a change in the
 * account, and none after a commit.
 */
const aroundResume = (steps: readonly AdviceStep[], resume: AdviceStep): readonly AdviceStep[] => {
  const outside = steps.filter(({ kind }) => kind === 'inspect' || kind === 'account');
  const commits = steps.filter(({ kind, risk }) => (kind === 'edit' || kind === 'command') && !risk);
  return outside.some(({ kind }) => kind === 'account')
    ? [...outside, asFollowUpStep(resume), ...commits]
    : [...commits, ...outside, resume];
};

const keepGroup = ({ group }: AdviceFacts) =>
  commandStep(`group watch ${group}`, 'keeps the group as it is and clears this notice, like any commit');

export const GROUP_ADVICE: AdviceByCause<GroupCause> = {
  frozen: ({ group, kept }) => [thawStep(group, kept?.freeze)],
  'fleet-frozen': ({ kept }) => [thawStep(undefined, kept?.freeze)],
  'observe-only': (it) => [
    describeGroupStep(it),
    accountStep('control-plane', 'deploy the control plane without observeOnly, if it is to act'),
  ],
  'breaker-overridden': ({ retryAt }) => [
    waitStep('repairs continue, and the breaker closes by itself', retryAt),
  ],
  'rollout-failed': (it) => {
    const resume = resumeRolloutStep(it, 'tries the same revision again');
    const drain = fixDrain(it);
    if (drain)
      return [drain, asFollowUpStep(resume), terminateInstanceStep(it, 'it may end without a drain')];
    if (it.targetWorks && it.because === undefined) return [resume, bootOutputStep(it)];
    if (it.because === undefined) return [rollbackStep(it) ?? correctConfig(it), bootOutputStep(it), resume];
    const output = bootOutputStep(it);
    const isEdited = it.because.some(({ kind }) => kind === 'edit') || it.canRollBack;
    return [
      rollbackStep(it),
      ...aroundResume(it.because, resume),
      !it.because.some(({ command }) => command === output?.command) && output,
      !isEdited && correctConfig(it),
    ];
  },
  'rollout-stuck': stuckRolloutSteps,
  'pet-down': (it) => [
    bootOutputStep(it),
    rollbackStep(it),
    describeGroupStep(it),
    waitStep('the rollout continues if its successor becomes healthy within Updating.HealthTimeout'),
  ],
  'rollout-stopped': (it) => [resumeRolloutStep(it, 'continues the rollout'), rollbackStep(it)],
  'rollout-without-capacity': (it) => [
    rollbackStep(it),
    ...aroundResume(
      it.because ?? [],
      resumeRolloutStep(it, 'tries again, once the quota or the capacity allows the new instances'),
    ),
  ],
  'awaiting-approval': (it) => [resumeRolloutStep(it, 'continues the rollout', 'approve'), rollbackStep(it)],
  'rolled-back': (it) =>
    fixDrain(it)
      ? [
          fixDrain(it),
          asFollowUpStep(
            editStep(it, 'Instance.Properties', 'repeat the change that was rolled back, here or in Flavor'),
          ),
          restoreSize(it),
        ]
      : [
          inspectStep(`group history ${it.group}`, 'shows the revision that failed'),
          bootOutputStep(it),
          correctConfig(it),
          restoreSize(it),
        ],
  'start-denied': ({ calls = 'ec2:StartInstances', retryAt }) => [
    accountStep(
      'policy',
      `allow ${calls} for the role of the function reconcile, or do what EC2's message asks for`,
    ),
    asFollowUpStep(
      waitStep('the warning ends with the next start that works, or an hour after the last denial', retryAt),
    ),
  ],
  'tags-refused': (it) => [
    editStep(it, 'Tags', 'correct or remove the tag that EC2 refuses'),
    accountStep(
      'tag-policy',
      'allow the tags in the policy that denies them, or remove tags of others from a resource that has 50',
    ),
  ],
  'volume-change-refused': (it) => [
    accountStep(
      'volume',
      "if EC2's error names a policy or a quota, allow Holdfast's role ec2:ModifyVolume or raise the quota",
    ),
    editStep(it, it.key, 'if it names a value, correct that; a new revision is tried at once'),
    waitForRetryStep(it),
  ],
  'load-unknown': (it) => [
    accountStep('metric', `restore the ${it.resource}, or Holdfast's permission to read it`),
    editStep(
      it,
      'Scaling.Track',
      'correct the source, or set WhenMissing to zero for a metric that stops when idle',
    ),
  ],
  'period-too-long': (it) => [
    accountStep('metric-period', `publish the ${it.resource} every minute`),
    editStep(it, 'Scaling.Track', 'track a metric that has a point every minute'),
  ],
  'rules-without-data': (it) => [
    accountStep(
      'alarm',
      'restore the alarms or their metrics; a metric of an Auto Scaling group does not cover these instances',
    ),
    editStep(it, 'Scaling.Rules', 'name alarms that have data, or use Scaling.Track'),
  ],
  'at-maximum': (it) => [editStep(it, it.key, `raise the maximum to ${it.count}, if you accept the cost`)],
  'differs-from-file': ({ group }) => [
    inspectStep(`group inspect ${group}`, 'shows the live values'),
    accountStep(
      'file',
      'copy them into the file, or add "Allow": ["overwrite"] to discard them; then upload it, or commit it with --changed',
    ),
  ],
  'differs-from-stack': ({ group }) => [
    inspectStep(`group events ${group}`, 'says why, under group.not-restored'),
    inspectStep(`group inspect ${group}`, 'shows the live values'),
    accountStep('stack', 'put them into the app, or other values that work, and deploy it'),
  ],
  'destroy-skipped': (it) => [
    keepGroup(it),
    it.key !== undefined && editStep(it, it.key, 'set it to false if the group is to be destroyed'),
    withDataLossRisk(
      commandStep(`group destroy ${it.group}`, 'terminates its instances'),
      'no stack declares the group',
      'their data outside Volumes',
    ),
  ],
  'unwatch-skipped': (it) => [
    keepGroup(it),
    commandStep(`group unwatch ${it.group}`, 'stops managing its instances, if no stack declares the group'),
  ],
  'not-observed': () => [
    inspectStep('doctor', 'checks the control plane and its account'),
    accountStep(
      'control-plane',
      'get the function sweep running again (docs/reference/runbooks.md#sweepmissing)',
    ),
  ],
  'ec2-unavailable': () => [
    waitStep(
      'EC2 has an outage or cannot be reached; Holdfast terminates nothing meanwhile, and continues by itself',
    ),
    accountStep(
      'control-plane',
      "if the AWS Health Dashboard shows no outage, restore the control plane's route or VPC endpoint to EC2",
    ),
  ],
  'read-refused': () => [
    accountStep(
      'control-plane',
      "allow the sweep's role to describe instances, in the policy that denies it (docs/reference/iam.md)",
    ),
  ],
  'plugin-failing': (it) => [
    accountStep('plugin', `repair ${it.plugin ?? 'the plugin'}, or its access to the provider`),
    listEventsStep(it),
  ],
  unknown: (it) => [describeGroupStep(it), listEventsStep(it), waitForRetryStep(it)],
};

import type { GroupCauseKind } from '../../problem/cause.js';
import { adviceForNewerData } from './boot-advice.js';
import {
  type AdviceByCause,
  type AdviceContext,
  type AdviceStep,
  addDataLossWarning,
  adviceOutsideHoldfast,
  adviceToDescribeGroup,
  adviceToEditConfig,
  adviceToEndFreeze,
  adviceToInspect,
  adviceToListEvents,
  adviceToReadBootOutput,
  adviceToRepairSsmAgent,
  adviceToResumeRollout,
  adviceToRollBack,
  adviceToRunCommand,
  adviceToTerminateInstance,
  adviceToWait,
  adviceToWaitForRetry,
  asFollowUpStep,
  type CauseWithAdviceContext,
} from './step.js';
import { adviceForStuckRollout } from './stuck-advice.js';

const correctConfig = (it: AdviceContext) =>
  adviceToEditConfig(
    it,
    'Instance.Properties',
    'correct what the failed revision changed, here or in Flavor',
  );

const restoreSize = ({ group, count }: CauseWithAdviceContext<'rolled-back'>) =>
  count !== undefined &&
  asFollowUpStep(
    adviceToRunCommand(
      `group scale ${group} ${count}`,
      'restores the earlier size. Do this only if that size is enough for the load',
    ),
  );

/** The first step for a rollout that failed in an old member's drain. */
const fixDrain = ({ agent, stuckOn, instance }: CauseWithAdviceContext<'rollout-failed' | 'rolled-back'>) =>
  agent
    ? adviceToRepairSsmAgent(agent)
    : stuckOn === 'drain' &&
      adviceOutsideHoldfast(
        'drain',
        `fix the reason why ${instance} cannot be drained; if its drain got no answer, check the SSM agent`,
      );

/**
 * Inserts the advice to resume the rollout among a cause's own steps. A paused rollout retries nothing by itself, so it needs a
 * resume after a fix in the AWS account, but not after a new commit.
 */
const aroundResume = (steps: readonly AdviceStep[], resume: AdviceStep): readonly AdviceStep[] => {
  const outside = steps.filter(({ kind }) => kind === 'inspect' || kind === 'account');
  const commits = steps.filter(({ kind, risk }) => (kind === 'edit' || kind === 'command') && !risk);
  return outside.some(({ kind }) => kind === 'account')
    ? [...outside, asFollowUpStep(resume), ...commits]
    : [...commits, ...outside, resume];
};

const keepGroup = ({ group }: AdviceContext) =>
  adviceToRunCommand(
    `group watch ${group}`,
    'keeps the group as it is and clears this notice, like any commit',
  );

/** A stack gives up on a resource that it cannot delete (CloudFormation User Guide, "Resource removed from stack but not deleted"). */
const ABANDONED_INTERFACE_NOTE =
  'If the failed deployment gave a member a new address, that member cannot be launched again: its network interface has left the stack, and still holds the address. Keep the name of the member, and give it another free address of the same subnet: it is replaced, and keeps its volumes. Then delete the old interface';

/** The command names the revision, so that it cannot approve a later release. */
const adviceToApproveRollout = (it: CauseWithAdviceContext<'awaiting-approval'>) => {
  const step = adviceToResumeRollout(it, 'continues the rollout', 'approve');
  return it.revision === undefined ? step : { ...step, command: `${step.command} ${it.revision}` };
};

export const GROUP_ADVICE: AdviceByCause<GroupCauseKind> = {
  frozen: ({ group, kept }) => [adviceToEndFreeze(group, kept?.freeze)],
  'fleet-frozen': ({ kept }) => [adviceToEndFreeze(undefined, kept?.freeze)],
  'observe-only': (it) => [
    adviceToDescribeGroup(it),
    adviceOutsideHoldfast('control-plane', 'deploy the control plane without observeOnly, if it is to act'),
  ],
  'breaker-overridden': ({ retryAt }) => [
    adviceToWait('repairs continue, and the breaker closes by itself', retryAt),
  ],
  'rollout-failed': (it) => {
    const resume = adviceToResumeRollout(it, 'tries the same revision again');
    const drain = fixDrain(it);
    if (drain)
      return [drain, asFollowUpStep(resume), adviceToTerminateInstance(it, 'it may end without a drain')];
    if (it.newerData) return adviceForNewerData(it, it.newerData, { isSuspended: true });
    if (it.targetWorks && it.because === undefined) return [resume, adviceToReadBootOutput(it)];
    if (it.because === undefined)
      return [adviceToRollBack(it) ?? correctConfig(it), adviceToReadBootOutput(it), resume];
    const output = adviceToReadBootOutput(it);
    const isEdited = it.because.some(({ kind }) => kind === 'edit') || it.canRollBack;
    return [
      adviceToRollBack(it),
      ...aroundResume(it.because, resume),
      !it.because.some(({ command }) => command === output?.command) && output,
      !isEdited && correctConfig(it),
    ];
  },
  'rollout-stuck': (it) =>
    it.newerData ? adviceForNewerData(it, it.newerData, { isSuspended: false }) : adviceForStuckRollout(it),
  'pet-down': (it) =>
    it.newerData
      ? adviceForNewerData(it, it.newerData, { isSuspended: false })
      : [
          adviceToReadBootOutput(it),
          adviceToRollBack(it),
          adviceToDescribeGroup(it),
          adviceToWait(
            'the rollout continues if its successor becomes healthy within Updating.HealthTimeout',
          ),
        ],
  'rollout-stopped': (it) =>
    it.newerData
      ? adviceForNewerData(it, it.newerData, { isSuspended: true })
      : [adviceToResumeRollout(it, 'continues the rollout'), adviceToRollBack(it)],
  'rollout-without-capacity': (it) => [
    adviceToRollBack(it),
    ...aroundResume(
      it.because ?? [],
      adviceToResumeRollout(it, 'tries again, once the quota or the capacity allows the new instances'),
    ),
  ],
  'awaiting-approval': (it) => [adviceToApproveRollout(it), adviceToRollBack(it)],
  'rolled-back': (it) =>
    fixDrain(it)
      ? [
          fixDrain(it),
          asFollowUpStep(
            adviceToEditConfig(
              it,
              'Instance.Properties',
              'repeat the change that was rolled back, here or in Flavor',
            ),
          ),
          restoreSize(it),
        ]
      : [
          adviceToInspect(`group history ${it.group}`, 'shows the revision that failed'),
          adviceToReadBootOutput(it),
          correctConfig(it),
          restoreSize(it),
        ],
  'start-denied': ({ calls = 'ec2:StartInstances', retryAt }) => [
    adviceOutsideHoldfast(
      'policy',
      `allow ${calls} for the role of the function reconcile, or do what EC2's message asks for`,
    ),
    asFollowUpStep(
      adviceToWait(
        'the warning ends with the next start that works, or an hour after the last denial',
        retryAt,
      ),
    ),
  ],
  'tags-refused': (it) => [
    adviceToEditConfig(it, 'Tags', 'correct or remove the tag that EC2 refuses'),
    adviceOutsideHoldfast(
      'tag-policy',
      'allow the tags in the policy that denies them, or remove tags of others from a resource that has 50',
    ),
  ],
  'volume-change-refused': (it) => [
    adviceOutsideHoldfast(
      'volume',
      "if EC2's error names a policy or a quota, allow Holdfast's role ec2:ModifyVolume or raise the quota",
    ),
    adviceToEditConfig(it, it.key, 'if it names a value, correct that; a new revision is tried at once'),
    adviceToWaitForRetry(it),
  ],
  'load-unknown': (it) => [
    adviceOutsideHoldfast('metric', `restore the ${it.resource}, or Holdfast's permission to read it`),
    adviceToEditConfig(
      it,
      'Scaling.Track',
      'correct the source, or set WhenMissing to zero for a metric that stops when idle',
    ),
  ],
  'period-too-long': (it) => [
    adviceOutsideHoldfast('metric-period', `publish the ${it.resource} every minute`),
    adviceToEditConfig(it, 'Scaling.Track', 'track a metric that has a point every minute'),
  ],
  'rules-without-data': (it) => [
    adviceOutsideHoldfast(
      'alarm',
      'restore the alarms or their metrics; a metric of an Auto Scaling group does not cover these instances',
    ),
    adviceToEditConfig(it, 'Scaling.Rules', 'name alarms that have data, or use Scaling.Track'),
  ],
  'at-maximum': (it) => [
    adviceToEditConfig(it, it.key, `raise the maximum to ${it.count}, if you accept the cost`),
  ],
  'differs-from-file': ({ group }) => [
    adviceToInspect(`group inspect ${group}`, 'shows the live values'),
    adviceOutsideHoldfast(
      'file',
      'copy them into the file, or add "Allow": ["overwrite"] to discard them; then upload it, or commit it with --changed',
    ),
  ],
  'differs-from-stack': ({ group, key }) => [
    adviceToInspect(`group events ${group}`, 'says why, under group.not-restored'),
    adviceToInspect(`group inspect ${group}`, 'shows the live values'),
    adviceOutsideHoldfast(
      'stack',
      `put them into the app, or other values that work, and deploy it${key === undefined ? '' : `. ${ABANDONED_INTERFACE_NOTE}`}`,
    ),
  ],
  'destroy-skipped': (it) => [
    keepGroup(it),
    it.key !== undefined && adviceToEditConfig(it, it.key, 'set it to false if the group is to be destroyed'),
    addDataLossWarning(
      adviceToRunCommand(`group destroy ${it.group}`, 'terminates its instances'),
      'no stack declares the group',
      'their data outside Volumes',
    ),
  ],
  'unwatch-skipped': (it) => [
    keepGroup(it),
    adviceToRunCommand(
      `group unwatch ${it.group}`,
      'stops managing its instances, if no stack declares the group',
    ),
  ],
  'not-observed': () => [
    adviceToInspect('doctor', 'checks the control plane and its account'),
    adviceOutsideHoldfast(
      'control-plane',
      'get the function sweep running again (docs/reference/runbooks.md#sweepmissing)',
    ),
  ],
  'ec2-unavailable': () => [
    adviceToWait(
      'EC2 has an outage or cannot be reached; Holdfast terminates nothing meanwhile, and continues by itself',
    ),
    adviceOutsideHoldfast(
      'control-plane',
      "if the AWS Health Dashboard shows no outage, restore the control plane's route or VPC endpoint to EC2",
    ),
  ],
  'read-refused': () => [
    adviceOutsideHoldfast(
      'control-plane',
      "allow the sweep's role to describe instances, in the policy that denies it (docs/reference/iam.md)",
    ),
  ],
  'plugin-failing': (it) => [
    adviceOutsideHoldfast('plugin', `repair ${it.plugin ?? 'the plugin'}, or its access to the provider`),
    adviceToListEvents(it),
  ],
  unknown: (it) => [adviceToDescribeGroup(it), adviceToListEvents(it), adviceToWaitForRetry(it)],
};

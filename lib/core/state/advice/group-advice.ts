import type { GroupCause } from '../../problem/cause.js';
import {
  type Advice,
  bootOutput,
  change,
  describe,
  edit,
  events,
  type Incident,
  type IncidentOf,
  inspect,
  losing,
  next,
  repairAgent,
  resumeRollout,
  rollBack,
  run,
  type Step,
  terminate,
  thaw,
  wait,
  waitForRetry,
} from './step.js';
import { stuckSteps } from './stuck-advice.js';

const correctConfig = (it: Incident) =>
  edit(it, 'Instance.Properties', 'correct what the failed revision changed, here or in Flavor');

const restoreSize = ({ group, count }: IncidentOf<'rolled-back'>) =>
  count !== undefined &&
  next(
    run(
      `group scale ${group} ${count}`,
      'restores the earlier size. Do this only if that size is enough for the load',
    ),
  );

/** The first step for a rollout that failed in an old member's drain. */
const fixDrain = ({ agent, stuckOn, instance }: IncidentOf<'rollout-failed' | 'rolled-back'>) =>
  agent
    ? repairAgent(agent)
    : stuckOn === 'drain' &&
      change(
        'drain',
        `fix the reason why ${instance} cannot be drained; if its drain got no answer, check the SSM agent`,
      );

/** A paused rollout tries nothing by itself. It needs a resume after a change in the account, and none after a commit. */
const aroundResume = (steps: readonly Step[], resume: Step): readonly Step[] => {
  const outside = steps.filter(({ kind }) => kind === 'inspect' || kind === 'account');
  const commits = steps.filter(({ kind, risk }) => (kind === 'edit' || kind === 'command') && !risk);
  return outside.some(({ kind }) => kind === 'account')
    ? [...outside, next(resume), ...commits]
    : [...commits, ...outside, resume];
};

const keepGroup = ({ group }: Incident) =>
  run(`group watch ${group}`, 'keeps the group as it is and clears this notice, like any commit');

export const GROUP_ADVICE: Advice<GroupCause> = {
  frozen: ({ group, kept }) => [thaw(group, kept?.freeze)],
  'fleet-frozen': ({ kept }) => [thaw(undefined, kept?.freeze)],
  'observe-only': (it) => [
    describe(it),
    change('control-plane', 'deploy the control plane without observeOnly, if it is to act'),
  ],
  'breaker-overridden': ({ retryAt }) => [
    wait('repairs continue, and the breaker closes by itself', retryAt),
  ],
  'rollout-failed': (it) => {
    const resume = resumeRollout(it, 'tries the same revision again');
    const drain = fixDrain(it);
    if (drain) return [drain, next(resume), terminate(it, 'it may end without a drain')];
    if (it.targetWorks && it.because === undefined) return [resume, bootOutput(it)];
    if (it.because === undefined) return [rollBack(it) ?? correctConfig(it), bootOutput(it), resume];
    const output = bootOutput(it);
    const isEdited = it.because.some(({ kind }) => kind === 'edit') || it.canRollBack;
    return [
      rollBack(it),
      ...aroundResume(it.because, resume),
      !it.because.some(({ command }) => command === output?.command) && output,
      !isEdited && correctConfig(it),
    ];
  },
  'rollout-stuck': stuckSteps,
  'pet-down': (it) => [
    bootOutput(it),
    rollBack(it),
    describe(it),
    wait('the rollout continues if its successor becomes healthy within Updating.HealthTimeout'),
  ],
  'rollout-stopped': (it) => [resumeRollout(it, 'continues the rollout'), rollBack(it)],
  'rollout-without-capacity': (it) => [
    rollBack(it),
    ...aroundResume(
      it.because ?? [],
      resumeRollout(it, 'tries again, once the quota or the capacity allows the new instances'),
    ),
  ],
  'awaiting-approval': (it) => [resumeRollout(it, 'continues the rollout', 'approve'), rollBack(it)],
  'rolled-back': (it) =>
    fixDrain(it)
      ? [
          fixDrain(it),
          next(edit(it, 'Instance.Properties', 'repeat the change that was rolled back, here or in Flavor')),
          restoreSize(it),
        ]
      : [
          inspect(`group history ${it.group}`, 'shows the revision that failed'),
          bootOutput(it),
          correctConfig(it),
          restoreSize(it),
        ],
  'start-denied': ({ calls = 'ec2:StartInstances', retryAt }) => [
    change(
      'policy',
      `allow ${calls} for the role of the function reconcile, or do what EC2's message asks for`,
    ),
    next(wait('the warning ends with the next start that works, or an hour after the last denial', retryAt)),
  ],
  'tags-refused': (it) => [
    edit(it, 'Tags', 'correct or remove the tag that EC2 refuses'),
    change(
      'tag-policy',
      'allow the tags in the policy that denies them, or remove tags of others from a resource that has 50',
    ),
  ],
  'volume-change-refused': (it) => [
    change(
      'volume',
      "if EC2's error names a policy or a quota, allow Holdfast's role ec2:ModifyVolume or raise the quota",
    ),
    edit(it, it.key, 'if it names a value, correct that; a new revision is tried at once'),
    waitForRetry(it),
  ],
  'load-unknown': (it) => [
    change('metric', `restore the ${it.resource}, or Holdfast's permission to read it`),
    edit(
      it,
      'Scaling.Track',
      'correct the source, or set WhenMissing to zero for a metric that stops when idle',
    ),
  ],
  'period-too-long': (it) => [
    change('metric-period', `publish the ${it.resource} every minute`),
    edit(it, 'Scaling.Track', 'track a metric that has a point every minute'),
  ],
  'rules-without-data': (it) => [
    change(
      'alarm',
      'restore the alarms or their metrics; a metric of an Auto Scaling group does not cover these instances',
    ),
    edit(it, 'Scaling.Rules', 'name alarms that have data, or use Scaling.Track'),
  ],
  'at-maximum': (it) => [edit(it, it.key, `raise the maximum to ${it.count}, if you accept the cost`)],
  'differs-from-file': ({ group }) => [
    inspect(`group inspect ${group}`, 'shows the live values'),
    change(
      'file',
      'copy them into the file, or add "Allow": ["overwrite"] to discard them; then upload it, or commit it with --changed',
    ),
  ],
  'differs-from-stack': ({ group }) => [
    inspect(`group events ${group}`, 'says why, under group.not-restored'),
    inspect(`group inspect ${group}`, 'shows the live values'),
    change('stack', 'put them into the app, or other values that work, and deploy it'),
  ],
  'destroy-skipped': (it) => [
    keepGroup(it),
    it.key !== undefined && edit(it, it.key, 'set it to false if the group is to be destroyed'),
    losing(
      run(`group destroy ${it.group}`, 'terminates its instances'),
      'no stack declares the group',
      'their data outside Volumes',
    ),
  ],
  'unwatch-skipped': (it) => [
    keepGroup(it),
    run(`group unwatch ${it.group}`, 'stops managing its instances, if no stack declares the group'),
  ],
  'not-observed': () => [
    inspect('doctor', 'checks the control plane and its account'),
    change('control-plane', 'get the function sweep running again (docs/reference/runbooks.md#sweepmissing)'),
  ],
  'ec2-unavailable': () => [
    wait(
      'EC2 has an outage or cannot be reached; Holdfast terminates nothing meanwhile, and continues by itself',
    ),
    change(
      'control-plane',
      "if the AWS Health Dashboard shows no outage, restore the control plane's route or VPC endpoint to EC2",
    ),
  ],
  'read-refused': () => [
    change(
      'control-plane',
      "allow the sweep's role to describe instances, in the policy that denies it (docs/reference/iam.md)",
    ),
  ],
  'plugin-failing': (it) => [
    change('plugin', `repair ${it.plugin ?? 'the plugin'}, or its access to the provider`),
    events(it),
  ],
  unknown: (it) => [describe(it), events(it), waitForRetry(it)],
};

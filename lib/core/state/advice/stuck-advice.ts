import type { StuckFacts, StuckObstacle, StuckOn } from '../../problem/cause-facts/stuck-facts.js';
import {
  type AdviceFacts,
  accountStep,
  bootOutputStep,
  checkMembersStep,
  commandStep,
  describeGroupStep,
  editStep,
  type IncidentOf,
  type PossibleSteps,
  rollbackStep,
} from './step.js';

const editAlarms = (it: AdviceFacts, which: string) =>
  editStep(it, 'Updating.Alarms', `correct or remove ${which}`);

const REMEDIES: { readonly [On in StuckOn]: (it: AdviceFacts, facts: StuckFacts[On]) => PossibleSteps } = {
  'alarm-missing': (it, { resource }) => [
    accountStep('alarm', `create the alarm "${resource}"`),
    editAlarms(it, `"${resource}"`),
  ],
  'alarm-without-data': (it, { resource }) => [
    accountStep(
      'alarm',
      `let the alarm "${resource}" treat missing data as not breaching, or publish its metric`,
    ),
    editAlarms(it, `"${resource}"`),
  ],
  'alarm-firing': (it, { resource }) => [
    accountStep('alarm', `fix the cause of the alarm "${resource}"`),
    rollbackStep(it),
    editAlarms(it, `"${resource}"`),
  ],
  'alarms-unreadable': (it) => [
    accountStep(
      'policy',
      "allow Holdfast's role cloudwatch:DescribeAlarms; in an outage of CloudWatch, wait",
    ),
    editAlarms(it, 'the alarms'),
  ],
  clock: () => [accountStep('clock', "synchronize the clocks of the group's instances")],
  agent: () => [
    accountStep(
      'agent',
      "restore the SSM agent or the network of the group's instances, so that commands start in time",
    ),
  ],
  drain: (it, { resource }) => [
    accountStep('drain', `fix the reason why the drain of ${resource ?? 'the member'} is refused`),
    checkMembersStep(it),
  ],
  hook: (_, { resource }) => [
    accountStep('hook', `get the handler of the hook BeforeEnd to answer for ${resource}`),
  ],
  quorum: (it) => [
    checkMembersStep(it),
    accountStep('cluster', 'restore the members that the cluster needs before it can lose one'),
  ],
  protection: (it, { resource }) => [
    commandStep(`group protect ${it.group} ${resource} --end`, 'lets the rollout replace the instance'),
  ],
  evacuation: (_, { resource }) => [
    commandStep(
      `evacuate --zone ${resource} --end`,
      'lets the rollout launch there, once the zone works again',
    ),
  ],
  failures: (it, { resource }) => [
    rollbackStep(it),
    bootOutputStep({ ...it, instance: resource }),
    editStep(it, 'Instance.Properties', 'correct what the new revision changed, here or in Flavor'),
  ],
};

/** A later release may have stored an obstacle that this one does not know. */
const remediesFor = <On extends StuckOn>(it: AdviceFacts, obstacle: StuckObstacle<On>): PossibleSteps =>
  Object.hasOwn(REMEDIES, obstacle.stuckOn) ? REMEDIES[obstacle.stuckOn](it, obstacle) : [];

/** Returns the steps for a stuck rollout. Those for its cause come first, since a rollback does not get the release out. */
export const stuckRolloutSteps = (it: IncidentOf<'rollout-stuck'>): PossibleSteps => {
  const remedies = it.stuckOn === undefined ? [] : remediesFor<StuckOn>(it, it);
  const steps = [...(it.because ?? []), ...remedies, describeGroupStep(it), rollbackStep(it)].flatMap(
    (step) => step || [],
  );
  return steps.filter((step, at) => steps.findIndex(({ does }) => does === step.does) === at);
};

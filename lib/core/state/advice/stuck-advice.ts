import type {
  DetailsByRolloutObstacle,
  RolloutObstacleKind,
  StuckRolloutObstacle,
} from '../../problem/cause-facts/stuck-facts.js';
import {
  type AdviceContext,
  adviceOutsideHoldfast,
  adviceToCheckMembers,
  adviceToDescribeGroup,
  adviceToEditConfig,
  adviceToReadBootOutput,
  adviceToRollBack,
  adviceToRunCommand,
  type CauseWithAdviceContext,
  type OptionalAdviceSteps,
} from './step.js';

const editAlarms = (it: AdviceContext, which: string) =>
  adviceToEditConfig(it, 'Updating.Alarms', `correct or remove ${which}`);

const REMEDIES: {
  readonly [On in RolloutObstacleKind]: (
    it: AdviceContext,
    facts: DetailsByRolloutObstacle[On],
  ) => OptionalAdviceSteps;
} = {
  'alarm-missing': (it, { resource }) => [
    adviceOutsideHoldfast('alarm', `create the alarm "${resource}"`),
    editAlarms(it, `"${resource}"`),
  ],
  'alarm-without-data': (it, { resource }) => [
    adviceOutsideHoldfast(
      'alarm',
      `let the alarm "${resource}" treat missing data as not breaching, or publish its metric`,
    ),
    editAlarms(it, `"${resource}"`),
  ],
  'alarm-firing': (it, { resource }) => [
    adviceOutsideHoldfast('alarm', `fix the cause of the alarm "${resource}"`),
    adviceToRollBack(it),
    editAlarms(it, `"${resource}"`),
  ],
  'alarms-unreadable': (it) => [
    adviceOutsideHoldfast(
      'policy',
      "allow Holdfast's role cloudwatch:DescribeAlarms; in an outage of CloudWatch, wait",
    ),
    editAlarms(it, 'the alarms'),
  ],
  clock: () => [adviceOutsideHoldfast('clock', "synchronize the clocks of the group's instances")],
  agent: () => [
    adviceOutsideHoldfast(
      'agent',
      "restore the SSM agent or the network of the group's instances, so that commands start in time",
    ),
  ],
  drain: (it, { resource }) => [
    adviceOutsideHoldfast('drain', `fix the reason why the drain of ${resource ?? 'the member'} is refused`),
    adviceToCheckMembers(it),
  ],
  hook: (_, { resource }) => [
    adviceOutsideHoldfast('hook', `get the handler of the hook BeforeEnd to answer for ${resource}`),
  ],
  quorum: (it) => [
    adviceToCheckMembers(it),
    adviceOutsideHoldfast('cluster', 'restore the members that the cluster needs before it can lose one'),
  ],
  protection: (it, { resource }) => [
    adviceToRunCommand(
      `group protect ${it.group} ${resource} --end`,
      'lets the rollout replace the instance',
    ),
  ],
  evacuation: (_, { resource }) => [
    adviceToRunCommand(
      `evacuate --zone ${resource} --end`,
      'lets the rollout launch there, once the zone works again',
    ),
  ],
  failures: (it, { resource }) => [
    adviceToRollBack(it),
    adviceToReadBootOutput({ ...it, instance: resource }),
    adviceToEditConfig(it, 'Instance.Properties', 'correct what the new revision changed, here or in Flavor'),
  ],
};

/** Returns the advice for a rollout's obstacle; none if a newer release has stored an obstacle that this one does not know. */
const remediesFor = <On extends RolloutObstacleKind>(
  it: AdviceContext,
  obstacle: StuckRolloutObstacle<On>,
): OptionalAdviceSteps =>
  Object.hasOwn(REMEDIES, obstacle.stuckOn) ? REMEDIES[obstacle.stuckOn](it, obstacle) : [];

/** Returns the advice for a stuck rollout. Steps that fix the cause come before a rollback, since only they let the release finish. */
export const adviceForStuckRollout = (it: CauseWithAdviceContext<'rollout-stuck'>): OptionalAdviceSteps => {
  const remedies = it.stuckOn === undefined ? [] : remediesFor<RolloutObstacleKind>(it, it);
  const steps = [...(it.because ?? []), ...remedies, adviceToDescribeGroup(it), adviceToRollBack(it)].flatMap(
    (step) => step || [],
  );
  return steps.filter((step, at) => steps.findIndex(({ does }) => does === step.does) === at);
};

import type { StuckFacts, StuckObstacle, StuckOn } from '../../problem/cause-facts/stuck-facts.js';
import {
  bootOutput,
  change,
  checkMembers,
  describe,
  edit,
  type Incident,
  type IncidentOf,
  type PossibleSteps,
  rollBack,
  run,
} from './step.js';

const editAlarms = (it: Incident, which: string) => edit(it, 'Updating.Alarms', `correct or remove ${which}`);

const REMEDIES: { readonly [On in StuckOn]: (it: Incident, facts: StuckFacts[On]) => PossibleSteps } = {
  'alarm-missing': (it, { resource }) => [
    change('alarm', `create the alarm "${resource}"`),
    editAlarms(it, `"${resource}"`),
  ],
  'alarm-without-data': (it, { resource }) => [
    change('alarm', `let the alarm "${resource}" treat missing data as not breaching, or publish its metric`),
    editAlarms(it, `"${resource}"`),
  ],
  'alarm-firing': (it, { resource }) => [
    change('alarm', `fix the cause of the alarm "${resource}"`),
    rollBack(it),
    editAlarms(it, `"${resource}"`),
  ],
  'alarms-unreadable': (it) => [
    change('policy', "allow Holdfast's role cloudwatch:DescribeAlarms; in an outage of CloudWatch, wait"),
    editAlarms(it, 'the alarms'),
  ],
  clock: () => [change('clock', "synchronize the clocks of the group's instances")],
  agent: () => [
    change(
      'agent',
      "restore the SSM agent or the network of the group's instances, so that commands start in time",
    ),
  ],
  drain: (it, { resource }) => [
    change('drain', `fix the reason why the drain of ${resource ?? 'the member'} is refused`),
    checkMembers(it),
  ],
  hook: (_, { resource }) => [
    change('hook', `get the handler of the hook BeforeEnd to answer for ${resource}`),
  ],
  quorum: (it) => [
    checkMembers(it),
    change('cluster', 'restore the members that the cluster needs before it can lose one'),
  ],
  protection: (it, { resource }) => [
    run(`group protect ${it.group} ${resource} --end`, 'lets the rollout replace the instance'),
  ],
  evacuation: (_, { resource }) => [
    run(`evacuate --zone ${resource} --end`, 'lets the rollout launch there, once the zone works again'),
  ],
  failures: (it, { resource }) => [
    rollBack(it),
    bootOutput({ ...it, instance: resource }),
    edit(it, 'Instance.Properties', 'correct what the new revision changed, here or in Flavor'),
  ],
};

/** A later release may have stored an obstacle that this one does not know. */
const remediesFor = <On extends StuckOn>(it: Incident, obstacle: StuckObstacle<On>): PossibleSteps =>
  Object.hasOwn(REMEDIES, obstacle.stuckOn) ? REMEDIES[obstacle.stuckOn](it, obstacle) : [];

/** The steps for the cause come first, since a rollback does not get the release out. */
export const stuckSteps = (it: IncidentOf<'rollout-stuck'>): PossibleSteps => {
  const remedies = it.stuckOn === undefined ? [] : remediesFor<StuckOn>(it, it);
  const steps = [...(it.because ?? []), ...remedies, describe(it), rollBack(it)].flatMap(
    (step) => step || [],
  );
  return steps.filter((step, at) => steps.findIndex(({ does }) => does === step.does) === at);
};

import type { GroupView, RolloutView } from '../app/api-types.js';
import type { RolloutStep } from './protocol.js';

type WithoutState<Step> = Step extends unknown ? Omit<Step, 'state'> : never;

/** A rollout's step, with a number that is compared with the rollout's progress to tell whether the step is done. */
type Planned = readonly [position: number, step: WithoutState<RolloutStep>];

const CANARY = 0;
const CANARY_BAKE = 1;
const replacing = (checkpointsPassed: number): number => 2 + 2 * checkpointsPassed;
const checkpoint = (index: number): number => replacing(index) + 1;
const GROWING = 1_000;
const BAKE = 1_001;

/** The steps of a rollout in order, each marked as done, current or pending. */
export const rolloutSteps = (
  rollout: RolloutView,
  group: Pick<GroupView, 'Declared' | 'GrowsLater'>,
): readonly RolloutStep[] => {
  const planned = plannedSteps(rollout, group);
  const isComplete = rollout.Status === 'succeeded' || rollout.Status === 'rolled-back';
  const position = positionOf(rollout);
  // Finds the first step at or after the rollout's position, because the current phase may have no step of its own.
  const next = planned.findIndex(([at]) => at >= position);
  const current = isComplete ? planned.length : next === -1 ? planned.length - 1 : next;
  return planned.map(([, step], index) => ({
    ...step,
    state: index < current ? 'done' : index === current ? 'current' : 'pending',
  }));
};

const positionOf = ({ Phase, Checkpoints, IsRollback }: RolloutView): number => {
  const passed = IsRollback ? 0 : Checkpoints.filter(({ Passed }) => Passed).length;
  const positions: Readonly<Record<string, number>> = {
    canary: CANARY,
    'canary-bake': CANARY_BAKE,
    checkpoint: checkpoint(passed),
    growing: GROWING,
    bake: BAKE,
  };
  return positions[Phase] ?? replacing(passed);
};

const plannedSteps = (
  rollout: RolloutView,
  { Declared, GrowsLater }: Pick<GroupView, 'Declared' | 'GrowsLater'>,
): readonly Planned[] => {
  const { Total, CanarySize = 0, CanaryBakeSeconds = 0, BakeSeconds = 0 } = rollout;
  const steps: Planned[] = [];
  let reached = 0;
  const replace = (position: number, kind: 'canary' | 'replace', upTo: number): void => {
    if (upTo > reached) steps.push([position, { kind, upTo }]);
    reached = Math.max(reached, upTo);
  };
  replace(CANARY, 'canary', CanarySize);
  if (rollout.Opportunistic) return steps;
  if (CanaryBakeSeconds > 0)
    steps.push([CANARY_BAKE, { kind: 'canary-bake', waitMs: CanaryBakeSeconds * 1000 }]);
  const checkpoints = rollout.IsRollback ? [] : rollout.Checkpoints;
  for (const [index, { AtPercent, Wait }] of checkpoints.entries()) {
    replace(replacing(index), 'replace', Math.ceil((AtPercent * Total) / 100));
    const wait = Wait === 'approval' ? Wait : Wait * 1000;
    steps.push([checkpoint(index), { kind: 'checkpoint', atPercent: AtPercent, wait }]);
  }
  replace(replacing(checkpoints.length), 'replace', Total);
  if (GrowsLater !== undefined || (rollout.Phase === 'growing' && rollout.EndedAt === undefined))
    steps.push([GROWING, { kind: 'grow', size: Declared }]);
  if (BakeSeconds > 0) steps.push([BAKE, { kind: 'bake', waitMs: BakeSeconds * 1000 }]);
  return steps;
};

import type { ScalingPolicy, StepAdjustment } from '@aws-sdk/client-auto-scaling';
import type { JsonObject } from '../../core/base/json.js';
import type { AsgFacts } from './asg-facts.js';
import { applicableRemarks, toDocumentDuration } from './leftover.js';

/** The largest size change that an item of `Scaling.Rules` allows. */
const MAX_RULE_CHANGE = 9_999;
/** The shortest cooldown of a rule, because alarms are read once a minute. */
const MIN_COOLDOWN_SECONDS = 60;

export interface TranslatedRules {
  /** One item of `Scaling.Rules` for each alarm. */
  readonly items: readonly JsonObject[];
  /** The change in instances or percent; negative when the policy removes instances. */
  readonly change: number;
  /** The differences from the policy, or the reason why there is no rule. */
  readonly remarks: readonly string[];
}

/** Translates a step or simple scaling policy into items of `Scaling.Rules`. */
export function translateStepPolicy(policy: ScalingPolicy, { group }: AsgFacts): TranslatedRules {
  const none = (why: string): TranslatedRules => ({ items: [], change: 0, remarks: [why] });
  const alarms = (policy.Alarms ?? []).flatMap(({ AlarmName }) => AlarmName ?? []);
  if (alarms.length === 0) return none('no alarm starts it; use `holdfast group scale` instead');
  if (policy.AdjustmentType === 'ExactCapacity')
    return none(
      `alarm "${alarms.join('", "')}" sets an exact size, and a rule adds or takes away; use Schedules`,
    );
  const steps = stepsOf(policy);
  // The policy does not say on which side of the threshold its alarm fires. With steps in both directions, growing is the safe one.
  const first = steps.find(({ by }) => by > 0) ?? steps[0];
  if (first === undefined) return none('it changes nothing');
  const isShare = policy.AdjustmentType === 'PercentChangeInCapacity';
  const text = (by: number) => `${by > 0 ? '+' : ''}${by}${isShare ? '%' : ''}`;
  const change = Math.max(-MAX_RULE_CHANGE, Math.min(MAX_RULE_CHANGE, first.by));
  const further = steps.filter((step) => step !== first).map(({ by }) => text(by));
  const least = policy.MinAdjustmentMagnitude ?? policy.MinAdjustmentStep ?? 1;
  // PutScalingPolicy: a step policy without a warm-up takes the group's, and then the group's cooldown.
  const pause =
    (policy.PolicyType === 'StepScaling'
      ? (policy.EstimatedInstanceWarmup ?? group.DefaultInstanceWarmup)
      : policy.Cooldown) ??
    group.DefaultCooldown ??
    300;
  const Cooldown = toDocumentDuration(Math.max(MIN_COOLDOWN_SECONDS, pause));
  return {
    items: alarms.map((Alarm) => ({ Alarm, Change: text(change), Cooldown })),
    change,
    remarks: applicableRemarks(
      [
        further.length > 0,
        `a rule has one change; left out: ${further.join(', ')} further from the threshold`,
      ],
      [
        first.distance > 0,
        `its step ${text(first.by)} begins ${first.distance} from the alarm's threshold, and the rule acts at the threshold: move the threshold`,
      ],
      [change !== first.by, `a rule changes the size by at most ${MAX_RULE_CHANGE}`],
      // User Guide, "Step and simple scaling policies": "Values greater than 1 are rounded down".
      [isShare && change > 0, 'a share is rounded up here and down there: +10% of 11 adds 2, not 1'],
      [isShare && least > 1, `MinAdjustmentMagnitude ${least}: a share adds at least 1`],
      [pause < MIN_COOLDOWN_SECONDS, `its pause of ${pause} seconds became a Cooldown of ${Cooldown}`],
    ),
  };
}

/** The steps that change something, the nearest to the threshold first. A simple policy has one. */
const stepsOf = ({ StepAdjustments = [], ScalingAdjustment }: ScalingPolicy) =>
  (StepAdjustments.length > 0 ? StepAdjustments : [{ ScalingAdjustment }])
    .map((step) => ({ by: step.ScalingAdjustment ?? 0, distance: distanceOf(step) }))
    .filter(({ by }) => by !== 0)
    .sort((one, other) => one.distance - other.distance);

/**
 * Returns how far a step begins from the alarm's threshold. Its bounds count from the threshold, and a missing one is infinite (API
 * Reference, StepAdjustment).
 */
const distanceOf = (step: StepAdjustment): number =>
  Math.max(0, step.MetricIntervalLowerBound ?? 0, -(step.MetricIntervalUpperBound ?? 0));

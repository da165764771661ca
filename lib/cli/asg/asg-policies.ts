import type { ScalingPolicy } from '@aws-sdk/client-auto-scaling';
import type { JsonObject } from '../../core/base/json.js';
import { type AsgFacts, isAsgProcessSuspended } from './asg-facts.js';
import { translateStepPolicy } from './asg-rules.js';
import { translateTargetTracking } from './asg-track.js';
import {
  applicableOmittedSettings,
  type OmittedSetting,
  type TranslatedAsgSettings,
  withoutUndefinedKeys,
} from './leftover.js';

/** The most items of `Track` and `Rules` that a config document accepts. */
const MAX_SCALING_ITEMS = { Track: 5, Rules: 20 };

export interface TranslatedScalingPolicies extends TranslatedAsgSettings {
  /** Whether the group's size is driven by a tracked metric or an alarm. */
  readonly followsLoad: boolean;
  /** Whether only CPU and requests can raise the size, which both need a running instance. */
  readonly needsInstance: boolean;
}

/**
 * An item for `Scaling.Track` or `Scaling.Rules`, translated from one scaling policy. A document keeps only one item for each
 * metric or alarm.
 */
interface Candidate {
  readonly policy: ScalingPolicy;
  readonly item: JsonObject;
  readonly source: string;
  /** The candidate that asks for more instances has the higher rank. */
  readonly rank: number;
}

/** Scaling policies as keys of `Scaling`, with their numbers unchanged. */
export function translateScalingPolicies(facts: AsgFacts): TranslatedScalingPolicies {
  const translated = facts.policies.map((policy) => ({ policy, ...translate(policy, facts) }));
  const track = chosen(
    'Track',
    translated.flatMap(({ Track = [] }) => Track),
  );
  const rules = chosen(
    'Rules',
    translated.flatMap(({ Rules = [] }) => Rules),
  );
  const keepers = track.kept.filter(({ policy }) => policy.TargetTrackingConfiguration?.DisableScaleIn);
  const neverIn = keepers.length > 0 && keepers.length === track.kept.length;
  const items = (kept: readonly Candidate[]) => (kept.length > 0 ? kept.map(({ item }) => item) : undefined);
  return {
    keys: withoutUndefinedKeys({
      Track: items(track.kept),
      Rules: items(rules.kept),
      ScaleIn: neverIn ? { Enabled: false } : undefined,
    }),
    followsLoad: track.kept.length + rules.kept.length > 0,
    needsInstance:
      track.kept.length > 0 &&
      track.kept.every(({ item }) => item.PerInstance === undefined) &&
      rules.kept.every(({ rank }) => rank < 0),
    left: [
      ...translated.flatMap(({ policy, remarks }) =>
        applicableOmittedSettings([remarks.length > 0, `policy ${policy.PolicyName}`, remarks.join('; ')]),
      ),
      ...track.left,
      ...rules.left,
      ...applicableOmittedSettings(
        [
          keepers.length > 0 && (!neverIn || rules.kept.some(({ rank }) => rank < 0)),
          `DisableScaleIn of ${keepers.map(({ policy }) => policy.PolicyName).join(', ')}`,
          'a group gets smaller only when all its loads allow it, or never, not even by a rule: ScaleIn.Enabled',
        ],
        [
          rules.kept.length > 0,
          'alarms of the policies',
          'a rule acts while its alarm is in ALARM, never on OK; an alarm that measures the AutoScalingGroupName falls silent with the Auto Scaling group',
        ],
      ),
    ],
  };
}

interface Translated {
  readonly Track?: readonly Candidate[];
  readonly Rules?: readonly Candidate[];
  readonly remarks: readonly string[];
}

const translate = (policy: ScalingPolicy, facts: AsgFacts): Translated => {
  if (policy.Enabled === false) return { remarks: ['it is disabled'] };
  if (policy.PolicyType === 'PredictiveScaling')
    return {
      remarks: ['a predictive policy is not imported; Scaling.Short learns daily and weekly patterns'],
    };
  if (isAsgProcessSuspended(facts.group, 'AlarmNotification'))
    return { remarks: ['it is not in force, as the process AlarmNotification is suspended'] };
  if (policy.PolicyType !== 'TargetTrackingScaling') {
    const { items, change: rank, remarks } = translateStepPolicy(policy, facts);
    return { Rules: items.map((item) => ({ policy, item, source: String(item.Alarm), rank })), remarks };
  }
  const { item, load: source = '', remarks } = translateTargetTracking(policy, facts);
  const rank = -(policy.TargetTrackingConfiguration?.TargetValue ?? 0);
  return { Track: item === undefined ? [] : [{ policy, item, source, rank }], remarks };
};

/** Keeps the highest-ranked candidate for each metric or alarm, up to the number of items that a document allows. */
const chosen = (key: keyof typeof MAX_SCALING_ITEMS, candidates: readonly Candidate[]) => {
  const best = new Map<string, Candidate>();
  for (const candidate of candidates)
    if (candidate.rank > (best.get(candidate.source)?.rank ?? Number.NEGATIVE_INFINITY))
      best.set(candidate.source, candidate);
  const kept = [...best.values()].slice(0, MAX_SCALING_ITEMS[key]);
  const left = candidates.flatMap((candidate): readonly OmittedSetting[] => {
    const { policy, item, source } = candidate;
    const winner = kept.find((it) => it.source === source);
    if (JSON.stringify(winner?.item) === JSON.stringify(item)) return [];
    const what = key === 'Rules' ? `alarm "${source}"` : 'its load';
    const why =
      winner === undefined
        ? `${what} is left out, as a document takes ${MAX_SCALING_ITEMS[key]} ${key}`
        : `${what} is taken from policy ${winner.policy.PolicyName}, which asks for at least as many instances`;
    return [{ setting: `policy ${policy.PolicyName}`, why }];
  });
  return { kept, left };
};

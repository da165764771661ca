import type {
  CustomizedMetricSpecification,
  MetricDimension,
  ScalingPolicy,
  TargetTrackingMetricStat,
} from '@aws-sdk/client-auto-scaling';
import { scalingKeySchema } from '../../config/keys/scaling.js';
import { firstJsonMistake } from '../../config/read/check-json.js';
import type { JsonObject } from '../../core/base/json.js';
import type { AsgFacts } from './asg-facts.js';
import { asgTargetGroupsOf } from './asg-traffic.js';
import { applicableRemarks, withoutUndefinedKeys } from './leftover.js';

/** The part of a `Scaling.Track` item that names the metric, without the target value. */
interface Load {
  readonly source: JsonObject;
  /** The key of the `Scaling.Track` item that holds the target value. */
  readonly key: 'CPU' | 'PerInstance' | 'RequestsPerMinute';
  readonly remarks?: readonly string[];
}

/** An item of `Scaling.Track` with its differences from the policy, or only the reason why there is no item. */
export interface TranslatedTrackingPolicy {
  readonly item?: JsonObject;
  /** An identifier of the tracked metric. Two policies that track the same metric have the same one. */
  readonly load?: string;
  readonly remarks: readonly string[];
}

const MAX_TRACK_TARGETS = { CPU: 100, PerInstance: 1_000_000_000, RequestsPerMinute: 1_000_000_000 };
const EACH_MINUTE = 'loads are read once a minute, not more often';

/**
 * Translates a target tracking policy into an item of `Scaling.Track`. The target is an average per instance, or per instance and
 * minute (API Reference, PredefinedMetricSpecification).
 */
export function translateTargetTracking(policy: ScalingPolicy, facts: AsgFacts): TranslatedTrackingPolicy {
  const { TargetValue = 0 } = policy.TargetTrackingConfiguration ?? {};
  const load = loadOf(policy, facts);
  if (typeof load === 'string') return { remarks: [load] };
  if (TargetValue < 1)
    return { remarks: [`its target of ${TargetValue} is less than 1; use a metric that counts more`] };
  const target = Math.min(MAX_TRACK_TARGETS[load.key], Math.floor(TargetValue));
  const item = { ...load.source, [load.key]: target };
  const problem = firstJsonMistake(item) ?? scalingKeySchema.shape.Track.safeParse([item]).error?.issues[0];
  if (problem !== undefined)
    return { remarks: [`its ${String(problem.path.at(-1))} ${problem.message}; use an alarm under Rules`] };
  return {
    item,
    load: JSON.stringify(load.source),
    remarks: [
      ...(load.remarks ?? []),
      ...applicableRemarks(
        [
          target !== TargetValue,
          `its target of ${TargetValue} was rounded down, as a document takes whole numbers up to ${MAX_TRACK_TARGETS[load.key]}`,
        ],
        [
          policy.EstimatedInstanceWarmup !== undefined,
          `EstimatedInstanceWarmup ${policy.EstimatedInstanceWarmup}: CPU of an instance counts when it has been healthy for five minutes, and other loads need no warm-up`,
        ],
      ),
    ],
  };
}

/** Returns the load that a policy tracks, or a string with the reason why Holdfast cannot track it. */
const loadOf = (policy: ScalingPolicy, facts: AsgFacts): Load | string => {
  const { PredefinedMetricSpecification: predefined, CustomizedMetricSpecification: customized } =
    policy.TargetTrackingConfiguration ?? {};
  switch (predefined?.PredefinedMetricType) {
    case 'ASGAverageCPUUtilization':
      return { source: {}, key: 'CPU' };
    case 'ASGAverageCPUUtilizationHighResolution':
      return { source: {}, key: 'CPU', remarks: [EACH_MINUTE] };
    case 'ALBRequestCountPerTarget': {
      const label = predefined.ResourceLabel ?? '';
      const suffix = `:${label.slice(label.indexOf('targetgroup/'))}`;
      const TargetGroup = asgTargetGroupsOf(facts.group).find((arn) => arn.endsWith(suffix));
      return TargetGroup === undefined
        ? 'the group does not have its target group'
        : { source: { TargetGroup }, key: 'RequestsPerMinute' };
    }
    case undefined:
      if (customized === undefined) return 'it has no metric';
      return customized.Metrics?.length ? totalOf(customized.Metrics, facts) : cpuOf(customized, facts);
    default:
      return `there is no ${predefined?.PredefinedMetricType}; use an alarm under Rules`;
  }
};

const NO_TOTAL =
  'its metric is one for each instance, and Track takes totals of the group: name one, or use an alarm under Rules';

const isOfGroup = ({ group }: AsgFacts, dimensions: readonly MetricDimension[] = []): boolean =>
  dimensions.every(
    ({ Name, Value }) => Name === 'AutoScalingGroupName' && Value === group.AutoScalingGroupName,
  );

const cpuOf = (metric: CustomizedMetricSpecification, facts: AsgFacts): Load | string => {
  const { Namespace, MetricName, Dimensions, Statistic = 'Average', Period = 60 } = metric;
  if (Namespace !== 'AWS/EC2' || MetricName !== 'CPUUtilization') return NO_TOTAL;
  if (!isOfGroup(facts, Dimensions)) return 'it follows the CPU of other instances; use an alarm under Rules';
  return {
    source: {},
    key: 'CPU',
    remarks: applicableRemarks(
      [Statistic !== 'Average', `Statistic ${Statistic}: the average counts`],
      [Period < 60, EACH_MINUTE],
    ),
  };
};

/**
 * Translates metric math that divides a total by the number of instances in service. That is the backlog per instance, as AWS's
 * user guide computes it.
 */
const totalOf = (
  queries: NonNullable<CustomizedMetricSpecification['Metrics']>,
  facts: AsgFacts,
): Load | string => {
  const result = queries.find(
    ({ Expression, ReturnData }) => Expression !== undefined && ReturnData !== false,
  );
  const [total, count, ...more] = (result?.Expression ?? '')
    .split('/')
    .map((id) => queries.find(({ Id }) => Id === id.trim())?.MetricStat);
  const isPerInstance =
    more.length === 0 &&
    count?.Metric?.MetricName === 'GroupInServiceInstances' &&
    isOfGroup(facts, count.Metric.Dimensions);
  if (total === undefined || !isPerInstance) return NO_TOTAL;
  const load = metricOf(total, facts);
  if (typeof load === 'string') return load;
  const isFast = queries.some(
    ({ Period, MetricStat }) => Math.min(Period ?? 60, MetricStat?.Period ?? 60) < 60,
  );
  return { ...load, remarks: [...(load.remarks ?? []), ...applicableRemarks([isFast, EACH_MINUTE])] };
};

const metricOf = (
  { Metric, Stat = 'Sum', Unit }: TargetTrackingMetricStat,
  { group, dnsSuffix }: AsgFacts,
): Load | string => {
  const { Namespace, MetricName: Name, Dimensions = [] } = Metric ?? {};
  const dimensions = Object.fromEntries(Dimensions.map(({ Name = '', Value = '' }) => [Name, Value]));
  if (Namespace === 'AWS/SQS' && !dimensions.QueueName)
    return 'its SQS metric has no QueueName; add the queue to Track';
  if (Namespace === 'AWS/SQS' && Name === 'ApproximateNumberOfMessagesVisible') {
    const [, , , region, account] = (group.AutoScalingGroupARN ?? '').split(':');
    return {
      source: { Queue: `https://sqs.${region}.${dnsSuffix}/${account}/${dimensions.QueueName}` },
      key: 'PerInstance',
      remarks: ['messages in flight count as well as visible ones'],
    };
  }
  return {
    source: {
      Metric: withoutUndefinedKeys({
        Namespace,
        Name,
        Dimensions: Dimensions.length > 0 ? dimensions : undefined,
        Stat,
      }),
    },
    key: 'PerInstance',
    remarks: applicableRemarks(
      [
        'AutoScalingGroupName' in dimensions,
        'its metric has the dimension AutoScalingGroupName, and may fall silent when the instances leave',
      ],
      [Unit !== undefined, `Unit ${Unit}: values of every unit count`],
    ),
  };
};

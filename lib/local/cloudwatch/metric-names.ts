import { targetGroupName } from '../../core/text/target-group-name.js';
import { balancerDimensions, type LocalElb } from '../elb/local-elb.js';
import type { MetricIdentity } from './steady-metrics.js';

/**
 * Completes the dimensions of a metric that a user names. A target group's name or ARN is enough, because its load balancer is
 * known.
 */
export const completeMetricIdentity = (
  elb: Pick<LocalElb, 'targetGroups'>,
  namespace: string,
  metric: string,
  given: unknown,
): MetricIdentity => {
  const dimensions = Object.fromEntries(
    Object.entries(typeof given === 'object' && given !== null ? given : {}).map(([key, value]) => [
      key,
      String(value),
    ]),
  );
  const { TargetGroup } = dimensions;
  const known = elb
    .targetGroups()
    .find(({ arn }) => arn === TargetGroup || targetGroupName(arn) === TargetGroup);
  return {
    namespace,
    metric,
    dimensions: known === undefined ? dimensions : { ...dimensions, ...balancerDimensions(known.arn) },
  };
};

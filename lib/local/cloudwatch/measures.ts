import { GROUP_TAG } from '../../core/member/tags.js';
import type { LocalEc2 } from '../ec2/index.js';
import { balancerDimensions, type LocalElb } from '../elb/local-elb.js';
import type { LocalQueue } from '../sqs/queue.js';
import type { LocalCloudWatch } from './local-cloudwatch.js';
import { MINUTE_MS } from './metric-store.js';

/** Publishes the metrics that a load balancer reports for a target group with targets, even without requests. */
export function publishTargetGroupMetrics(elb: LocalElb, cloudwatch: LocalCloudWatch, now: number): void {
  const at = Math.floor(now / MINUTE_MS) * MINUTE_MS - 1;
  for (const { arn, attached } of elb.targetGroups()) {
    const targets = attached ? elb.targets(arn) : [];
    const value = targets.filter(({ state }) => state === 'healthy').length;
    const dimensions = balancerDimensions(arn);
    if (targets.length > 0)
      cloudwatch.put({ namespace: 'AWS/ApplicationELB', metric: 'HealthyHostCount', dimensions, value, at });
  }
}

/** Divides a group's total CPU use, which a user sets with `Group=web`, among its running instances. */
export function publishCpuMetrics(ec2: LocalEc2, cloudwatch: LocalCloudWatch, now: number): void {
  const at = Math.floor(now / MINUTE_MS) * MINUTE_MS - 1;
  const running = ec2.instances().filter(({ state }) => state === 'running');
  for (const group of new Set(running.flatMap(({ tags }) => tags[GROUP_TAG] ?? []))) {
    const names = { namespace: 'AWS/EC2', metric: 'CPUUtilization' };
    const together = cloudwatch.steadyValue({ ...names, dimensions: { Group: group } });
    if (together === undefined) continue;
    const members = running.filter(({ tags }) => tags[GROUP_TAG] === group);
    const value = Math.min(100, together / members.length);
    for (const { id } of members) cloudwatch.put({ ...names, dimensions: { InstanceId: id }, value, at });
  }
}

/** Publishes the queue metrics of SQS for the minute that has just ended. */
export function publishQueueMetrics(
  queues: readonly LocalQueue[],
  cloudwatch: LocalCloudWatch,
  now: number,
): void {
  const at = Math.floor(now / MINUTE_MS) * MINUTE_MS - 1;
  for (const queue of queues) {
    const { visible, inFlight, delayed } = queue.counts();
    const put = (metric: string, value: number) =>
      cloudwatch.put({ namespace: 'AWS/SQS', metric, dimensions: { QueueName: queue.name }, value, at });
    put('ApproximateNumberOfMessagesVisible', visible);
    put('ApproximateNumberOfMessagesNotVisible', inFlight);
    put('ApproximateNumberOfMessagesDelayed', delayed);
    put('ApproximateAgeOfOldestMessage', queue.oldestAgeSeconds());
  }
}

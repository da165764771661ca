import type { TargetHealth } from '@aws-sdk/client-elastic-load-balancing-v2';
import type { Instant } from '../../core/base/ids.js';
import type { TrueInstanceState } from '../ec2/index.js';

/** A target group's settings, as plain JSON. */
export interface LocalTargetGroup {
  readonly name: string;
  readonly arn: string;
  readonly vpc: string;
  /** Its `TargetType`; `instance` when absent. */
  readonly type?: string;
  /** The time from deregistration until the last connection is closed, from 0 to 3,600. ELB's default is 300. */
  readonly deregistrationDelaySeconds: number;
  /** The time from RegisterTargets until the first health check, during which even a failing target is `initial`. Zero if absent. */
  readonly registrationMs?: number;
  /** The time from registration until enough health checks have passed. */
  readonly healthyAfterMs: number;
  /** Whether a load balancer uses the target group. Otherwise its targets are `unused` and have no connections. */
  readonly attached: boolean;
  /** The zones that are enabled on its load balancer; all if absent. Targets in others are `unused`. */
  readonly zones?: readonly string[];
}

/** One registered instance. Plain JSON. */
export interface RegisteredTarget {
  readonly id: string;
  readonly registeredAt: Instant;
  readonly deregisteredAt?: Instant;
  /** If set, the target fails every health check with this reason. */
  readonly failing?: string;
}

/**
 * A target's current health (Elastic Load Balancing API Reference, TargetHealth), or `undefined` if it is no longer
 * registered. Assumptions: a terminated target is deregistered automatically; one that is shutting down is in an
 * invalid state; connections last for the whole delay; an impaired instance fails its health checks.
 */
export function currentTargetHealth(
  group: LocalTargetGroup,
  target: RegisteredTarget,
  instance: TrueInstanceState | undefined,
  now: Instant,
): TargetHealth | undefined {
  if (instance === undefined || instance.state === 'terminated') return undefined;
  if (target.deregisteredAt !== undefined) {
    const until = target.deregisteredAt + group.deregistrationDelaySeconds * 1000;
    if (!group.attached || now >= until) return undefined;
    return said('draining', 'Target.DeregistrationInProgress', 'Target deregistration is in progress');
  }
  if (!group.attached)
    return said('unused', 'Target.NotInUse', 'Target group is not configured to receive traffic');
  if (group.zones !== undefined && !group.zones.includes(instance.zone))
    return said('unused', 'Target.NotInUse', 'The zone of the target is not enabled for the load balancer');
  if (instance.state !== 'running' && instance.state !== 'pending')
    return said('unused', 'Target.InvalidState', 'Target is in the stopped or terminated state');
  const registeredAt = target.registeredAt + (group.registrationMs ?? 0);
  if (now < registeredAt)
    return said('initial', 'Elb.RegistrationInProgress', 'Target registration is in progress');
  if (target.failing !== undefined) return said('unhealthy', 'Target.FailedHealthChecks', target.failing);
  if (instance.checks.instance === 'impaired')
    return said('unhealthy', 'Target.Timeout', 'Request timed out');
  // A stopped instance that was started again is checked from the beginning.
  const checkedSince = Math.max(registeredAt, instance.launchedAt);
  if (instance.state === 'pending' || now < checkedSince + group.healthyAfterMs)
    return said('initial', 'Elb.InitialHealthChecking', 'Initial health checks in progress');
  return { State: 'healthy' };
}

const said = (
  State: NonNullable<TargetHealth['State']>,
  Reason: NonNullable<TargetHealth['Reason']>,
  Description: string,
): TargetHealth => ({ State, Reason, Description });

import { ENVIRONMENT_VARIABLES, launchCheckEnvironment } from '../../core/deployment.js';
import type { SharedResources } from '../foundation.js';

/**
 * Returns the environment variables that make a function use the control plane's shared rate limit on EC2 calls.
 * @throws when a rate is out of range.
 */
export const ec2RateLimitEnvironment = ({
  ec2CallsPerSecond = {},
  ec2InstancesPerSecond: instances,
  ec2Share: share,
}: Pick<SharedResources, 'ec2CallsPerSecond' | 'ec2InstancesPerSecond' | 'ec2Share'>): Readonly<
  Record<string, string>
> => {
  for (const [action, rate] of Object.entries(ec2CallsPerSecond))
    requireRange(`ec2CallsPerSecond.${action}`, rate, 'calls a second', 1_000);
  if (instances !== undefined) requireRange('ec2InstancesPerSecond', instances, 'instances a second', 1_000);
  if (share !== undefined) requireRange('ec2Share', share, "a share of the account's limits", 1);
  return { [ENVIRONMENT_VARIABLES.ec2Calls]: JSON.stringify({ ...ec2CallsPerSecond, instances, share }) };
};

/** The environment of the functions that schedule and run launch checks. */
export const dryRunLaunchEnvironmentVariables = ({
  launchChecks,
  observeOnly,
  ec2Share,
  ec2CallsPerSecond,
}: SharedResources): Readonly<Record<string, string>> =>
  launchChecks && !observeOnly ? launchCheckEnvironment(ec2Share, ec2CallsPerSecond?.RunInstances) : {};

const requireRange = (name: string, value: number, unit: string, most: number): void => {
  if (!(value > 0 && value <= most))
    throw new Error(`${name} is ${value}: give ${unit}, more than 0 and up to ${most}`);
};

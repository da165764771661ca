import { partitionOf } from '../lib/core/base/partition.js';
import {
  ENVIRONMENT_VARIABLES,
  type FunctionName,
  launchCheckEnvironment,
  SWEEP_PERIOD_SECONDS,
} from '../lib/core/deployment.js';
import { ec2RateLimitEnvironment } from '../lib/infra/iam/ec2-calls.js';
import { LOCAL_ACCOUNT, LOCAL_REGION } from '../lib/local/place.js';

/** The props of `ControlPlane` that set its rates. */
export type RateProps = Parameters<typeof ec2RateLimitEnvironment>[0];

/** The variables that the template gives a function and `deployLocalControlPlane` does not. A test compares them with the template. */
export const templateEnvironment = (
  name: FunctionName,
  props: RateProps,
): Readonly<Record<string, string>> => ({
  [ENVIRONMENT_VARIABLES.instanceProfile]: `arn:${partitionOf(LOCAL_REGION).name}:iam::${LOCAL_ACCOUNT}:instance-profile/nodes`,
  [ENVIRONMENT_VARIABLES.probeInterval]: String(SWEEP_PERIOD_SECONDS),
  ...(name === 'reconcile' || name === 'sweep'
    ? launchCheckEnvironment(props.ec2Share, props.ec2CallsPerSecond?.RunInstances)
    : {}),
  ...(name === 'reconcile' || name === 'check-health' ? ec2RateLimitEnvironment(props) : {}),
});

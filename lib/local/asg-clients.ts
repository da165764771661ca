import { AutoScalingClient } from '@aws-sdk/client-auto-scaling';
import { EC2Client } from '@aws-sdk/client-ec2';
import type { Json } from '../core/base/json.js';
import { LOCAL_REGION } from './place.js';
import { routeClientInProcess } from './route-client.js';

/** The clients for migrating from an Auto Scaling group. */
interface AsgClients {
  readonly autoScaling: AutoScalingClient;
  readonly ec2: EC2Client;
}

export const asgMigrationClients = (config: {
  readonly profile?: string;
  readonly region?: string;
}): AsgClients => ({
  autoScaling: new AutoScalingClient(config),
  ec2: new EC2Client(config),
});

/**
 * Returns the SDK clients for migrating from an Auto Scaling group in a local cloud that runs in another process. `call` sends each
 * operation there.
 */
export const localAsgMigrationClients = (
  call: (service: 'Auto Scaling' | 'EC2', operation: string, input: Json) => Promise<unknown>,
): AsgClients => {
  const config = { region: LOCAL_REGION };
  const asJson = (input: unknown): Json => JSON.parse(JSON.stringify(input));
  return {
    autoScaling: routeClientInProcess(new AutoScalingClient(config), (operation, input) =>
      call('Auto Scaling', operation, asJson(input)),
    ),
    ec2: routeClientInProcess(new EC2Client(config), (operation, input) =>
      call('EC2', operation, asJson(input)),
    ),
  };
};

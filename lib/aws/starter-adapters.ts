import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { SFNClient } from '@aws-sdk/client-sfn';
import { DynamoDBDocumentClient } from '@aws-sdk/lib-dynamodb';
import { OTHERS, TABLE } from '../core/base/patience.js';
import { ENVIRONMENT } from '../core/deployment.js';
import { SCHEMA_VERSION } from '../core/group/new-group.js';
import type { TimerClock } from '../ports/clock.js';
import { sdkFailureWatch } from './calls/sdk-failure-watch.js';
import { clientConfig, type Environment } from './client-config.js';
import { dynamoFailures } from './dynamo/dynamo-failures.js';
import { dynamoTable } from './dynamo/dynamo-table.js';
import { stepFunctionsExecutions } from './start-execution.js';

/** The adapters of `start-rollout`, with the only two clients that it needs. */
export const starterAdapters = (environment: Environment, clock: TimerClock) => {
  const client = new SFNClient(clientConfig(environment, OTHERS));
  const dynamo = DynamoDBDocumentClient.from(new DynamoDBClient(clientConfig(environment, TABLE)));
  return {
    clock,
    failures: sdkFailureWatch([client], clock),
    store: dynamoFailures(dynamoTable(dynamo, environment[ENVIRONMENT.table] ?? '', SCHEMA_VERSION)),
    machine: stepFunctionsExecutions({
      client,
      machineArn: environment[ENVIRONMENT.rollingUpdate] || undefined,
    }),
  };
};

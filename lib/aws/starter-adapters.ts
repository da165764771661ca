import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { SFNClient } from '@aws-sdk/client-sfn';
import { DynamoDBDocumentClient } from '@aws-sdk/lib-dynamodb';
import { DEFAULT_CLIENT_TIMEOUTS, DYNAMODB_TIMEOUTS } from '../core/base/patience.js';
import { ENVIRONMENT_VARIABLES } from '../core/deployment.js';
import { SCHEMA_VERSION } from '../core/group/new-group.js';
import type { TimerClock } from '../ports/clock.js';
import { watchSdkClientsForFailures } from './calls/sdk-failure-watch.js';
import { awsClientConfig, type EnvironmentVariables } from './client-config.js';
import { dynamoFailureStore } from './dynamo/dynamo-failures.js';
import { dynamoTable } from './dynamo/dynamo-table.js';
import { stepFunctionsExecutions } from './start-execution.js';

/** The adapters of `start-rollout`, with the only two clients that it needs. */
export const adaptersForRolloutStarter = (environment: EnvironmentVariables, clock: TimerClock) => {
  const client = new SFNClient(awsClientConfig(environment, DEFAULT_CLIENT_TIMEOUTS));
  const dynamo = DynamoDBDocumentClient.from(
    new DynamoDBClient(awsClientConfig(environment, DYNAMODB_TIMEOUTS)),
  );
  return {
    clock,
    failures: watchSdkClientsForFailures([client], clock),
    store: dynamoFailureStore(
      dynamoTable(dynamo, environment[ENVIRONMENT_VARIABLES.table] ?? '', SCHEMA_VERSION),
    ),
    machine: stepFunctionsExecutions({
      client,
      machineArn: environment[ENVIRONMENT_VARIABLES.rollingUpdate] || undefined,
    }),
  };
};

import { CloudWatchClient } from '@aws-sdk/client-cloudwatch';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { EC2Client } from '@aws-sdk/client-ec2';
import { ElasticLoadBalancingV2Client } from '@aws-sdk/client-elastic-load-balancing-v2';
import { EventBridgeClient } from '@aws-sdk/client-eventbridge';
import { LambdaClient } from '@aws-sdk/client-lambda';
import { S3Client } from '@aws-sdk/client-s3';
import { SFNClient } from '@aws-sdk/client-sfn';
import { SQSClient } from '@aws-sdk/client-sqs';
import { SSMClient } from '@aws-sdk/client-ssm';
import { DynamoDBDocumentClient } from '@aws-sdk/lib-dynamodb';
import {
  type ClientTimeouts,
  DEFAULT_CLIENT_TIMEOUTS,
  DYNAMODB_TIMEOUTS,
  EC2_TIMEOUTS,
  LAMBDA_TIMEOUTS,
} from '../core/base/patience.js';
import { awsClientConfig, type EnvironmentVariables } from './client-config.js';

export interface AwsClients {
  readonly ec2: EC2Client;
  readonly ssm: SSMClient;
  readonly dynamo: DynamoDBDocumentClient;
  readonly s3: S3Client;
  readonly sqs: SQSClient;
  readonly events: EventBridgeClient;
  readonly cloudwatch: CloudWatchClient;
  readonly lambda: LambdaClient;
  readonly sfn: SFNClient;
  readonly elb: ElasticLoadBalancingV2Client;
}

/**
 * Creates all clients. The SDK reads `AWS_ENDPOINT_URL` itself. With that variable, S3 uses path-style addresses,
 * because a local endpoint has no host name for each bucket.
 */
export function awsClients(environment: EnvironmentVariables): AwsClients {
  const local = Boolean(environment.AWS_ENDPOINT_URL ?? environment.AWS_ENDPOINT_URL_S3);
  const made = (patience: ClientTimeouts) => awsClientConfig(environment, patience);
  return {
    ec2: new EC2Client(made(EC2_TIMEOUTS)),
    ssm: new SSMClient(made(DEFAULT_CLIENT_TIMEOUTS)),
    dynamo: documentClient(new DynamoDBClient(made(DYNAMODB_TIMEOUTS))),
    s3: new S3Client({ ...made(DEFAULT_CLIENT_TIMEOUTS), forcePathStyle: local }),
    sqs: new SQSClient(made(DEFAULT_CLIENT_TIMEOUTS)),
    events: new EventBridgeClient(made(DEFAULT_CLIENT_TIMEOUTS)),
    cloudwatch: new CloudWatchClient(made(DEFAULT_CLIENT_TIMEOUTS)),
    lambda: new LambdaClient(made(LAMBDA_TIMEOUTS)),
    sfn: new SFNClient(made(DEFAULT_CLIENT_TIMEOUTS)),
    elb: new ElasticLoadBalancingV2Client(made(DEFAULT_CLIENT_TIMEOUTS)),
  };
}

/** A client for items as plain values. It omits attributes that are `undefined`. */
export const documentClient = (client: DynamoDBClient): DynamoDBDocumentClient =>
  DynamoDBDocumentClient.from(client, { marshallOptions: { removeUndefinedValues: true } });

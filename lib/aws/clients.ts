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
import { FLEET, FUNCTIONS, OTHERS, type Patience, TABLE } from '../core/base/patience.js';
import { clientConfig, type Environment } from './client-config.js';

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
export function awsClients(environment: Environment): AwsClients {
  const local = Boolean(environment.AWS_ENDPOINT_URL ?? environment.AWS_ENDPOINT_URL_S3);
  const made = (patience: Patience) => clientConfig(environment, patience);
  return {
    ec2: new EC2Client(made(FLEET)),
    ssm: new SSMClient(made(OTHERS)),
    dynamo: documentClient(new DynamoDBClient(made(TABLE))),
    s3: new S3Client({ ...made(OTHERS), forcePathStyle: local }),
    sqs: new SQSClient(made(OTHERS)),
    events: new EventBridgeClient(made(OTHERS)),
    cloudwatch: new CloudWatchClient(made(OTHERS)),
    lambda: new LambdaClient(made(FUNCTIONS)),
    sfn: new SFNClient(made(OTHERS)),
    elb: new ElasticLoadBalancingV2Client(made(OTHERS)),
  };
}

/** A client for items as plain values. It omits attributes that are `undefined`. */
export const documentClient = (client: DynamoDBClient): DynamoDBDocumentClient =>
  DynamoDBDocumentClient.from(client, { marshallOptions: { removeUndefinedValues: true } });

import { CloudFormationClient } from '@aws-sdk/client-cloudformation';
import { CloudWatchClient } from '@aws-sdk/client-cloudwatch';
import { EC2Client, type EC2ClientConfig } from '@aws-sdk/client-ec2';
import { ElasticLoadBalancingV2Client } from '@aws-sdk/client-elastic-load-balancing-v2';
import { KMSClient } from '@aws-sdk/client-kms';
import { LambdaClient } from '@aws-sdk/client-lambda';
import { S3Client } from '@aws-sdk/client-s3';
import { SFNClient } from '@aws-sdk/client-sfn';
import { SQSClient } from '@aws-sdk/client-sqs';
import { SSMClient } from '@aws-sdk/client-ssm';
import { proxyClientConfig } from '../../lib/cli/target/proxy.js';

export type Clients = ReturnType<typeof clientsOf>;

/** Others in the account ask, too, and nothing may be left because one answer was lost. */
const PATIENCE = { maxAttempts: 8, ...proxyClientConfig() };

export const clientsOf = ({ AWS_ENDPOINT_URL }: NodeJS.ProcessEnv) => ({
  cloudformation: new CloudFormationClient(PATIENCE),
  cloudwatch: new CloudWatchClient(PATIENCE),
  ec2: new EC2Client(PATIENCE),
  kms: new KMSClient(PATIENCE),
  lambda: new LambdaClient(PATIENCE),
  // A local endpoint has no name for each bucket.
  s3: new S3Client({ ...PATIENCE, forcePathStyle: AWS_ENDPOINT_URL !== undefined }),
  sfn: new SFNClient(PATIENCE),
  elb: new ElasticLoadBalancingV2Client(PATIENCE),
  sqs: new SQSClient(PATIENCE),
  ssm: new SSMClient(PATIENCE),
  ssmWithoutRetries: new SSMClient({ ...PATIENCE, maxAttempts: 1 }),
});

/** A client of EC2 with other credentials than the run's. */
export const ec2As = (credentials: EC2ClientConfig['credentials']) =>
  new EC2Client({ ...PATIENCE, credentials });

/** What a service called an error, such as `AccessDeniedException`. */
export const errorName = (error: unknown): string => (error instanceof Error ? error.name : String(error));

/** For people. */
export const errorText = (error: unknown): string =>
  error instanceof Error ? `${error.name}: ${error.message}` : String(error);

import { AutoScalingClient } from '@aws-sdk/client-auto-scaling';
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
import { type Authoriser, authorisationInterceptor } from './authorise.js';
import type { CallLog } from './call-log.js';
import { interceptDynamo, retryAfterLostResponse } from './dynamodb/intercept-dynamo.js';
import type { LocalDynamoDb } from './dynamodb/local-dynamodb.js';
import type { SerialQueue } from './dynamodb/one-at-a-time.js';
import { faultInterceptor, SimulatedCrashError } from './faults/faults.js';
import { type SdkRetryDependencies, sdkRetryInterceptor } from './faults/sdk-attempts.js';
import { killedInvocationGuard } from './lambda/invocation.js';
import { LOCAL_REGION } from './place.js';
import { routeClientInProcess, type SdkCallInterceptor, type SdkOperationHandler } from './route-client.js';
import { failureOf } from './service-errors.js';

/** Real SDK clients, answered by the local cloud. */
export interface LocalSdkClients {
  readonly ec2: EC2Client;
  readonly dynamo: DynamoDBDocumentClient;
  readonly s3: S3Client;
  readonly sqs: SQSClient;
  readonly events: EventBridgeClient;
  readonly lambda: LambdaClient;
  readonly ssm: SSMClient;
  readonly cloudwatch: CloudWatchClient;
  readonly sfn: SFNClient;
  readonly elb: ElasticLoadBalancingV2Client;
  readonly autoScaling: AutoScalingClient;
}

export interface SdkClientDependencies extends SdkRetryDependencies {
  readonly answers: Readonly<Record<Exclude<keyof LocalSdkClients, 'dynamo'>, SdkOperationHandler>>;
  readonly dynamo: Pick<LocalDynamoDb, 'answer'>;
  /** The queue that runs DynamoDB calls one at a time. All principals share it. */
  readonly dynamoLine: SerialQueue;
  readonly authorise: Authoriser;
  readonly callLog: CallLog;
}

/**
 * The clients of one principal. A call passes through the kill guard, the call log, the SDK's attempts, authorization and fault injection.
 * The EC2 emulator injects its own faults.
 */
export function sdkClientsForPrincipal(principal: string, world: SdkClientDependencies): LocalSdkClients {
  const { answers, callLog, faults } = world;
  const guarded: readonly SdkCallInterceptor[] = [
    killedInvocationGuard((error) => error instanceof SimulatedCrashError),
    callLog.intercept(principal),
    sdkRetryInterceptor(principal, world),
    authorisationInterceptor(principal, world.authorise),
  ];
  const faulty = (service: string) => [...guarded, faultInterceptor(faults, failureOf(service))];
  // Caching is safe, because the middleware never changes after setup.
  const config = { region: LOCAL_REGION, cacheMiddleware: true };
  const made = new Map<keyof LocalSdkClients, unknown>();
  /** Clients are costly to create, and most principals use only one or two. */
  const lazily = <Service extends keyof LocalSdkClients>(
    service: Service,
    make: () => LocalSdkClients[Service],
  ): LocalSdkClients[Service] => {
    const client = (made.get(service) as LocalSdkClients[Service] | undefined) ?? make();
    made.set(service, client);
    return client;
  };
  const makeDynamo = () =>
    interceptDynamo(
      DynamoDBDocumentClient.from(new DynamoDBClient({ region: LOCAL_REGION }), {
        marshallOptions: { removeUndefinedValues: true },
      }),
      [...guarded, retryAfterLostResponse, faultInterceptor(faults, failureOf('DynamoDB'))],
      (operation, units) => callLog.addUnits(principal, operation, units),
      world.dynamoLine,
      world.dynamo.answer,
    );
  return {
    get ec2() {
      return lazily('ec2', () => routeClientInProcess(new EC2Client(config), answers.ec2, guarded));
    },
    get s3() {
      return lazily('s3', () => routeClientInProcess(new S3Client(config), answers.s3, faulty('S3')));
    },
    get sqs() {
      return lazily('sqs', () => routeClientInProcess(new SQSClient(config), answers.sqs, faulty('SQS')));
    },
    get events() {
      return lazily('events', () =>
        routeClientInProcess(new EventBridgeClient(config), answers.events, faulty('EventBridge')),
      );
    },
    get lambda() {
      return lazily('lambda', () =>
        routeClientInProcess(new LambdaClient(config), answers.lambda, faulty('Lambda')),
      );
    },
    get ssm() {
      return lazily('ssm', () => routeClientInProcess(new SSMClient(config), answers.ssm, faulty('SSM')));
    },
    get cloudwatch() {
      return lazily('cloudwatch', () =>
        routeClientInProcess(new CloudWatchClient(config), answers.cloudwatch, faulty('CloudWatch')),
      );
    },
    get sfn() {
      return lazily('sfn', () => routeClientInProcess(new SFNClient(config), answers.sfn, faulty('SFN')));
    },
    get elb() {
      return lazily('elb', () =>
        routeClientInProcess(
          new ElasticLoadBalancingV2Client(config),
          answers.elb,
          faulty('Elastic Load Balancing v2'),
        ),
      );
    },
    get autoScaling() {
      return lazily('autoScaling', () =>
        routeClientInProcess(new AutoScalingClient(config), answers.autoScaling, faulty('Auto Scaling')),
      );
    },
    get dynamo() {
      return lazily('dynamo', makeDynamo);
    },
  };
}

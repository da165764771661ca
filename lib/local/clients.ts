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
import { type Authoriser, authorisation } from './authorise.js';
import type { CallLog } from './call-log.js';
import { interceptDynamo, repeatLostAnswers } from './dynamodb/intercept-dynamo.js';
import type { LocalDynamoDb } from './dynamodb/local-dynamodb.js';
import type { Line } from './dynamodb/one-at-a-time.js';
import { CrashError, faultInterceptor } from './faults/faults.js';
import { type AttemptsWorld, sdkAttempts } from './faults/sdk-attempts.js';
import { killGuard } from './lambda/invocation.js';
import { LOCAL_REGION } from './place.js';
import { type Answer, type Interceptor, routeClient } from './route-client.js';
import { failureOf } from './service-errors.js';

/** Real SDK clients, answered by the local cloud. */
export interface Clients {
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

export interface ClientsWorld extends AttemptsWorld {
  readonly answers: Readonly<Record<Exclude<keyof Clients, 'dynamo'>, Answer>>;
  readonly dynamo: Pick<LocalDynamoDb, 'answer'>;
  /** All principals share this queue. */
  readonly dynamoLine: Line;
  readonly authorise: Authoriser;
  readonly callLog: CallLog;
}

/**
 * The clients of one principal. A call passes through the kill guard, the call log, the SDK's attempts, authorization and fault injection.
 * The EC2 emulator injects its own faults.
 */
export function clientsOf(principal: string, world: ClientsWorld): Clients {
  const { answers, callLog, faults } = world;
  const guarded: readonly Interceptor[] = [
    killGuard((error) => error instanceof CrashError),
    callLog.intercept(principal),
    sdkAttempts(principal, world),
    authorisation(principal, world.authorise),
  ];
  const faulty = (service: string) => [...guarded, faultInterceptor(faults, failureOf(service))];
  // Caching is safe, because the middleware never changes after setup.
  const config = { region: LOCAL_REGION, cacheMiddleware: true };
  const made = new Map<keyof Clients, unknown>();
  /** Clients are costly to create, and most principals use only one or two. */
  const lazily = <Service extends keyof Clients>(
    service: Service,
    make: () => Clients[Service],
  ): Clients[Service] => {
    const client = (made.get(service) as Clients[Service] | undefined) ?? make();
    made.set(service, client);
    return client;
  };
  const makeDynamo = () =>
    interceptDynamo(
      DynamoDBDocumentClient.from(new DynamoDBClient({ region: LOCAL_REGION }), {
        marshallOptions: { removeUndefinedValues: true },
      }),
      [...guarded, repeatLostAnswers, faultInterceptor(faults, failureOf('DynamoDB'))],
      (operation, units) => callLog.addUnits(principal, operation, units),
      world.dynamoLine,
      world.dynamo.answer,
    );
  return {
    get ec2() {
      return lazily('ec2', () => routeClient(new EC2Client(config), answers.ec2, guarded));
    },
    get s3() {
      return lazily('s3', () => routeClient(new S3Client(config), answers.s3, faulty('S3')));
    },
    get sqs() {
      return lazily('sqs', () => routeClient(new SQSClient(config), answers.sqs, faulty('SQS')));
    },
    get events() {
      return lazily('events', () =>
        routeClient(new EventBridgeClient(config), answers.events, faulty('EventBridge')),
      );
    },
    get lambda() {
      return lazily('lambda', () => routeClient(new LambdaClient(config), answers.lambda, faulty('Lambda')));
    },
    get ssm() {
      return lazily('ssm', () => routeClient(new SSMClient(config), answers.ssm, faulty('SSM')));
    },
    get cloudwatch() {
      return lazily('cloudwatch', () =>
        routeClient(new CloudWatchClient(config), answers.cloudwatch, faulty('CloudWatch')),
      );
    },
    get sfn() {
      return lazily('sfn', () => routeClient(new SFNClient(config), answers.sfn, faulty('SFN')));
    },
    get elb() {
      return lazily('elb', () =>
        routeClient(
          new ElasticLoadBalancingV2Client(config),
          answers.elb,
          faulty('Elastic Load Balancing v2'),
        ),
      );
    },
    get autoScaling() {
      return lazily('autoScaling', () =>
        routeClient(new AutoScalingClient(config), answers.autoScaling, faulty('Auto Scaling')),
      );
    },
    get dynamo() {
      return lazily('dynamo', makeDynamo);
    },
  };
}

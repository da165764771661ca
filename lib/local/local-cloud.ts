import { join } from 'node:path';
import type { RandomSource } from '../ports/random.js';
import { type Authoriser, allowAllCalls } from './authorise.js';
import { type LocalAutoScaling, localAutoScaling } from './autoscaling/local-autoscaling.js';
import { type CallLog, createCallLog } from './call-log.js';
import { type LocalSdkClients, sdkClientsForPrincipal } from './clients.js';
import { type LocalCloudWatch, localCloudWatch } from './cloudwatch/local-cloudwatch.js';
import { publishCpuMetrics, publishQueueMetrics, publishTargetGroupMetrics } from './cloudwatch/measures.js';
import { persistAfterExternalEc2Changes, persistingEc2Handler } from './disk/keep-ec2.js';
import { lockDirectory } from './disk/lock-directory.js';
import {
  noPersistence,
  type PersistableState,
  persistenceInFolder,
  type StateWriter,
} from './disk/persist.js';
import { type LocalDynamoDb, localDynamoDb, unavailableDynamoDb } from './dynamodb/local-dynamodb.js';
import { serialRequestQueue } from './dynamodb/one-at-a-time.js';
import { addImageToAccount } from './ec2/add-to-world.js';
import { type Ec2AccountResources, type Ec2Delays, type LocalEc2, localEc2 } from './ec2/index.js';
import { type LocalElb, localElb } from './elb/local-elb.js';
import type { EmittedEvent } from './events/event.js';
import {
  type LocalEventBridge,
  type LocalEventRule,
  type LocalEventSchedule,
  localEventBridge,
} from './events/local-events.js';
import { type LocalSnsTopics, localSnsTopics } from './events/topics.js';
import { type FaultInjector, noFaults } from './faults/faults.js';
import { startSqsEventSource } from './lambda/event-source.js';
import type { LambdaHandler, LocalFunctionOptions } from './lambda/invoke-function.js';
import { type LocalLambda, localLambda } from './lambda/local-lambda.js';
import { fileContentStore } from './s3/blobs.js';
import { type LocalS3, localS3 } from './s3/local-s3.js';
import { seededRandom } from './seeded-random.js';
import { type LocalSqs, localSqs } from './sqs/local-sqs.js';
import type { QueueOptions } from './sqs/queue.js';
import { type LocalSsm, localSsm } from './ssm/local-ssm.js';
import { resolvePublicImageAlias } from './ssm/public-images.js';
import { type LocalStepFunctions, localStepFunctions } from './states/local-states.js';
import type { LocalClock } from './time/clock.js';

export interface LocalCloudOptions {
  readonly clock: LocalClock;
  /** The same seed and the same calls on a virtual clock give the same cloud. */
  readonly seed: number;
  /** The folder in which state is persisted. Without it, state is only in memory. */
  readonly directory?: string;
  readonly faults?: FaultInjector;
  readonly authorise?: Authoriser;
  readonly world?: Ec2AccountResources;
  readonly timing?: Partial<Ec2Delays>;
  /** `tiny`, the default, forces callers to paginate. `real` has AWS's page sizes, for measurements. */
  readonly pages?: 'tiny' | 'real';
  /** Omits DynamoDB, for functions that have their own store. This speeds up simulations with thousands of clouds. */
  readonly withoutTable?: boolean;
  /** Replaces the built-in DynamoDB. */
  readonly dynamo?: LocalDynamoDb;
  /** The delay until an event reaches its targets. */
  readonly eventLatencyMs?: number;
  /**
   * Called when state cannot be written, such as on a full disk. Acknowledged changes are safe, but no more are
   * persisted.
   */
  readonly onUnwritten?: (error: Error) => void;
  /** Receives background failures, such as a failed asynchronous invocation or a lost event. */
  readonly onError?: (problem: { readonly where: string; readonly error: unknown }) => void;
}

/** An emulation of AWS on one machine. It has no knowledge of Holdfast. */
export interface LocalCloud {
  readonly clock: LocalClock;
  readonly random: RandomSource;
  readonly ec2: LocalEc2;
  readonly s3: LocalS3;
  readonly sqs: LocalSqs;
  readonly events: LocalEventBridge;
  readonly lambda: LocalLambda;
  readonly ssm: LocalSsm;
  readonly cloudwatch: LocalCloudWatch;
  readonly states: LocalStepFunctions;
  readonly elb: LocalElb;
  readonly autoScaling: LocalAutoScaling;
  readonly topics: LocalSnsTopics;
  readonly callLog: CallLog;
  readonly dynamo: Pick<LocalDynamoDb, 'tableName' | 'createTable'>;
  /** The cached clients of a principal, under whose name calls are counted and authorised. */
  clients(principal: string): LocalSdkClients;
  registerFunction(name: string, handler: LambdaHandler, options: LocalFunctionOptions): void;
  addRule(rule: LocalEventRule): void;
  addSchedule(schedule: LocalEventSchedule): void;
  /** Feeds a function from a queue, with one message per invocation and limited concurrency. */
  mapQueue(queue: string, functionName: string, concurrency: number): void;
  /** Creates an SQS queue, and returns its URL. */
  createQueue(name: string, options?: QueueOptions): string;
  createBucket(name: string): void;
  /** Creates an SNS topic, and returns its ARN. */
  createTopic(name: string): string;
  emit(event: EmittedEvent): void;
  /** Persists additional state in the cloud's folder; see `StatePersistence`. */
  keep(name: string, kept: PersistableState): StateWriter;
  /** Persists all state and stops background work. The caller stops the clock. */
  stop(): Promise<void>;
}

const REAL_PAGES = { byDefault: 1_000, atMost: 1_000 };

/**
 * Starts the emulators, and restores their state from the folder.
 * @throws when another local cloud uses the folder.
 */
export async function startLocalCloud(options: LocalCloudOptions): Promise<LocalCloud> {
  const { clock, directory, faults = noFaults() } = options;
  const random = seededRandom(options.seed);
  const unlock = directory === undefined ? () => {} : lockDirectory(directory);
  const persistence =
    directory === undefined ? noPersistence : persistenceInFolder(directory, options.onUnwritten);
  const { openLog } = persistence;
  const pageSize = options.pages === 'real' ? 1_000 : undefined;
  const log = createCallLog();
  const known: LocalSnsTopics = localSnsTopics(clock);
  const report = (where: string) => (error: unknown) => options.onError?.({ where, error });
  /**
   * The writers that persist each service's state, by name. Each is added after its service is created, and no state changes before
   * that.
   */
  const keepers = new Map<string, StateWriter>();
  const changed = (name: string) => () => keepers.get(name)?.changed();
  const flushed = (name: string) => () => keepers.get(name)?.flush();
  const keep = (name: string, kept: PersistableState): StateWriter => {
    const keeper = persistence.keep(name, kept);
    keepers.set(name, keeper);
    return keeper;
  };

  const sqs = localSqs({ clock, random, changed: changed('sqs') });
  const events: LocalEventBridge = localEventBridge({
    openLog,
    clock,
    random,
    latencyMs: options.eventLatencyMs,
    deliveries: faults.deliveries,
    invokeLater: (name, event) => lambda.invokeLater(name, event),
    sendToQueue: (queue, body, attributes) => void sqs.find(queue).send(body, attributes),
    publish: known.publish,
    onLost: (event, error) => report(`event ${event['detail-type']}`)(error),
  });
  const cloudwatch = localCloudWatch({
    openLog,
    clock,
    pageSize,
    emit: events.emit,
    act: (arn, message, subject) => {
      if (arn.includes(':sns:')) known.publish(arn, message, subject);
    },
    changed: changed('cloudwatch'),
  });
  const lambda: LocalLambda = localLambda({
    openLog,
    clock,
    random,
    metrics: cloudwatch,
    sendToQueue: (queue, body) => void sqs.find(queue).send(body),
  });
  lambda.onError((failure) => report(failure.function)(failure.error));
  const ssm = localSsm({
    openLog,
    clock,
    random,
    pageSize,
    publicParameter: (name) => {
      const { images, publicParameters } = ec2.world();
      const image = resolvePublicImageAlias(name, images);
      if (image && !images.some(({ id }) => id === image.id))
        ec2.changeWorld((world) => addImageToAccount(world, image));
      return publicParameters?.[name] ?? image?.id;
    },
    changed: flushed('ssm'),
  });
  const raw = localEc2({
    clock,
    faults,
    random,
    emit: (event) => {
      changed('ec2')();
      events.deliver(event);
    },
    world: options.world,
    timing: options.timing,
    ...(options.pages === 'real' && { pages: REAL_PAGES }),
    resolveParameter: async (name) => ssm.value(name),
  });
  const ec2Keeper = keep('ec2', raw);
  const ec2: LocalEc2 = {
    ...raw,
    answer: persistingEc2Handler(raw.answer, ec2Keeper),
    others: persistAfterExternalEc2Changes(raw, ec2Keeper),
    changeWorld: (change) => {
      raw.changeWorld(change);
      ec2Keeper.flush();
    },
  };
  const s3 = localS3({
    clock,
    random,
    pageSize,
    emit: events.emit,
    changed: flushed('s3'),
    ...(directory !== undefined && { blobs: fileContentStore(join(directory, 's3')) }),
  });
  keep('s3', s3);
  keep('ssm', ssm);
  keep('sqs', sqs);
  keep('cloudwatch', cloudwatch);
  cloudwatch.beforeEvaluation(() => publishQueueMetrics(sqs.queues(), cloudwatch, clock.now()));
  const states = localStepFunctions({
    clock,
    random,
    pageSize,
    emit: events.emit,
    clients: (role) => clientsFor(role),
    changed: flushed('states'),
    onError: report('an execution'),
  });
  // Restoring aborts the executions that were running, which must be persisted too.
  keep('states', states).changed();
  const elb = localElb({
    clock,
    instance: ec2.instance,
    defaultVpc: () => (ec2.world().vpcs.find(({ isDefault }) => isDefault) ?? ec2.world().vpcs[0])?.id ?? '',
    deleted: () => faults.deleted(),
    changed: flushed('elb'),
    pageSize,
  });
  keep('elb', elb);
  cloudwatch.beforeEvaluation(() => publishTargetGroupMetrics(elb, cloudwatch, clock.now()));
  cloudwatch.beforeEvaluation(() => publishCpuMetrics(ec2, cloudwatch, clock.now()));
  const autoScaling = localAutoScaling({
    clock,
    ec2,
    elb,
    cloudwatch,
    changed: flushed('autoscaling'),
    pageSize,
  });
  keep('autoscaling', autoScaling);
  const ourDynamo = (): LocalDynamoDb => {
    try {
      return options.withoutTable ? unavailableDynamoDb : localDynamoDb(clock, persistence, directory);
    } catch (error) {
      unlock();
      throw error;
    }
  };
  const dynamo = options.dynamo ?? ourDynamo();

  // A DynamoDB that the caller supplies may do real I/O, so virtual time is held still during its calls, even if the calling code
  // also sleeps elsewhere.
  const table: Pick<LocalDynamoDb, 'answer'> = options.dynamo
    ? { answer: (operation, input) => clock.run(() => dynamo.answer(operation, input), 'DynamoDB') }
    : dynamo;
  // Retry jitter has its own random source, so that an injected fault does not change the IDs that a seed generates.
  const jitter = seededRandom(options.seed);
  const dynamoLine = serialRequestQueue();
  const clients = new Map<string, LocalSdkClients>();
  const clientsFor = (principal: string): LocalSdkClients => {
    const made: LocalSdkClients =
      clients.get(principal) ??
      sdkClientsForPrincipal(principal, {
        answers: {
          ec2: ec2.answer,
          s3: s3.answer,
          sqs: sqs.answer,
          events: events.answer,
          lambda: lambda.answer,
          ssm: ssm.answer,
          cloudwatch: cloudwatch.answer,
          sfn: states.answer,
          elb: elb.answer,
          autoScaling: autoScaling.answer,
        },
        dynamo: table,
        dynamoLine,
        authorise: options.authorise ?? allowAllCalls,
        callLog: log,
        faults,
        clock,
        jitter,
      });
    clients.set(principal, made);
    return made;
  };
  const mappings: (() => void)[] = [];
  return {
    clock,
    random,
    ec2,
    s3,
    sqs,
    events,
    lambda,
    ssm,
    cloudwatch,
    states,
    elb,
    autoScaling,
    topics: known,
    callLog: log,
    dynamo,
    clients: clientsFor,
    registerFunction: lambda.registerFunction,
    addRule: events.addRule,
    addSchedule: events.addSchedule,
    mapQueue: (queue, functionName, concurrency) =>
      void mappings.push(
        startSqsEventSource(sqs.find(queue), lambda, functionName, concurrency, clock, report(functionName)),
      ),
    createQueue: sqs.createQueue,
    createBucket: s3.createBucket,
    createTopic: known.createTopic,
    emit: events.emit,
    keep,
    stop: async () => {
      for (const unmap of mappings) unmap();
      states.stop();
      events.stop();
      cloudwatch.stop();
      ec2Keeper.changed();
      persistence.stop();
      await dynamo.stop();
      unlock();
    },
  };
}

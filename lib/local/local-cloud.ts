import { join } from 'node:path';
import type { Random } from '../ports/random.js';
import { type Authoriser, allowAll } from './authorise.js';
import { type LocalAutoScaling, localAutoScaling } from './autoscaling/local-autoscaling.js';
import { type CallLog, callLog } from './call-log.js';
import { type Clients, clientsOf } from './clients.js';
import { type LocalCloudWatch, localCloudWatch } from './cloudwatch/local-cloudwatch.js';
import { measureCpu, measureQueues, measureTargets } from './cloudwatch/measures.js';
import { keptAnswer, keptOthers } from './disk/keep-ec2.js';
import { lockDirectory } from './disk/lock-directory.js';
import { forgetful, type Keeper, type Kept, persistIn } from './disk/persist.js';
import { type LocalDynamoDb, localDynamoDb, noTable } from './dynamodb/local-dynamodb.js';
import { oneAtATime } from './dynamodb/one-at-a-time.js';
import { withImage } from './ec2/add-to-world.js';
import { type LocalEc2, localEc2, type Timing, type World } from './ec2/index.js';
import { type LocalElb, localElb } from './elb/local-elb.js';
import type { EmittedEvent } from './events/event.js';
import { type LocalEvents, localEvents, type Rule, type Schedule } from './events/local-events.js';
import { type Topics, topics } from './events/topics.js';
import { type Faults, noFaults } from './faults/faults.js';
import { eventSource } from './lambda/event-source.js';
import type { FunctionOptions, Handler } from './lambda/invoke-function.js';
import { type LocalLambda, localLambda } from './lambda/local-lambda.js';
import { fileBlobs } from './s3/blobs.js';
import { type LocalS3, localS3 } from './s3/local-s3.js';
import { seededRandom } from './seeded-random.js';
import { type LocalSqs, localSqs } from './sqs/local-sqs.js';
import type { QueueOptions } from './sqs/queue.js';
import { type LocalSsm, localSsm } from './ssm/local-ssm.js';
import { publicImage } from './ssm/public-images.js';
import { type LocalStates, localStates } from './states/local-states.js';
import type { LocalClock } from './time/clock.js';

export interface LocalCloudOptions {
  readonly clock: LocalClock;
  /** The same seed and the same calls on a virtual clock give the same cloud. */
  readonly seed: number;
  /** The folder in which state is persisted. Without it, state is only in memory. */
  readonly directory?: string;
  readonly faults?: Faults;
  readonly authorise?: Authoriser;
  readonly world?: World;
  readonly timing?: Partial<Timing>;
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

/** AWS on one machine: nothing in it knows Holdfast. */
export interface LocalCloud {
  readonly clock: LocalClock;
  readonly random: Random;
  readonly ec2: LocalEc2;
  readonly s3: LocalS3;
  readonly sqs: LocalSqs;
  readonly events: LocalEvents;
  readonly lambda: LocalLambda;
  readonly ssm: LocalSsm;
  readonly cloudwatch: LocalCloudWatch;
  readonly states: LocalStates;
  readonly elb: LocalElb;
  readonly autoScaling: LocalAutoScaling;
  readonly topics: Topics;
  readonly callLog: CallLog;
  readonly dynamo: Pick<LocalDynamoDb, 'tableName' | 'createTable'>;
  /** The cached clients of a principal, under whose name calls are counted and authorised. */
  clients(principal: string): Clients;
  registerFunction(name: string, handler: Handler, options: FunctionOptions): void;
  addRule(rule: Rule): void;
  addSchedule(schedule: Schedule): void;
  /** Feeds a function from a queue, with one message per invocation and limited concurrency. */
  mapQueue(queue: string, functionName: string, concurrency: number): void;
  /** @returns its URL. */
  createQueue(name: string, options?: QueueOptions): string;
  createBucket(name: string): void;
  /** @returns its ARN. */
  createTopic(name: string): string;
  emit(event: EmittedEvent): void;
  /** Persists additional state in the cloud's folder; see `Persistence`. */
  keep(name: string, kept: Kept): Keeper;
  /** Persists all state and stops background work. The caller stops the clock. */
  stop(): Promise<void>;
}

const REAL_PAGES = { byDefault: 1_000, atMost: 1_000 };

/** @throws when another local cloud uses the folder. */
export async function startLocalCloud(options: LocalCloudOptions): Promise<LocalCloud> {
  const { clock, directory, faults = noFaults() } = options;
  const random = seededRandom(options.seed);
  const unlock = directory === undefined ? () => {} : lockDirectory(directory);
  const persistence = directory === undefined ? forgetful : persistIn(directory, options.onUnwritten);
  const { openLog } = persistence;
  const pageSize = options.pages === 'real' ? 1_000 : undefined;
  const log = callLog();
  const known: Topics = topics(clock);
  const report = (where: string) => (error: unknown) => options.onError?.({ where, error });
  /** Keepers are created after their services, and no state changes before that. */
  const keepers = new Map<string, Keeper>();
  const changed = (name: string) => () => keepers.get(name)?.changed();
  const flushed = (name: string) => () => keepers.get(name)?.flush();
  const keep = (name: string, kept: Kept): Keeper => {
    const keeper = persistence.keep(name, kept);
    keepers.set(name, keeper);
    return keeper;
  };

  const sqs = localSqs({ clock, random, changed: changed('sqs') });
  const events: LocalEvents = localEvents({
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
      const image = publicImage(name, images);
      if (image && !images.some(({ id }) => id === image.id))
        ec2.changeWorld((world) => withImage(world, image));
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
    answer: keptAnswer(raw.answer, ec2Keeper),
    others: keptOthers(raw, ec2Keeper),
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
    ...(directory !== undefined && { blobs: fileBlobs(join(directory, 's3')) }),
  });
  keep('s3', s3);
  keep('ssm', ssm);
  keep('sqs', sqs);
  keep('cloudwatch', cloudwatch);
  cloudwatch.beforeEvaluation(() => measureQueues(sqs.queues(), cloudwatch, clock.now()));
  const states = localStates({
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
  cloudwatch.beforeEvaluation(() => measureTargets(elb, cloudwatch, clock.now()));
  cloudwatch.beforeEvaluation(() => measureCpu(ec2, cloudwatch, clock.now()));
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
      return options.withoutTable ? noTable : localDynamoDb(clock, persistence, directory);
    } catch (error) {
      unlock();
      throw error;
    }
  };
  const dynamo = options.dynamo ?? ourDynamo();

  // Another DynamoDB may do real I/O, during which time must stand still even if its caller also sleeps elsewhere.
  const table: Pick<LocalDynamoDb, 'answer'> = options.dynamo
    ? { answer: (operation, input) => clock.run(() => dynamo.answer(operation, input), 'DynamoDB') }
    : dynamo;
  // Retries have their own random numbers, so that a fault does not change the IDs of a seed.
  const jitter = seededRandom(options.seed);
  const dynamoLine = oneAtATime();
  const clients = new Map<string, Clients>();
  const clientsFor = (principal: string): Clients => {
    const made: Clients =
      clients.get(principal) ??
      clientsOf(principal, {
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
        authorise: options.authorise ?? allowAll,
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
        eventSource(sqs.find(queue), lambda, functionName, concurrency, clock, report(functionName)),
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

import { Duration } from 'aws-cdk-lib';
import { Queue, QueueEncryption } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import { WAKE_QUEUE_MAX_RECEIVE_COUNT, WAKE_VISIBILITY_SECONDS } from '../core/deployment.js';
import { DeadLetters, SHORT_DEAD_LETTER_RETENTION } from './dead-letters.js';

/** The queue that delivers wakes to `reconcile`. */
export class WakeQueue extends Construct {
  readonly queue: Queue;
  readonly deadLetters: Queue;

  constructor(scope: Construct, id: string) {
    super(scope, id);
    // The dead-letter retention includes the time for all attempts, because a message's age counts from when it was first sent (SQS
    // Developer Guide, "Setting-up dead-letter queue retention").
    const attempts = Duration.seconds(WAKE_QUEUE_MAX_RECEIVE_COUNT * WAKE_VISIBILITY_SECONDS);
    this.deadLetters = new DeadLetters(this, 'DeadLetters', SHORT_DEAD_LETTER_RETENTION.plus(attempts)).queue;
    this.queue = new Queue(this, 'Queue', {
      encryption: QueueEncryption.SQS_MANAGED,
      enforceSSL: true,
      visibilityTimeout: Duration.seconds(WAKE_VISIBILITY_SECONDS),
      // A request to reconcile a group is useless after an hour, because the periodic sweep of all groups has sent another by then.
      retentionPeriod: Duration.hours(1),
      deadLetterQueue: { queue: this.deadLetters, maxReceiveCount: WAKE_QUEUE_MAX_RECEIVE_COUNT },
    });
  }
}

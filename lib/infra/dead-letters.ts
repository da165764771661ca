import { Duration } from 'aws-cdk-lib';
import { PolicyStatement } from 'aws-cdk-lib/aws-iam';
import type { IDestination } from 'aws-cdk-lib/aws-lambda';
import { type IQueue, Queue, QueueEncryption } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import { acknowledgeNagFindings } from './iam/acknowledge.js';

/**
 * The retention for dead letters whose work the periodic sweep of all groups repeats anyway. They expire soon, so the queue's alarm
 * clears without a purge.
 */
export const SHORT_DEAD_LETTER_RETENTION = Duration.minutes(20);

/** A dead-letter queue. By default it keeps messages for two weeks, which is the maximum of SQS. */
export class DeadLetters extends Construct {
  readonly queue: Queue;

  constructor(scope: Construct, id: string, retentionPeriod = Duration.days(14)) {
    super(scope, id);
    this.queue = new Queue(this, 'Queue', {
      encryption: QueueEncryption.SQS_MANAGED,
      enforceSSL: true,
      retentionPeriod,
    });
    acknowledgeNagFindings(this.queue, { 'AwsSolutions-SQS3': 'this queue is itself a dead-letter queue' });
  }
}

/** A destination for failed invocations. The CDK's own would add a second policy with unneeded permissions. */
export const deadLetterDestination = (queue: IQueue): IDestination => ({
  bind: () => ({ destination: queue.queueArn }),
});

/** The permission for `deadLetterDestination`: Lambda sends dead letters with the function's role. */
export const deadLetterStatement = (queue: IQueue): PolicyStatement =>
  new PolicyStatement({ sid: 'DeadLetters', actions: ['sqs:SendMessage'], resources: [queue.queueArn] });

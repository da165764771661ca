import { Duration } from 'aws-cdk-lib';
import { PolicyStatement } from 'aws-cdk-lib/aws-iam';
import type { IFunction, Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import type { Queue } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import {
  configTrigger,
  ENVIRONMENT_VARIABLES,
  GROUPS_PREFIX,
  PROPOSED_UPLOADS_PREFIX,
  RESULTS_PREFIX,
  TABLE_KEYS,
} from '../../core/deployment.js';
import { DeadLetters, deadLetterDestination, deadLetterStatement } from '../dead-letters.js';
import { eventRule } from '../event-rule.js';
import type { SharedResources } from '../foundation.js';
import { COMMIT_WILDCARDS, commitStatements } from '../iam/commit-statements.js';
import { indexQueryStatement } from '../iam/statements.js';
import { HoldfastFunction } from './holdfast-function.js';

/** Commits or plans uploaded files. A failed invocation is retried twice, then sent to a dead-letter queue. */
export class ConfigUploaded extends Construct {
  readonly function: LambdaFunction;
  readonly deadLetters: Queue;

  constructor(
    scope: Construct,
    id: string,
    props: {
      readonly foundation: SharedResources;
      readonly reconcile: IFunction;
      readonly imageParameters: readonly string[];
    },
  ) {
    super(scope, id);
    const { foundation, reconcile } = props;
    const { bucket } = foundation.config;
    const objects = (prefix: string) => bucket.arnForObjects(`${prefix}*`);
    this.deadLetters = new DeadLetters(this, 'DeadLetters').queue;
    this.function = new HoldfastFunction(this, 'Handler', {
      name: 'config-uploaded',
      foundation,
      environment: { [ENVIRONMENT_VARIABLES.reconcile]: reconcile.functionName },
      statements: [
        indexQueryStatement(foundation, TABLE_KEYS.listIndex),
        ...commitStatements(foundation, reconcile, props.imageParameters),
        new PolicyStatement({
          sid: 'ReadConfig',
          // Signatures are read from the latest version of a separate object.
          actions: ['s3:GetObjectVersion', ...(foundation.signers ? ['s3:GetObject'] : [])],
          resources: [GROUPS_PREFIX, PROPOSED_UPLOADS_PREFIX].map(objects),
        }),
        // Without this permission, S3 answers "access denied" instead of "no such key" for a missing file.
        new PolicyStatement({
          sid: 'TellAbsence',
          actions: ['s3:ListBucket'],
          resources: [bucket.bucketArn],
        }),
        new PolicyStatement({
          sid: 'CurrentVersion',
          actions: ['s3:ListBucketVersions'],
          resources: [bucket.bucketArn],
        }),
        new PolicyStatement({
          sid: 'CloseUploads',
          actions: ['dynamodb:DeleteItem'],
          resources: [foundation.table.table.tableArn],
        }),
        new PolicyStatement({
          sid: 'WriteResults',
          actions: ['s3:PutObject'],
          resources: [objects(RESULTS_PREFIX)],
        }),
        deadLetterStatement(this.deadLetters),
      ],
      wildcards: [
        ...COMMIT_WILDCARDS,
        {
          resources: [GROUPS_PREFIX, PROPOSED_UPLOADS_PREFIX, RESULTS_PREFIX].map(objects),
          reason: 'users choose the names of their files',
        },
      ],
    }).function;
    this.function.configureAsyncInvoke({
      retryAttempts: 2,
      maxEventAge: Duration.hours(6),
      onFailure: deadLetterDestination(this.deadLetters),
    });
    eventRule(this, configTrigger(bucket.bucketName), this.function, {
      deadLetters: this.deadLetters,
      maxEventAge: Duration.hours(24),
      retries: 185,
    });
  }
}

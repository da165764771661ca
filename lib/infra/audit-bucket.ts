import { Duration, RemovalPolicy } from 'aws-cdk-lib';
import { ArnPrincipal, PolicyStatement } from 'aws-cdk-lib/aws-iam';
import type { IKey } from 'aws-cdk-lib/aws-kms';
import type { Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import {
  BlockPublicAccess,
  Bucket,
  BucketEncryption,
  ObjectLockRetention,
  ObjectOwnership,
} from 'aws-cdk-lib/aws-s3';
import { Construct } from 'constructs';
import { ENVIRONMENT_VARIABLES } from '../core/deployment.js';
import { acknowledgeNagFindings } from './iam/acknowledge.js';
import { unknownPropsCheck } from './unknown-props.js';

/** The settings of the option `auditBucket`. */
export interface AuditOptions {
  /**
   * How long a record cannot be deleted or changed, in whole days. S3 deletes it afterwards.
   * @default 400 days
   */
  readonly retention?: Duration;
  /**
   * Uses Object Lock's compliance mode, in which even the root user cannot shorten the retention. Otherwise
   * `s3:BypassGovernanceRetention` allows that.
   * @default false
   */
  readonly compliance?: boolean;
}

/** Finds the unknown props of `AuditOptions`. @internal */
export const checkAuditProps = unknownPropsCheck<AuditOptions>({
  retention: true,
  compliance: true,
});

/**
 * Stores every command, document, plan and termination under Object Lock. Holdfast only writes to it, and it outlives
 * the stack.
 */
export class AuditBucket extends Construct {
  readonly bucket: Bucket;

  constructor(
    scope: Construct,
    id: string,
    props: AuditOptions & {
      readonly encryptionKey?: IKey | undefined;
      /** The functions that run commands and terminate instances. */
      readonly writers: readonly LambdaFunction[];
    },
  ) {
    super(scope, id);
    const retention = props.retention ?? Duration.days(400);
    const days = retention.toDays({ integral: false });
    if (!Number.isInteger(days) || days < 1)
      throw new Error(
        `auditBucket.retention: give whole days, at least one, not ${retention.toHumanString()}`,
      );
    this.bucket = new Bucket(this, 'Bucket', {
      versioned: true,
      objectLockEnabled: true,
      objectLockDefaultRetention: props.compliance
        ? ObjectLockRetention.compliance(retention)
        : ObjectLockRetention.governance(retention),
      blockPublicAccess: BlockPublicAccess.BLOCK_ALL,
      objectOwnership: ObjectOwnership.BUCKET_OWNER_ENFORCED,
      enforceSSL: true,
      minimumTLSVersion: 1.2,
      removalPolicy: RemovalPolicy.RETAIN,
      ...(props.encryptionKey
        ? { encryption: BucketEncryption.KMS, encryptionKey: props.encryptionKey, bucketKeyEnabled: true }
        : { encryption: BucketEncryption.S3_MANAGED }),
      lifecycleRules: [
        { expiration: Duration.days(days + 1), noncurrentVersionExpiration: Duration.days(1) },
      ],
    });
    // The bucket policy grants this, because the roles' policies are close to IAM's size limit.
    this.bucket.addToResourcePolicy(
      new PolicyStatement({
        sid: 'Write',
        principals: props.writers.map(({ role }) => new ArnPrincipal(role?.roleArn ?? '')),
        actions: ['s3:PutObject'],
        resources: [this.bucket.arnForObjects('*')],
      }),
    );
    for (const writer of props.writers)
      writer.addEnvironment(ENVIRONMENT_VARIABLES.audit, this.bucket.bucketName);
    acknowledgeNagFindings(this.bucket, {
      'AwsSolutions-S1': 'its objects cannot be changed; access logs would need a second bucket',
    });
  }
}

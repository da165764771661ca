import { Aws } from 'aws-cdk-lib';
import { PolicyStatement } from 'aws-cdk-lib/aws-iam';
import type { JustifiedWildcard } from './acknowledge.js';
import { kmsViaService } from './via-service.js';

/** Any key in this region, including the keys of other accounts. */
const ANY_KEY = `arn:${Aws.PARTITION}:kms:${Aws.REGION}:*:key/*`;

/** The resource of `secretsKeyStatements`, for cdk-nag. */
export const ANY_KEY_WILDCARD: JustifiedWildcard = {
  resources: [ANY_KEY],
  reason:
    'a secret keeps the key with which it was written, and a condition limits the statement to named parameters',
};

/**
 * Allows Parameter Store to use a key for the named parameters, whose ARNs are the encryption context (KMS Developer Guide, "How AWS
 * Systems Manager Parameter Store uses AWS KMS"). Without that condition, a role with `AmazonSSMManagedInstanceCore` would read every
 * secret. It names no key, because a secret keeps the key with which it was written, and a role may precede its control plane.
 */
export function secretsKeyStatements({
  reads,
  writes = [],
}: {
  readonly reads: readonly string[];
  readonly writes?: readonly string[];
}): PolicyStatement[] {
  const statement = (actions: string[], names: readonly string[]) =>
    names.length === 0
      ? []
      : [
          new PolicyStatement({
            actions,
            resources: [ANY_KEY],
            conditions: {
              StringEquals: { 'kms:ViaService': kmsViaService('ssm') },
              StringLike: { 'kms:EncryptionContext:PARAMETER_ARN': names.map(contextOf) },
            },
          }),
        ];
  // GenerateDataKey is needed in accounts whose default parameter tier is advanced.
  return [...statement(['kms:Decrypt'], reads), ...statement(['kms:Encrypt', 'kms:GenerateDataKey'], writes)];
}

/**
 * Returns the pattern of a parameter's encryption context. It omits the region and the account, because the statements on
 * parameters already fix them, and each reference to them costs a join in the template.
 */
const contextOf = (name: string): string => `arn:*:parameter/${name.replace(/^\//, '')}`;

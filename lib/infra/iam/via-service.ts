import { Aws } from 'aws-cdk-lib';

/**
 * The value of `kms:ViaService` for a service in the stack's region. Its suffix is the same in every partition, also in China (KMS Developer
 * Guide, "Services that support the kms:ViaService condition key").
 */
export const kmsViaService = (service: string): string => `${service}.${Aws.REGION}.amazonaws.com`;

import type { SpecDocument } from '../../app/api-types.js';

/** The parts of a synthesized stack that the doctor checks. */
export interface TemplateAccountRequirements {
  /** The template's groups. They name subnets and roles that do not exist before the deployment. */
  readonly groups: readonly SpecDocument[];
  /** The number of SSM documents in the template. */
  readonly documents: number;
  /** The number of Elastic IP addresses that the template allocates from Amazon's pool. */
  readonly elasticIps: number;
  /** The resources on which its policies allow `kms:CreateGrant`, as `volumeKeys` does. Each is JSON, since an ARN may be a function. */
  readonly grantedKeys: readonly string[];
}

/** Reads the needs from the values of a template's `Resources`, which may be malformed. */
export function accountRequirementsOfTemplate(
  groups: readonly SpecDocument[],
  resources: readonly unknown[],
): TemplateAccountRequirements {
  const ofType = (type: string) =>
    resources.filter((it) => Object(it).Type === type).map((it) => Object(Object(it).Properties));
  const policies = [
    ...ofType('AWS::IAM::Policy'),
    ...ofType('AWS::IAM::ManagedPolicy'),
    ...ofType('AWS::IAM::Role').flatMap((it) => it.Policies),
  ];
  return {
    groups,
    documents: ofType('AWS::SSM::Document').length,
    elasticIps: ofType('AWS::EC2::EIP').filter((it) => isAmazonPool(it.PublicIpv4Pool)).length,
    grantedKeys: policies
      .flatMap((it) => it?.PolicyDocument?.Statement)
      .filter((it) => it?.Effect === 'Allow' && [it.Action].flat().includes('kms:CreateGrant'))
      .map((it) => JSON.stringify(it.Resource ?? [])),
  };
}

/** Whether an address is Amazon's, and not one that the account has brought. */
export const isAmazonPool = (pool: unknown = 'amazon'): boolean => pool === 'amazon';

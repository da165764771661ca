import type { SpecDocument } from '../../app/api-types.js';
import type { GroupSpec } from '../../core/spec/group-spec.js';
import { type AccountClients, addReadCacheToClients } from './account.js';
import { checkSecretRoles, secretsOfGroup } from './check-secret-roles.js';
import { ec2SpecsOf } from './diagnose.js';
import { type DoctorFinding, InconclusiveError, verdictOnError } from './finding.js';
import { readControlPlaneStack } from './read-stack.js';

const PERMISSIONS =
  'lambda:GetFunctionConfiguration, kms:GetKeyPolicy, iam:GetInstanceProfile and iam:SimulatePrincipalPolicy';

interface Rotation {
  readonly choice: { readonly stack: string; readonly plane?: string };
  readonly group: string;
  /** All groups of the control plane. */
  readonly documents: readonly SpecDocument[];
}

/**
 * The reasons why nodes may be unable to join after a rotation. New tokens are written with the control plane's key, but the old ones
 * may be under the AWS managed key, which every role can use. A role that cannot be checked is a reason too.
 */
export async function findTokenRotationRisks(
  clients: AccountClients,
  rotation: Rotation,
): Promise<readonly string[]> {
  const findings = await checkRoles(clients, rotation).catch((error: unknown) => [
    { subject: `stack ${rotation.choice.stack}`, ...verdictOnError(error) },
  ]);
  const risks = findings.filter(({ status }) => status !== 'ok');
  return [
    ...risks.map(({ subject, status, message }) => `${subject}: ${status}: ${message}`),
    ...(risks.some(({ status }) => status === 'not checked')
      ? [`the check of roles needs ${PERMISSIONS}`]
      : []),
  ];
}

async function checkRoles(
  clients: AccountClients,
  { choice, group, documents }: Rotation,
): Promise<readonly Omit<DoctorFinding, 'check'>[]> {
  const specs = ec2SpecsOf(documents);
  const [token] = specs.filter(({ id }) => id === group).map(workerTokenOf);
  if (token === undefined) return [];
  const account = addReadCacheToClients(clients);
  const { plane, verdict } = await readControlPlaneStack(account, choice);
  if (plane?.stackTag === undefined) throw new InconclusiveError(verdict.message);
  const ofCluster = specs.filter((spec) => workerTokenOf(spec) === token);
  return checkSecretRoles(account, ofCluster, specs, plane, plane.stackTag);
}

/**
 * Returns the SSM parameter name of the worker join token, which a cluster's managers and workers share. The name is only compared
 * between groups, so it is built with an arbitrary stack name.
 */
const workerTokenOf = (spec: GroupSpec): string | undefined => {
  const { own = [], others = [] } = secretsOfGroup(spec, 'stack', 'none') ?? {};
  return [...own, ...others].find((name) => name.endsWith('/worker-token'));
};

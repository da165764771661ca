import { GetInstanceProfileCommand } from '@aws-sdk/client-iam';
import { GetKeyPolicyCommand } from '@aws-sdk/client-kms';
import { flavorAndComboParts } from '../../config/plugin-instance.js';
import { ENVIRONMENT_VARIABLES } from '../../core/deployment.js';
import type { GroupSpec } from '../../core/spec/group-spec.js';
import { flavorRegistry } from '../../flavors/index.js';
import { type FlavorSecrets, flavorSecretsOf } from '../../flavors/secrets.js';
import { type DoctorAccount, deniedActions } from './account.js';
import { keyPolicyAllows, VIA_SERVICE_SUFFIX } from './check-access.js';
import { listClusterSecrets } from './check-secrets.js';
import {
  type DoctorFinding,
  type DoctorVerdict,
  failedVerdict,
  notCheckedVerdict,
  okVerdict,
} from './finding.js';
import { checkNamedResources, readGroupAccountRequirements } from './group-needs.js';
import type { DeployedControlPlane } from './read-stack.js';

/** The secrets that a role decrypts, and those among them that it also encrypts. */
interface SecretUse {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
}

/**
 * Checks that the role of each cluster's nodes may use the control plane's key for their secrets.
 * @param committed the stack's groups. A document without `Encryption` keeps its group's current mode, and a new cluster is
 * encrypted.
 */
export const checkSecretRoles = (
  account: DoctorAccount,
  groups: readonly GroupSpec[],
  committed: readonly GroupSpec[],
  plane: DeployedControlPlane,
  stack: string,
): Promise<readonly DoctorFinding[]> =>
  checkNamedResources<SecretUse>(
    'secret-role',
    groups,
    async (spec) => {
      const stored = committed.find(({ id }) => id === spec.id);
      const secrets = secretsOfGroup(
        spec,
        stack,
        spec.encryption ?? (stored ? (stored.encryption ?? 'none') : 'required'),
      );
      if (secrets === undefined) return [];
      const { own, others, folder } = secrets;
      const existing = folder === undefined ? [] : await listClusterSecrets(account, stack);
      const inFolder = existing.map(({ name }) => name).filter((name) => name.startsWith(`${folder}/`));
      // A user's script that mentions the KMS key's variable is assumed to write secrets. If its folder has none yet, a wildcard
      // stands for them.
      const usesKey =
        folder !== undefined &&
        JSON.stringify(spec.flavor.properties).includes(ENVIRONMENT_VARIABLES.secretsKey);
      const writes = usesKey ? (inFolder.length > 0 ? inFolder : [`${folder}/*`]) : own;
      const reads = [...new Set([...writes, ...inFolder, ...others])];
      if (reads.length === 0) return [];
      const { profile, template } = await readGroupAccountRequirements(account, spec);
      // A group whose launch template has no instance profile is skipped here, because the check of node roles already reports it.
      const named = profile ?? (template === undefined ? await plane.nodeProfile() : undefined);
      return named === undefined ? [] : [{ name: named.replace(/^.*\//, ''), use: { reads, writes } }];
    },
    (profile, use) => judgeRole(account, profile, use, plane),
  );

/** The secrets that a group's nodes use; `undefined` if it has no cluster. */
export function secretsOfGroup(
  { id: group, allocation, flavor: { plugin, properties } }: GroupSpec,
  stack: string,
  encryption: NonNullable<GroupSpec['encryption']>,
): FlavorSecrets | undefined {
  const flavors = flavorRegistry();
  const context = { stack, group, allocation };
  for (const { value } of flavorAndComboParts({
    path: [],
    value: { Plugin: plugin, Properties: properties },
  })) {
    const { Plugin, Properties = {} } = Object(value);
    const flavor = flavors.find(String(Plugin));
    const path = flavor?.cluster?.(Properties, context)?.path;
    if (flavor === undefined || path === undefined) continue;
    const usedPath = flavor.usesCluster?.(Properties, context);
    const secrets = flavorSecretsOf(flavor.name, { stack, group, path, usedPath, encryption });
    if (secrets !== undefined) return secrets;
  }
  return undefined;
}

async function judgeRole(
  account: DoctorAccount,
  InstanceProfileName: string,
  use: SecretUse,
  plane: DeployedControlPlane,
): Promise<DoctorVerdict> {
  const { InstanceProfile } = await account.iam.send(new GetInstanceProfileCommand({ InstanceProfileName }));
  const { Arn: role, RoleName } = InstanceProfile?.Roles?.[0] ?? {};
  if (role === undefined) return failedVerdict('the instance profile has no role; add one');
  const [, partition, , , owner] = role.split(':');
  const arnOf = (service: string, resource: string) =>
    `arn:${partition}:${service}:${account.region}:${owner}:${resource}`;
  const key = await plane.secretsKey();
  const policy = await policyOf(account, key);
  const viaService = `ssm.${account.region}.${VIA_SERVICE_SUFFIX}`;
  const lacking = new Map<string, readonly string[]>();
  for (const name of use.reads) {
    const needed = ['kms:Decrypt', ...(use.writes.includes(name) ? ['kms:Encrypt'] : [])];
    const actions = needed.filter((it) => !keyPolicyAllows(policy, role, it));
    if (actions.length === 0) continue;
    // A role's IAM policies grant access to a key only if the key's policy allows the role's account.
    if (!actions.every((it) => keyPolicyAllows(policy, `arn:${partition}:iam::${owner}:root`, it)))
      return keyPolicyAllows(policy, '*', 'kms:Decrypt')
        ? notCheckedVerdict(
            `the policy of key ${key} admits every principal, under conditions that are not evaluated here`,
          )
        : failedVerdict(
            `the policy of key ${key} admits neither the account nor role ${RoleName}; allow one of them ${actions.join(', ')}`,
          );
    const context = {
      'kms:ViaService': viaService,
      'kms:EncryptionContext:PARAMETER_ARN': arnOf('ssm', `parameter${name}`),
    };
    const denied = await deniedActions(account, role, actions, key, context);
    if (denied.length > 0) lacking.set(name, denied);
  }
  if (lacking.size === 0) return okVerdict(`role ${RoleName} may use the key of its cluster's secrets`);
  const lacks = [...new Set([...lacking.values()].flat())];
  const statement = {
    Effect: 'Allow',
    Action: lacks.includes('kms:Encrypt') ? [...lacks, 'kms:GenerateDataKey'] : lacks,
    Resource: '*',
    Condition: {
      StringEquals: { 'kms:ViaService': viaService },
      StringLike: {
        'kms:EncryptionContext:PARAMETER_ARN': [...lacking.keys()].map((it) =>
          arnOf('ssm', `parameter${it}`),
        ),
      },
    },
  };
  return failedVerdict(
    `role ${RoleName} lacks ${lacks.join(', ')} for its cluster's secrets. Deploy its NodeRole with this release, or allow this in the role and its permissions boundary: ${JSON.stringify(statement)}`,
  );
}

const policyOf = ({ kms, once }: DoctorAccount, KeyId: string): Promise<string> =>
  once(`policy of ${KeyId}`, async () => {
    const { Policy = '{}' } = await kms.send(new GetKeyPolicyCommand({ KeyId, PolicyName: 'default' }));
    return Policy;
  });

import { DescribeKeyCommand } from '@aws-sdk/client-kms';
import { paginateDescribeParameters, paginateGetParameterHistory } from '@aws-sdk/client-ssm';
import { mapConcurrently } from '../../core/base/in-flight.js';
import { isClusterSecret, secretPaths } from '../../flavors/secrets.js';
import { collectPages, type DoctorAccount } from './account.js';
import {
  type DoctorFinding,
  type DoctorVerdict,
  failedVerdict,
  okVerdict,
  runDoctorCheck,
  undefinedOnAwsError,
} from './finding.js';
import type { DeployedControlPlane } from './read-stack.js';

/**
 * The doctor's finding on a control plane's secrets. `examples/encrypt-again.sh` reads the extra fields `key` and `open` from the
 * output of `--json`.
 */
interface SecretsFinding extends DoctorFinding {
  /** The ARN of the control plane's key, if it is enabled. */
  readonly key?: string;
  /** The secrets that have a version under the AWS managed key. */
  readonly open?: readonly string[];
}

interface StoredSecret {
  readonly name: string;
  /** The KMS key that encrypts the secret's newest version. */
  readonly key: string | undefined;
  readonly version: number | undefined;
}

/** The number of concurrent calls to Parameter Store, which allows only a few of these calls a second. */
const AT_ONCE = 2;

/** The secrets of a control plane's clusters, without their values. */
export const listClusterSecrets = (
  { ssm: client, once }: DoctorAccount,
  stack: string,
): Promise<readonly StoredSecret[]> =>
  once('secrets', async () => {
    const found: StoredSecret[] = [];
    for (const path of secretPaths(stack)) {
      const ParameterFilters = [{ Key: 'Path', Option: 'Recursive', Values: [path] }];
      const pages = paginateDescribeParameters({ client, pageSize: 50 }, { ParameterFilters });
      for (const { Name: name = '', Type, KeyId: key, Version: version } of await collectPages(
        pages,
        (it) => it.Parameters,
      ))
        if (Type === 'SecureString' && isClusterSecret(stack, name)) found.push({ name, key, version });
    }
    return found;
  });

/**
 * Checks that the KMS keys of the control plane and its secrets are enabled, and that no version of a secret is encrypted with the
 * AWS managed key.
 */
export async function checkSecrets(
  account: DoctorAccount,
  plane: DeployedControlPlane,
  stackTag: string,
): Promise<SecretsFinding> {
  let details: Pick<SecretsFinding, 'key' | 'open'> = {};
  const finding = await runDoctorCheck('secrets', 'secrets of clusters', async () => {
    const key = await plane.secretsKey();
    const state = await stateOfKey(account, key);
    if (state !== 'Enabled')
      return failedVerdict(
        `their key ${key} is ${state}, so no node can join a cluster; cancel its deletion, and enable it`,
      );
    const secrets = await listClusterSecrets(account, stackTag);
    const areOpen = await mapConcurrently(AT_ONCE, secrets, (it) => hasOpenVersion(account, it));
    const open = secrets.filter((_, index) => areOpen[index]).map(({ name }) => name);
    details = { key, open };
    if (open.length === 0)
      return (
        (await unreadableSecrets(account, secrets, key)) ??
        okVerdict(`${secrets.length} stored, and none under the AWS managed key`)
      );
    const problem = `any role that may read parameters can read ${open.join(', ')}, because the key aws/ssm encrypts a version of each`;
    const step = `bash node_modules/holdfast/examples/encrypt-again.sh ${plane.name} --region ${account.region}`;
    return failedVerdict(
      `${problem}. Let your clients' roles decrypt them, restart older managers of Kubernetes, and run: ${step}`,
    );
  });
  return { ...finding, ...details };
}

const stateOfKey = async ({ kms }: DoctorAccount, KeyId: string): Promise<string | undefined> =>
  (await kms.send(new DescribeKeyCommand({ KeyId }))).KeyMetadata?.KeyState;

/**
 * Finds the secrets whose KMS key can no longer be used. A secret keeps the key with which it was written, and after a rollback or
 * redeployment a user may delete that key because it looks unused.
 */
async function unreadableSecrets(
  account: DoctorAccount,
  secrets: readonly StoredSecret[],
  ownKey: string,
): Promise<DoctorVerdict | undefined> {
  for (const key of new Set(secrets.map((it) => it.key))) {
    if (key === undefined || key === ownKey) continue;
    const state = await stateOfKey(account, key).catch(undefinedOnAwsError('NotFoundException'));
    if (state === 'Enabled') continue;
    const names = secrets.filter((it) => it.key === key).map(({ name }) => name);
    const remedy =
      state === undefined
        ? "is deleted; write them again with the control plane's key"
        : `is ${state}; cancel its deletion, and enable it`;
    return failedVerdict(`no node can read ${names.join(', ')}, because their key ${key} ${remedy}`);
  }
  return undefined;
}

/**
 * Whether any version of a secret is under the AWS managed key. An overwrite leaves the earlier versions readable as `NAME:1`
 * (Systems Manager User Guide, "Working with parameter versions").
 */
async function hasOpenVersion(
  { ssm: client }: DoctorAccount,
  { name, key, version }: StoredSecret,
): Promise<boolean> {
  if (isAwsKey(key) || version === 1) return isAwsKey(key);
  try {
    const pages = paginateGetParameterHistory({ client, pageSize: 50 }, { Name: name });
    return (await collectPages(pages, (it) => it.Parameters)).some(
      (it) => it.Type === 'SecureString' && isAwsKey(it.KeyId),
    );
  } catch (error) {
    // The secret's cluster has just been destroyed.
    if (error instanceof Error && error.name === 'ParameterNotFound') return false;
    throw error;
  }
}

const isAwsKey = (key: string | undefined): boolean => key === undefined || key.endsWith('alias/aws/ssm');

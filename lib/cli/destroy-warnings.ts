import type { ApiResult } from '../app/api-types.js';
import type { Json } from '../core/base/json.js';
import { getAtPath } from '../core/base/json-path.js';
import { declaredEncryption } from '../core/spec/encryption.js';
import { CommandFailure } from './failure.js';
import type { ControlPlaneClient } from './target/target.js';

const CA_STEPS = 'steps 3 and 5 of docs/tasks/backup.md#return-a-running-cluster-to-a-backup';

/** The warning for a destroy of an encrypted cluster, whose parameters are deleted with its last member. */
export const caDeletionWarning = (id: string): string =>
  `destroying ${id} deletes its cluster's certificate authority (CA), and a new CA locks out every client. To keep the CA, follow ${CA_STEPS}`;

export interface DestroyWarnings {
  readonly warnings: readonly string[];
  /** Whether destroying this group can make another group lose its quorum. */
  readonly risksQuorum: boolean;
}

/**
 * Returns the warnings to show before destroying the group `id`, which is one of the groups `all`.
 * @param stored the group's stored properties. Unlike a config document, they always state the encryption setting.
 */
export const destroyWarnings = async (
  target: ControlPlaneClient,
  id: string,
  stored: Json,
  all: readonly string[],
): Promise<DestroyWarnings> => {
  const { Warnings = [], RisksQuorum = false, KeepsParameters } = await effectsOf(target, id, stored, all);
  const losesCa = !KeepsParameters && (declaredEncryption(stored) ?? 'none') !== 'none';
  return { warnings: [...Warnings, ...(losesCa ? [caDeletionWarning(id)] : [])], risksQuorum: RisksQuorum };
};

/**
 * Asks the control plane what destroying a group would do. If the control plane refuses, this returns nothing, and the real destroy
 * request later reports the reason.
 */
const effectsOf = async (
  target: ControlPlaneClient,
  ID: string,
  stored: Json,
  all: readonly string[],
): Promise<Partial<ApiResult<'Group.Destroy'>>> => {
  if ((getAtPath(stored, ['Flavor', 'Plugin']) ?? 'vanilla') === 'vanilla') return {};
  const Together = all.filter((it) => it !== ID);
  return target
    .call('Group.Destroy', { ID, Pretend: true, ...(Together.length > 0 && { Together }) })
    .catch((error: unknown) => {
      if (error instanceof CommandFailure && error.code !== 'Interrupted') return {};
      throw error;
    });
};

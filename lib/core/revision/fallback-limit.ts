import type { ConfigHash } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';

/**
 * Returns how many instances a group may run from its last converged revision; `undefined` if there is no limit. The limit ends
 * when the group converges or is rolled back.
 */
export const maxInstancesOfSteadyRevision = (
  group: Pick<GroupRecord, 'fallbackLimit' | 'steady' | 'configHash'>,
): number | undefined => group.steady && maxInstancesOfEarlierConfig(group, group.steady.configHash);

/** Returns how many instances of this config a group may run while it is the last converged one; `undefined` if there is no limit. */
export const maxInstancesOfEarlierConfig = (
  { fallbackLimit, configHash }: Pick<GroupRecord, 'fallbackLimit' | 'configHash'>,
  config: ConfigHash,
): number | undefined =>
  config === configHash
    ? undefined
    : [fallbackLimit, fallbackLimit?.next].find((it) => it?.configHash === config)?.instances;

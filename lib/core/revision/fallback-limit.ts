import type { ConfigHash } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';

/** How many instances of the steady revision a group may run; `undefined` if there is no limit. It ends with a convergence or a rollback. */
export const maxInstancesOfSteadyRevision = (
  group: Pick<GroupRecord, 'fallbackLimit' | 'steady' | 'configHash'>,
): number | undefined => group.steady && maxInstancesOfEarlierConfig(group, group.steady.configHash);

/** The limit that applies while a revision with this config is the steady one. */
export const maxInstancesOfEarlierConfig = (
  { fallbackLimit, configHash }: Pick<GroupRecord, 'fallbackLimit' | 'configHash'>,
  config: ConfigHash,
): number | undefined =>
  config === configHash
    ? undefined
    : [fallbackLimit, fallbackLimit?.next].find((it) => it?.configHash === config)?.instances;

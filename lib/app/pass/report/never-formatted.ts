import { stopCause, wasEverHealthy } from '../../../core/member/instance.js';
import type { Cause } from '../../../core/problem/cause.js';
import type { PassState } from '../pass-state.js';

/**
 * Returns a cause if the members of a cluster that has never worked shut themselves down, because their volumes are empty and they
 * may not format them. An earlier group may have left the volumes empty, if their first attachment failed. Lost data looks the
 * same, so only a user may replace the volumes.
 */
export const diagnoseUnformattedVolumes = ({ group, revision, records }: PassState): Cause | undefined => {
  const declared = (group.volumes ?? []).filter(({ name }) =>
    revision.volumes?.some((it) => it.name === name),
  );
  if (group.steady !== undefined || records.some(wasEverHealthy)) return undefined;
  if (declared.some((it) => it.current || it.newest || it.restored)) return undefined;
  const used = declared.filter(({ blank }) => !blank);
  const [last] = records
    .filter((it) => stopCause(it) === 'self' && used.some(({ id }) => it.disks?.volumes?.includes(id)))
    .sort((one, other) => other.launchedAt - one.launchedAt || (one.id < other.id ? -1 : 1));
  const resource = [...new Set(used.map(({ name }) => `"${name}"`))].join(', ');
  return last && { kind: 'never-formatted', resource, instances: last.id };
};

import type { InstanceId } from '../../core/base/ids.js';
import { MANUAL_RECOVERY_RUNBOOK, noRecoverCommandText } from '../../core/cluster/recovery.js';
import { leastStaleMember, recommendedSurvivor, whyUnfitAsSurvivor } from '../../core/cluster/survivors.js';
import type { InstanceRecord } from '../../core/member/instance.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { dataRecencyOfPet } from '../../core/volumes/newest-data.js';
import { staleDataLossText } from '../../core/volumes/stale-loss.js';
import type { VolumeRecord } from '../../core/volumes/volume.js';
import { type Flavor, recoveryMethodOf } from '../../ports/flavor.js';
import type { FlavorCheckResult } from '../health/ask-flavor.js';
import { parseMemberDataReports } from '../health/node-notes.js';
import type { RecoveryCandidateView } from '../views/cluster-report.js';

/** Running members that did not answer a health check. */
export const unresponsiveMemberIds = (
  records: readonly InstanceRecord[],
  answered: ReadonlySet<InstanceId>,
): readonly InstanceId[] =>
  records.filter(({ id, state }) => state === 'running' && !answered.has(id)).map(({ id }) => id);

/** The running members of a lost quorum, as candidates for a recovery. */
export const survivorViews = (
  records: readonly InstanceRecord[],
  { notes, answered, cluster }: Pick<FlavorCheckResult, 'cluster' | 'notes' | 'answered'>,
  volumes: readonly VolumeRecord[] = [],
): readonly RecoveryCandidateView[] => {
  const reports = parseMemberDataReports(notes);
  const stale = leastStaleMember(reports, records, volumes);
  const recommended =
    stale && dataRecencyOfPet(volumes, stale.logicalId) > 0 ? stale.id : recommendedSurvivor(reports);
  return records
    .filter(({ state }) => state === 'running')
    .map(({ id, logicalId }) => {
      const { role, position } = reports.get(id) ?? {};
      const Refused = whyUnfitAsSurvivor(id, reports, cluster?.kind === 'lost' && cluster.leaderless);
      return {
        ID: id,
        Role: role === 'stale' ? 'voter' : (role ?? 'unknown'),
        ...(role === 'stale' && { Position: 'stale', Loses: staleDataLossText(volumes, logicalId) }),
        ...(position && { Position: position.text }),
        ...(id === recommended && { Recommended: true }),
        ...(Refused && { Refused }),
        ...(!answered.has(id) && { Silent: true }),
      };
    });
};

/** Why no survivor of this group can become a new cluster. */
export const whyClusterUnrecoverable = (flavor: Flavor, { spec, quorum }: Revision): string | undefined => {
  if (quorum === undefined)
    return `group "${spec.id}" has no quorum to recover: its flavor is "${flavor.name}"`;
  const recovery = recoveryMethodOf(flavor, spec.flavor.properties);
  if (recovery === 'guided') return undefined;
  return recovery === 'manual'
    ? `the flavor "${flavor.name}" of group "${spec.id}" has no recovery: see ${MANUAL_RECOVERY_RUNBOOK}`
    : noRecoverCommandText(spec.id);
};

import type { InstanceId, Instant } from '../../core/base/ids.js';
import type { HealthReport, InstanceRecord } from '../../core/member/instance.js';
import type { Revision } from '../../core/spec/group-spec.js';
import {
  excuseFailureAwaitingVolumes,
  hasLateVolumes,
  volumeHealthReport,
} from '../../core/volumes/disks.js';
import type { Runtime } from '../runtime.js';

/**
 * Adjusts the flavor's health reports for the members' volumes. A member is not healthy until it has its volumes, and a new member
 * does not count as failed while it waits for them.
 */
export const applyVolumeStateToHealth = async (
  runtime: Pick<Runtime, 'instances'>,
  revision: Revision,
  records: readonly InstanceRecord[],
  given: ReadonlyMap<InstanceId, HealthReport>,
  now: Instant,
): Promise<ReadonlyMap<InstanceId, HealthReport>> => {
  const late = records.filter((it) => given.get(it.id)?.health !== 'healthy' && hasLateVolumes(it, now));
  const impaired = await impairedOf(runtime, late);
  const reports = new Map<InstanceId, HealthReport>();
  for (const record of records) {
    const report = given.get(record.id);
    if (report?.health === 'healthy')
      reports.set(record.id, volumeHealthReport(revision, record, now) ?? report);
    else if (report !== undefined)
      reports.set(
        record.id,
        excuseFailureAwaitingVolumes(report, revision, record, now, impaired.has(record.id)),
      );
  }
  return reports;
};

/**
 * Returns the members that fail an EC2 status check, or none if the call fails. A volume may never attach on a failed host, and the
 * health checks of clusters do not read status checks themselves.
 */
const impairedOf = async (
  { instances }: Pick<Runtime, 'instances'>,
  records: readonly InstanceRecord[],
): Promise<ReadonlySet<InstanceId>> => {
  if (records.length === 0) return new Set();
  try {
    const checks = await instances.statusChecks(records.map(({ id }) => id));
    return new Set(
      [...checks].flatMap(([id, { instance, system }]) =>
        [instance, system].includes('impaired') ? id : [],
      ),
    );
  } catch {
    return new Set();
  }
};

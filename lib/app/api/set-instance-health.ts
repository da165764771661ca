import { RefusedError } from '../../core/base/errors.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { type InstanceRecord, isLiveMember } from '../../core/member/instance.js';
import {
  applyUnhealthyReports,
  MAX_UNHEALTHY_REPORTS,
  type UnhealthyReport,
} from '../../core/member/reported.js';
import type { ApiParams, ApiResult } from '../api-types.js';
import type { Runtime } from '../runtime.js';
import { runGroupCommand } from './command.js';
import { requireNonWarmMember } from './instances.js';
import { requireWatchedGroup } from './require-group.js';
import { whyReplacementWaits } from './standstill.js';

/**
 * The equivalent of EC2 Auto Scaling's SetInstanceHealth. A member reported unhealthy is repaired like one that fails its
 * flavor's health check. The first report's author and reason are kept. `Healthy` withdraws a report but does not override the
 * flavor.
 * @throws {InvalidInputError} for a non-member.
 */
export const setInstanceHealth = (
  runtime: Runtime,
  params: ApiParams<'Group.SetInstanceHealth'>,
): Promise<ApiResult<'Group.SetInstanceHealth'>> => {
  const { ID, Instance, HealthStatus, RequestId } = params;
  const answer = (Changed: boolean) => ({ ID, Instance, HealthStatus, Changed });
  return runGroupCommand(runtime, {
    requestId: RequestId,
    read: () => requireWatchedGroup(runtime, ID),
    decide: async (record) => {
      const member = await requireNonWarmMember(runtime, ID, Instance);
      const others = await otherReports(runtime, record, member);
      const before = record.reported?.find(({ instance }) => instance === member.id);
      if (HealthStatus === 'Healthy') {
        if (before === undefined) return { answer: answer(false) };
        const why = params.Reason === undefined ? '' : `: ${params.Reason}`;
        return {
          change: { reported: others },
          answer: answer(true),
          event: ['instance.reported', `no longer unhealthy${why}`, member.id],
        };
      }
      const skipsGrace = params.ShouldRespectGracePeriod === false;
      if (before !== undefined && (before.skipsGrace || !skipsGrace)) return { answer: answer(false) };
      if (others.length >= MAX_UNHEALTHY_REPORTS)
        throw new RefusedError(
          `group "${ID}" has ${others.length} members that were reported unhealthy, and keeps no more at once: wait until some are replaced`,
        );
      const reason = params.Reason ?? '';
      const report: UnhealthyReport = {
        instance: member.id,
        reason,
        at: runtime.clock.now(),
        ...(runtime.by === undefined ? {} : { by: runtime.by }),
        ...(skipsGrace ? { skipsGrace } : {}),
      };
      const reported = [...others, report];
      const apply = (members: readonly InstanceRecord[]) =>
        applyUnhealthyReports(members, reported, report.at).records;
      const wait = await whyReplacementWaits(runtime, { ...record, reported }, [member.id], apply);
      return {
        change: { reported },
        answer: { ...answer(true), ...(wait && { Waits: wait.why }) },
        event: ['instance.reported', `unhealthy: ${reason}`, member.id],
      };
    },
  });
};

/** Returns the stored `SetInstanceHealth` reports about the group's other members, omitting members that no longer exist. */
const otherReports = async (
  { store }: Pick<Runtime, 'store'>,
  { id, reported = [] }: GroupRecord,
  { id: named }: InstanceRecord,
): Promise<readonly UnhealthyReport[]> => {
  const present = new Set((await store.instances(id)).filter(isLiveMember).map((member) => member.id));
  return reported.filter(({ instance }) => instance !== named && present.has(instance));
};

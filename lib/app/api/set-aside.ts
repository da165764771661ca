import { RefusedError } from '../../core/base/errors.js';
import type { InstanceId } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import type { InstanceRecord } from '../../core/member/instance.js';
import { retainedInstanceIds } from '../../core/member/retained.js';
import {
  DEFAULT_SET_ASIDE_MS,
  describeSetAsideEntry,
  describeSetAsideKind,
  MAX_SET_ASIDE_ENTRIES,
  type SetAsideEntry,
  type SetAsideKind,
} from '../../core/member/set-aside.js';
import { requireEc2 } from '../../core/spec/ec2-only.js';
import type { ApiParams, ApiResult } from '../api-types.js';
import { loadRevision } from '../load-revision.js';
import type { Runtime } from '../runtime.js';
import { runGroupCommand } from './command.js';
import { formsCluster } from './forms-cluster.js';
import { requireNonWarmMember } from './instances.js';
import { isoTimestamp } from './iso.js';
import { parseDurationUpToWeek } from './lifecycle.js';
import { requireWatchedGroup } from './require-group.js';

/**
 * Protects a member, puts it in standby or detaches it for a limited time, or renews that state. The instance itself may be the
 * caller.
 * @throws {InvalidInputError} for an instance that is not a member, or a duration of over a week.
 */
export const protectStandbyOrDetachMember = (
  runtime: Runtime,
  params: ApiParams<'Group.SetAside'>,
): Promise<ApiResult<'Group.SetAside'>> => {
  const { ID, Instance, As, Reason, RequestId } = params;
  return runGroupCommand(runtime, {
    requestId: RequestId,
    read: () => requireWatchedGroup(runtime, ID),
    decide: async (record) => {
      const at = runtime.clock.now();
      const member = await requireNonWarmMember(runtime, ID, Instance);
      if (As !== 'detached') refuseRetained(record, member.id);
      await refuseIfMemberNeeded(runtime, record, member, As);
      const entry: SetAsideEntry = {
        instance: member.id,
        as: As,
        reason: Reason,
        at,
        until: at + parseDurationUpToWeek(params.For, DEFAULT_SET_ASIDE_MS),
        ...(runtime.by === undefined ? {} : { by: runtime.by }),
        ...(As === 'protected' ? {} : sinceOf(record, Instance, at)),
      };
      // Detaching supersedes the member's protection and standby.
      const others = (record.aside ?? []).filter(
        ({ instance, as }) => instance !== member.id || (as !== As && As !== 'detached'),
      );
      const count = others.filter(({ retained }) => !retained).length;
      if (count >= MAX_SET_ASIDE_ENTRIES)
        throw new RefusedError(
          `group "${ID}" has ${count} members that were set aside, and keeps no more at once: take some back`,
        );
      return {
        change: { aside: [...others, entry] },
        answer: { ID, Instance, As, Until: isoTimestamp(entry.until) },
        event: ['instance.set-aside', describeSetAsideEntry(entry), entry.instance],
      };
    },
  });
};

/** Ends a member's protection, standby or detachment early. A detached instance becomes a member again. */
export const returnMemberToNormalState = (
  runtime: Runtime,
  { ID, Instance, As, RequestId }: ApiParams<'Group.TakeBack'>,
): Promise<ApiResult<'Group.TakeBack'>> =>
  runGroupCommand(runtime, {
    requestId: RequestId,
    read: () => requireWatchedGroup(runtime, ID),
    decide: async (record) => {
      const { aside = [], adopting } = record;
      const entry = aside.find(({ instance, as }) => instance === Instance && as === As);
      if (entry?.retained) refuseRetained(record, entry.instance);
      if (entry === undefined) await requireNonWarmMember(runtime, ID, Instance);
      const answer = { ID, Instance, As, Changed: entry !== undefined };
      if (entry === undefined) return { answer };
      return {
        change: {
          aside: aside.filter((it) => it !== entry),
          // The stack tag may already be removed, even if the record does not show that yet.
          ...(As === 'detached' ? { adopting: [...adopting, entry.instance] } : {}),
        },
        answer,
        event: [
          'instance.taken-back',
          `no longer ${describeSetAsideKind(As)}: taken back by a user`,
          entry.instance,
        ],
      };
    },
  });

/**
 * Refuses the request for an instance that was retained after its `BeforeEnd` hook failed. Such an instance has begun to shut down,
 * so it never returns to service.
 */
const refuseRetained = (record: GroupRecord, instance: InstanceId): void => {
  if (retainedInstanceIds(record).includes(instance))
    throw new RefusedError(
      `${instance} is retained, because its hook BeforeEnd failed: terminate it by holdfast group destroy-instance, or detach it`,
    );
};

/** The time since which the member has been out of service, if it already is. */
const sinceOf = (
  { aside = [] }: GroupRecord,
  instance: string,
  now: number,
): Pick<SetAsideEntry, 'since'> => {
  const before = aside.find((it) => it.instance === instance && it.since !== undefined && now < it.until);
  return before?.since === undefined ? {} : { since: before.since };
};

/**
 * Refuses standby and detach for a cluster member: out of service it still votes or holds tasks, and once it has left it cannot
 * rejoin. Also refuses to detach a declared pet, whose logical ID and address a replacement would need at once.
 */
const refuseIfMemberNeeded = async (
  runtime: Runtime,
  record: GroupRecord,
  { id, logicalId }: InstanceRecord,
  as: SetAsideKind,
): Promise<void> => {
  if (as === 'protected') return;
  const revision = await loadRevision(runtime, record);
  if (as === 'detached') requireEc2(revision.spec, 'group detach');
  const { allocation } = revision.spec;
  if (formsCluster(runtime, revision))
    throw new RefusedError(
      `the members of group "${record.id}" form a cluster, which needs each of them: freeze the group to look at one`,
    );
  if (
    as === 'detached' &&
    allocation.kind === 'logicalIds' &&
    allocation.logicalIds.some((it) => it === logicalId)
  )
    throw new RefusedError(
      `${id} has the place ${logicalId}, which is wanted again: put it in standby, or declare the group without ${logicalId} first`,
    );
};

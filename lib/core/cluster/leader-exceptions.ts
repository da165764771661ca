import { type ClockOrInstant, hasReached } from '../base/plan-clock.js';
import type { GroupRecord } from '../group/group-record.js';
import type { InstanceRecord } from '../member/instance.js';
import type { Revision } from '../spec/group-spec.js';
import { petsReturningWithData } from '../volumes/returning.js';
import type { VolumeDescription } from '../volumes/volume.js';
import { LEADER_FAILOVER_MS } from './quorum-history.js';

/** Whether the member is the only one that its group declares, and `AllowQuorumLoss` permits its termination without a handover. */
export const mayTerminateOnlyLeader = (
  { spec: { allocation, updating } }: Pick<Revision, 'spec'>,
  { logicalId }: InstanceRecord,
): boolean =>
  updating.allowQuorumLoss === true &&
  allocation.kind === 'logicalIds' &&
  allocation.logicalIds.every((id) => id === logicalId);

/**
 * Whether a member that a user asked to terminate may be terminated although no leader is confirmed. Its replacement must inherit
 * its volumes, and the member must have been unhealthy or unknown for longer than a failover takes.
 */
export const mayTerminateWithoutLeader = (
  group: GroupRecord,
  revision: Revision,
  volumes: readonly VolumeDescription[] | undefined,
  { id, logicalId, health, healthSince }: InstanceRecord,
  now: ClockOrInstant,
): boolean =>
  revision.quorum?.leader !== undefined &&
  health !== 'healthy' &&
  logicalId !== undefined &&
  group.destroying.some(({ instance }) => instance === id) &&
  petsReturningWithData(group, revision, volumes).has(logicalId) &&
  hasReached(now, healthSince + LEADER_FAILOVER_MS);

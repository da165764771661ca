/**
 * Diagnoses whether the declared revision can fix a cluster that is down
 * (docs/internals/protocol/clusters.md#a-fix-for-a-cluster-that-is-down).
 */

import type { Instant } from '../../../core/base/ids.js';
import { mayClusterBeDown } from '../../../core/cluster/servers-down.js';
import type { OutageRevision, QuorumRecoveryByFix } from '../../../core/cluster/way-back.js';
import type { GroupStatus } from '../../../core/group/group-status.js';
import { type InstanceRecord, isLiveMember } from '../../../core/member/instance.js';
import { differsFromDeclared } from '../../../core/member/outdated.js';
import { hasAnsweredLastCheck } from '../../../core/member/unreached.js';
import { currentRollback, rollbackTarget } from '../../../core/revision/rollback-target.js';
import { fallbackRevisionOf, launchesSameAsSteadyRevision } from '../../../core/revision/untried.js';
import {
  isConfirmedOutageFix,
  isRolloutRunning,
  isRolloutSuspended,
  type Rollout,
} from '../../../core/rollout.js';
import { declaredSize, type Revision } from '../../../core/spec/group-spec.js';
import { petsReturningWithData } from '../../../core/volumes/returning.js';
import type { WaitReason } from '../../../core/wait.js';
import { loadLastConvergedRevision } from '../look/observation-of.js';
import type { PassState } from '../pass-state.js';
import { undefinedIfAwsCallFails } from '../unless-call-fails.js';
import { mayServersRunDespiteFailedCheck } from './cluster-down.js';
import {
  hasHadTimeToStartServer,
  hasItsVolumesAttached,
  revisionOfMember,
  revisionsShareData,
} from './way-back.js';

export const diagnoseFixForDownCluster = async (
  state: PassState,
  status: GroupStatus,
  now: Instant,
): Promise<Pick<GroupStatus, 'wayForward' | 'downRevision'>> => {
  if (state.group.watch !== 'watched' || state.revision.quorum === undefined) return {};
  const way = await undefinedIfAwsCallFails(state, wayForward(state, status, now));
  const dead =
    way?.instances?.split(' ') ?? (await undefinedIfAwsCallFails(state, deadWithoutRollout(state, now)));
  const down = downRevision(state, status, dead ?? []);
  return { ...(way && { wayForward: way }), ...(down && { downRevision: down }) };
};

const wayForward = async (
  state: PassState,
  status: GroupStatus,
  now: Instant,
): Promise<QuorumRecoveryByFix | undefined> => {
  const { group, revision, cluster } = state;
  const { rollout } = group;
  const isDown = mayClusterBeDown(state);
  if (revision.volumes === undefined || state.identity?.conflict || !(isDown || cluster?.kind === 'lost'))
    return undefined;
  if (!(isRolloutRunning(rollout) || isRolloutSuspended(rollout)) || currentRollback(group) !== undefined)
    return undefined;
  const steady = await loadLastConvergedRevision(state);
  if (steady !== undefined && !revisionsShareData(state, revision, steady)) return undefined;
  const isConfirmed = isConfirmedOutageFix(rollout);
  const needsConsent = !isConfirmed && isLimited(state, rollout, steady);
  const dead = await deadMembers(
    state,
    isConfirmed ? hasItsVolumesAttached : hasHadTimeToStartServer(state, now),
  );
  if (dead.length === 0 && !(needsConsent && lacksFallback(state, status))) return undefined;
  return {
    revision: revision.number,
    ...(isConfirmed && { consent: 'given' }),
    ...(needsConsent && { consent: 'needed' }),
    ...(dead.length > 0 && { instances: dead.sort().join(' ') }),
    ...(isDown && mayServersRunDespiteFailedCheck(state) && { mayRun: true }),
  };
};

/** Whether the rollout would launch some missing members from an older revision than the declared one. */
const isLimited = (
  { group, revision }: PassState,
  rollout: Rollout,
  steady: Revision | undefined,
): boolean => {
  const { allocation, updating } = revision.spec;
  if (launchesSameAsSteadyRevision(group, revision.spec, fallbackRevisionOf(group, revision, steady)))
    return false;
  if (rollout.status !== 'running') return true;
  const hasLimit = rollout.phase.startsWith('canary') || rollout.checkpoints < updating.checkpoints.length;
  return hasLimit && declaredSize(allocation) > 1;
};

/**
 * Returns the members of older revisions whose node answers but whose server is down, and whose replacements would inherit their
 * data. In a cluster with a leader, a server that only reports having no leader also counts, because Patroni keeps running while
 * PostgreSQL keeps exiting.
 */
const deadMembers = async (
  state: PassState,
  hasStarted: (member: InstanceRecord) => boolean,
): Promise<string[]> => {
  const { group, revision, cluster, records, volumes, quorum } = state;
  const isLeaderless = revision.quorum?.leader !== undefined && quorum?.quorumLost !== undefined;
  const running = (!isLeaderless && cluster?.kind === 'lost' && cluster.reporters) || [];
  const places = petsReturningWithData(group, revision, volumes);
  const dead: string[] = [];
  for (const member of records.filter((it) => isLiveMember(it) && differsFromDeclared(it, group))) {
    const { id, logicalId } = member;
    if (running.includes(id) || !hasAnsweredLastCheck(member) || !hasStarted(member)) continue;
    const own = logicalId !== undefined && places.has(logicalId) && (await revisionOfMember(state, member));
    if (own && revisionsShareData(state, revision, own)) dead.push(id);
  }
  return dead;
};

/**
 * Returns the members with dead servers in a cluster that is down and has no rollout. With `Strategy: opportunistic` a commit
 * starts no rollout, so a fix takes effect only once these members are terminated.
 */
const deadWithoutRollout = async (state: PassState, now: Instant): Promise<string[]> => {
  const { rollout } = state.group;
  const isDown = mayClusterBeDown(state) || state.cluster?.kind === 'lost';
  return isDown && !isRolloutRunning(rollout) && !isRolloutSuspended(rollout)
    ? deadMembers(state, hasHadTimeToStartServer(state, now))
    : [];
};

/**
 * The reasons for a delayed launch that launching from another revision might resolve. A missing volume or a taken address would
 * block every revision.
 */
const REVISION_WAIT_REASONS: readonly WaitReason[] = [
  'rollout',
  'capacity',
  'back-off',
  'refusal',
  'subnet',
  'zone',
];

/**
 * Whether a member is missing because it cannot be launched from the last converged revision, while the declared revision may
 * launch no more: it already has its canary, or its rollout is suspended.
 */
const lacksFallback = ({ group, revision, records }: PassState, { waits = [] }: GroupStatus): boolean => {
  const present = records.filter(isLiveMember);
  const isFull = isRolloutSuspended(group.rollout) || present.some((it) => !differsFromDeclared(it, group));
  // While the blocked launch is being retried, the group has a pending request instead of a wait, so that counts as blocked too.
  const isRetried = group.status.wayForward?.consent === 'needed' && group.orders.length > 0;
  const isBlocked =
    isRetried ||
    waits.some(({ kind, reason }) => kind === 'launch' && REVISION_WAIT_REASONS.includes(reason));
  return isFull && isBlocked && present.length < declaredSize(revision.spec.allocation);
};

/**
 * Returns the rollback's target as a revision with which the cluster was down: a user has confirmed a fix for it, or its servers
 * died before the fix was committed. Without that confirmation, the finding is dropped once a member of that revision is healthy.
 */
const downRevision = (
  { group, records }: PassState,
  { noQuorumSince, outage }: GroupStatus,
  dead: readonly string[],
): OutageRevision | undefined => {
  const { rollout, configHash, status, history } = group;
  const target = rollbackTarget(group);
  if ('why' in target) return undefined;
  const found = { revision: target.number, configHash };
  if (isConfirmedOutageFix(rollout)) return { ...found, isConfirmed: true };
  const own = records.filter((it) => isLiveMember(it) && it.configHash === target.configHash);
  const { downRevision: known } = status;
  if (known?.revision === target.number && known.configHash === configHash)
    return known.isConfirmed || own.every(({ health }) => health !== 'healthy') ? known : undefined;
  const since = Math.min(
    noQuorumSince ?? Number.POSITIVE_INFINITY,
    outage?.since ?? Number.POSITIVE_INFINITY,
  );
  const committedAt =
    isRolloutRunning(rollout) || isRolloutSuspended(rollout)
      ? rollout.startedAt
      : (history.find((entry, at) => entry.configHash !== history[at + 1]?.configHash)?.at ?? 0);
  return since <= committedAt && own.some(({ id }) => dead.includes(id)) ? found : undefined;
};

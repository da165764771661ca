import {
  addedDocumentValues,
  type DocumentKeyKind,
  type DocumentValue,
  documentValues,
} from '../../core/access/document-keys.js';
import type { Team } from '../../core/access/team.js';
import type { HoldfastError } from '../../core/base/errors.js';
import { matchesIdPattern } from '../../core/base/id-pattern.js';
import type { GroupId, InstanceId } from '../../core/base/ids.js';
import { mapConcurrently } from '../../core/base/in-flight.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { isLiveState } from '../../core/member/instance.js';
import { GROUP_TAG, STACK_TAG } from '../../core/member/tags.js';
import { nextSteadyRevision } from '../../core/revision/rollback-target.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { instancePluginOf } from '../../core/spec/instance-plugin.js';
import { quotedValue } from '../../core/text/schema-issues.js';
import { clusterAddressesToJoin, clusterLocationOfRevision } from '../health/ended-cluster.js';
import { loadRevision } from '../load-revision.js';
import { renderLaunchRequestOfRevision } from '../render-launch.js';
import {
  isTeamGroup,
  isTeamProfile,
  requireSnapshotsAllowedForTeam,
  requireTeamGroup,
  teamNotAllowedError,
  teamPluginRefusal,
  teamProfileRefusal,
} from '../require-team.js';
import type { Runtime } from '../runtime.js';
import type { CommitOrigin } from './origin.js';

/**
 * For each kind of value in a document, the instances whose IAM role or data it gives access to: `running` ones, `new` ones or
 * `none`. A team may add such a value only if those instances have one of its instance profiles, and are in one of its clusters.
 */
const AFFECTED_INSTANCES_BY_KIND: Readonly<Record<DocumentKeyKind, 'running' | 'new' | 'none'>> = {
  'node command': 'running',
  'local port': 'running',
  bucket: 'running',
  tags: 'running',
  'boot code': 'new',
  'instance profile': 'new',
  'launch template': 'new',
  cluster: 'new',
  'cluster member': 'new',
  snapshot: 'new',
  'KMS key': 'new',
  group: 'new',
  network: 'none',
  function: 'none',
  capacity: 'none',
  metric: 'none',
  setting: 'none',
};

interface TeamCommit {
  readonly record: GroupRecord | undefined;
  /** The group's stored revision, even if Holdfast no longer manages (watches) the group. */
  readonly current: Revision | undefined;
  readonly revision: Revision;
  readonly origin: CommitOrigin;
}

/**
 * Restricts a commit to the team's groups, instance profiles, clusters and snapshots. Only what the commit introduces is
 * checked, so that a team can scale and roll back a group that somebody else committed.
 * @throws {HoldfastError} `NotAllowed`
 */
export const requireTeamMayCommit = async (runtime: Runtime, commit: TeamCommit): Promise<void> => {
  const { team } = runtime;
  if (team === undefined) return;
  const { record, current, revision, origin } = commit;
  requireTeamGroup(team, revision.spec.id);
  const stored = record?.watch === 'destroyed' ? undefined : current;
  const differing = addedDocumentValues(stored, revision);
  const introduced = origin.again ? [] : differing;
  const isSameConfig = record?.watch === 'watched' && current?.spec.configHash === revision.spec.configHash;
  if (!isSameConfig || introduced.some(({ kind }) => AFFECTED_INSTANCES_BY_KIND[kind] !== 'none')) {
    const refusal = teamLaunchRefusal(runtime, team, revision);
    if (refusal !== undefined) throw refusal;
  }
  await requireSnapshotsAllowedForTeam(runtime, team, introduced);
  const joined = introduced.filter(({ kind }) => kind === 'cluster member').map(({ value }) => String(value));
  if (joined.length > 0) await requireOwnAddresses(runtime, team, revision.spec.id, joined);
  const acting = differing.find(actsOnRunning);
  if (acting === undefined || record === undefined || record.watch === 'destroyed') return;
  // The members are not checked in a rollback to a revision that the team could not have committed, because its commands are an
  // administrator's.
  if (teamLaunchRefusal(runtime, team, revision) === undefined)
    await requireOwnMembers(runtime, team, record, stored, acting);
};

/**
 * Checks that the team may run the document's commands on the instances that the commit adopts.
 * @throws {HoldfastError} `NotAllowed`
 */
export const requireTeamMayAdopt = async (
  runtime: Runtime,
  { revision, origin }: Pick<TeamCommit, 'revision' | 'origin'>,
  adopted: readonly InstanceId[],
): Promise<void> => {
  const { team } = runtime;
  if (team === undefined || origin.again || adopted.length === 0) return;
  const acting = documentValues(revision).find(actsOnRunning);
  if (acting !== undefined) await requireOwnInstances(runtime, team, adopted, acting);
};

const actsOnRunning = ({ kind }: DocumentValue): boolean => AFFECTED_INSTANCES_BY_KIND[kind] === 'running';

/** Why a team may not launch a revision; `undefined` if it may. */
export const teamLaunchRefusal = (
  runtime: Runtime,
  team: Team,
  revision: Revision,
): HoldfastError | undefined => {
  const { allocation } = revision.spec;
  const slot = allocation.kind === 'logicalIds' ? allocation.logicalIds[0] : undefined;
  const plugin = instancePluginOf(revision.spec);
  const refusal =
    plugin === undefined
      ? teamProfileRefusal(team, renderLaunchRequestOfRevision(runtime, revision, slot))
      : teamPluginRefusal(team, plugin);
  const cluster = foreignCluster(runtime, team, revision);
  if (refusal !== undefined || cluster === undefined) return refusal;
  return teamNotAllowedError(
    team,
    `join cluster ${quotedValue(cluster)}: its clusters are ${team.clusters.join(', ')}`,
  );
};

const foreignCluster = (runtime: Runtime, team: Team, revision: Revision): string | undefined => {
  const cluster = clusterLocationOfRevision(runtime, revision)?.path.split('/').at(-1);
  return cluster === undefined || team.clusters.some((pattern) => matchesIdPattern(pattern, cluster))
    ? undefined
    : cluster;
};

const ROLL_FIRST =
  "first commit one of the team's profiles and clusters, and wait until the group has converged";

/**
 * Checks that the group's members, and the revisions that it may launch from, have the team's instance profiles and clusters.
 * Members keep their profile until they are replaced, and a paused rollout launches more from the last converged revision.
 */
const requireOwnMembers = async (
  runtime: Runtime,
  team: Team,
  record: GroupRecord,
  current: Revision | undefined,
  acting: DocumentValue,
): Promise<void> => {
  const { id, steady, adopting, declared } = record;
  const members = (await runtime.store.instances(id)).filter(({ goneAt }) => goneAt === undefined);
  await requireOwnInstances(runtime, team, [...members.map((member) => member.id), ...adopting], acting);
  const healsFrom = await Promise.all(
    [steady, nextSteadyRevision(record)].map(
      (it) => it && loadRevision(runtime, { id, specHash: it.specHash, revision: it.number }),
    ),
  );
  for (const source of [declared > 0 || members.length > 0 ? current : undefined, ...healsFrom])
    if (source !== undefined && teamLaunchRefusal(runtime, team, source) !== undefined)
      throw teamNotAllowedError(
        team,
        `set ${acting.key} while revision ${source.number} can launch with the profile or cluster of others: ${ROLL_FIRST}`,
      );
};

const requireOwnInstances = async (
  { instances }: Runtime,
  team: Team,
  ids: readonly InstanceId[],
  acting: DocumentValue,
): Promise<void> => {
  const shown = ids.length === 0 ? [] : await instances.byIds(ids);
  for (const { id, state, profile } of shown)
    if (isLiveState(state) && profile !== undefined && !isTeamProfile(team, profile))
      throw teamNotAllowedError(
        team,
        `set ${acting.key} while ${id} runs with instance profile ${quotedValue(profile)}: ${ROLL_FIRST}`,
      );
};

const READS_AT_ONCE = 25;

/** Refuses to join an address of another team: one that another team's group runs on, declares or joins. */
const requireOwnAddresses = async (
  runtime: Runtime,
  team: Team,
  own: GroupId,
  addresses: readonly string[],
): Promise<void> => {
  const refusal = (address: string | undefined, group: string) =>
    teamNotAllowedError(
      team,
      `join ${address}: it belongs to group ${quotedValue(group)}; remove it from Join`,
    );
  for (const { privateIp, tags } of await runtime.instances.byAddresses(addresses)) {
    const { [GROUP_TAG]: group, [STACK_TAG]: stack = runtime.stack } = tags;
    if (group !== undefined && (stack !== runtime.stack || !isTeamGroup(team, group)))
      throw refusal(privateIp, group);
  }
  const others = (await runtime.store.list()).filter(({ id }) => id !== own);
  await mapConcurrently(READS_AT_ONCE, others, async ({ id }) => {
    const record = await runtime.store.read(id);
    if (record === undefined) return;
    const theirs = await loadRevision(runtime, record);
    if (isTeamGroup(team, id) && foreignCluster(runtime, team, theirs) === undefined) return;
    const { allocation } = theirs.spec;
    const declared = allocation.kind === 'logicalIds' ? allocation.logicalIds : [];
    const taken = [...declared, ...clusterAddressesToJoin(runtime, theirs.spec)].find((one) =>
      addresses.includes(one),
    );
    if (taken !== undefined) throw refusal(taken, id);
  });
};

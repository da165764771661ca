import { isLiveMember } from '../../../core/member/instance.js';
import { hasEverBooted } from '../../../core/revision/record-evidence.js';
import { volumeContainingPath } from '../../../core/spec/abandon.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import { clusterPathIfGroupCanFound } from '../../health/ended-cluster.js';
import type { Runtime } from '../../runtime.js';
import { ownerOfVolume } from '../../views/volume-views.js';
import type { CommitEffects } from '../commit-effects.js';
import type { CommitFindings } from '../findings.js';
import { undoesStackUpdate } from '../origin.js';
import { returnsToLastConvergedConfig } from '../returns-to-steady.js';

/** Whether the group has cluster data: members that have been healthy or are being adopted, or the volumes of earlier members. */
export const hasClusterData = ({ record, current, records, members, volumes }: CommitEffects): boolean => {
  if (record === undefined || record.watch === 'destroyed') return false;
  if (members.adopts || records.some((it) => isLiveMember(it) && it.everHealthy)) return true;
  // The stored list of volumes is ignored for an unmanaged (unwatched) group, because it still names volumes that have since been
  // tagged for another group.
  const recorded = record.watch === 'watched' ? (record.volumes ?? []) : [];
  const places = [...recorded, ...(volumes?.petVolumes ?? []).map(ownerOfVolume)];
  return hasEverBooted(record) && places.some(({ name }) => current?.volumes?.some((it) => it.name === name));
};

/** Returns the software and the parameter path that identify the cluster of a group with voting members. */
const identityOf = (runtime: Runtime, revision: Revision) => {
  const { plugin, properties } = revision.spec.flavor;
  const path = clusterPathIfGroupCanFound(runtime, revision);
  if (path === undefined && revision.quorum === undefined) return undefined;
  return { path, software: runtime.flavors.find(plugin)?.sharing?.(properties)?.software };
};

/** Whether two revisions declare members of one cluster. */
export const isSameCluster = (runtime: Runtime, one: Revision, other: Revision): boolean => {
  const [from, to] = [identityOf(runtime, one), identityOf(runtime, other)];
  return from !== undefined && to !== undefined && from.software === to.software && from.path === to.path;
};

/**
 * Refuses a commit that would discard the group's cluster, even with `Abandon`. Only `group destroy` may do that, because it
 * enforces a confirmation, `Protect` and a team's limits. `group rollback` of an unprotected group asks for confirmation instead,
 * because it has no document that the user could correct.
 */
export const checkCommitEndsCluster = (commit: CommitEffects, runtime: Runtime): CommitFindings => {
  const { current, origin } = commit;
  if (current === undefined || identityOf(runtime, current) === undefined) return {};
  if (!hasClusterData(commit) || undoesStackUpdate(origin) || returnsToLastConvergedConfig(commit)) return {};
  const ending = otherCluster(runtime, commit, current) ?? otherFolder(runtime, commit, current);
  if (ending === undefined) return {};
  const { line, remedy } = ending;
  if (origin.name === 'rollback' && !current.spec.protect) return { says: [line], questions: [line] };
  return { issues: [{ path: 'Properties.Flavor', message: `${line}. ${remedy}` }] };
};

interface ClusterEndReason {
  readonly line: string;
  readonly remedy: string;
}

const otherCluster = (
  runtime: Runtime,
  { revision, record }: CommitEffects,
  current: Revision,
): ClusterEndReason | undefined => {
  if (isSameCluster(runtime, current, revision)) return undefined;
  const { id } = revision.spec;
  const [from, to] = [identityOf(runtime, current), identityOf(runtime, revision)];
  const change =
    to !== undefined && from?.software === to.software
      ? 'Another Cluster'
      : `The change from "${current.spec.flavor.plugin}" to "${revision.spec.flavor.plugin}"`;
  const data = current.volumes ? 'stays on its volumes' : 'is on no volume, and is deleted';
  const watch = record?.watch === 'watched' ? '' : 'watch the group again and ';
  return {
    line: `${change} ends the group's cluster, whose data ${data}`,
    remedy: `Keep the Flavor that holdfast group inspect ${id} shows, or use another ID. To end the cluster, first ${watch}run holdfast group destroy ${id}`,
  };
};

/**
 * Reports a change of the data folder on a volume that keeps its name. A replacement member gets the same volume, and would not
 * find its data in the new folder.
 */
const otherFolder = (
  runtime: Runtime,
  { revision }: CommitEffects,
  current: Revision,
): ClusterEndReason | undefined => {
  const [from, to] = [current, revision].map(({ spec: { flavor } }) =>
    runtime.flavors.find(flavor.plugin)?.dataFolder?.(flavor.properties)?.replace(/\/$/, ''),
  );
  if (from === undefined || to === undefined || from === to) return undefined;
  const old = volumeContainingPath(current, from);
  const next = revision.volumes?.find(({ name }) => name === old?.name);
  if (old === undefined || next === undefined) return undefined;
  if (to === `${next.mount}${from.slice(old.mount.length)}`) return undefined;
  return {
    line: `The members would return with their volumes, and find ${to} empty`,
    remedy: `Keep DataDir at ${from}, or also rename the volume "${old.name}"`,
  };
};

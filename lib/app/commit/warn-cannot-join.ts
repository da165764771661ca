import type { Revision } from '../../core/spec/group-spec.js';
import { clusterAddressesToJoin, clusterPathIfGroupCanFound } from '../health/ended-cluster.js';
import { groupsRunSameClusterSoftware, otherGroupRevisions, otherVoterGroups } from '../other-groups.js';
import type { Runtime } from '../runtime.js';
import type { CommitProposal } from './propose-commit.js';

/**
 * Adds a warning to the plan of each group that newly names another group's cluster but cannot join it, such as a copied document
 * that kept its `Cluster` name.
 */
export const addCannotJoinClusterWarnings = async (
  runtime: Runtime,
  proposals: readonly CommitProposal[],
): Promise<readonly CommitProposal[]> => {
  const planned = proposals.map(({ revision }) => revision);
  const entering = new Set(proposals.filter((it) => entersCluster(runtime, it)));
  if (entering.size === 0) return proposals;
  const others = await otherGroupRevisions(
    runtime,
    planned.map(({ spec }) => spec.id),
  );
  const warned: CommitProposal[] = [];
  for (const proposal of proposals) {
    const warning = entering.has(proposal)
      ? await warningOf(runtime, proposal.revision, planned, others)
      : undefined;
    warned.push(
      warning === undefined
        ? proposal
        : { ...proposal, plan: `${proposal.plan}\n${warning}`, warnings: [...proposal.warnings, warning] },
    );
  }
  return warned;
};

const entersCluster = (runtime: Runtime, { record, current, revision }: CommitProposal): boolean => {
  const path = clusterPathIfGroupCanFound(runtime, revision);
  const was =
    current && record?.watch !== 'destroyed' ? clusterPathIfGroupCanFound(runtime, current) : undefined;
  return path !== undefined && path !== was;
};

const warningOf = async (
  runtime: Runtime,
  revision: Revision,
  planned: readonly Revision[],
  others: readonly Revision[],
): Promise<string | undefined> => {
  const path = clusterPathIfGroupCanFound(runtime, revision);
  const stored = (await otherVoterGroups(runtime, revision, others)).flatMap((it) =>
    it.group.watch === 'destroying' ? [] : it.revision,
  );
  const together = planned.filter(
    (it) => it !== revision && clusterPathIfGroupCanFound(runtime, it) === path,
  );
  for (const other of [...stored, ...together]) {
    const why = whyApart(runtime, revision, other);
    if (why !== undefined)
      return `group "${other.spec.id}" already has the cluster "${path?.split('/').at(-1)}", and the members of this group cannot join it: ${why}`;
  }
  return undefined;
};

const whyApart = (runtime: Runtime, own: Revision, other: Revision): string | undefined => {
  if (!groupsRunSameClusterSoftware(runtime, own, other))
    return 'it runs other software. Give one of the two clusters another name';
  const hasJoin = [own, other].some(({ spec }) => clusterAddressesToJoin(runtime, spec).length > 0);
  const { plugin, properties } = own.spec.flavor;
  return runtime.flavors.find(plugin)?.sharing?.(properties)?.needsJoin && !hasJoin
    ? 'they know only their own addresses. Name another Cluster, or list its members in Join'
    : undefined;
};

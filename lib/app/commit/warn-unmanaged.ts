import { nearestSpelling } from '../../core/text/nearest.js';
import { clusterLocationOfRevision, clusterPathIfGroupCanFound } from '../health/ended-cluster.js';
import type { Runtime } from '../runtime.js';
import { otherRevisionsWithNodeChecks, revisionsOfUnreconciledGroups } from './check/check-cluster-size.js';
import type { CommitProposal } from './propose-commit.js';

/** Adds a warning to the plan of each group that joins a cluster which no group creates, because its nodes would wait forever. */
export const addMissingClusterWarnings = async (
  runtime: Runtime,
  proposals: readonly CommitProposal[],
): Promise<readonly CommitProposal[]> => {
  const joins = ({ changed, revision }: CommitProposal) => {
    const place = changed ? clusterLocationOfRevision(runtime, revision) : undefined;
    return place === undefined || place.founds ? undefined : place.path;
  };
  if (!proposals.some((proposal) => joins(proposal) !== undefined)) return proposals;
  const planned = proposals.map(({ revision }) => revision);
  const there = [
    ...planned,
    ...(await otherRevisionsWithNodeChecks(runtime, proposals)),
    ...(await revisionsOfUnreconciledGroups(runtime, proposals)),
  ];
  const founded = new Set(there.flatMap((revision) => clusterPathIfGroupCanFound(runtime, revision) ?? []));
  return proposals.map((proposal) => {
    const path = joins(proposal);
    if (path === undefined || founded.has(path)) return proposal;
    const meant = nearestSpelling(nameOf(path), [...founded].map(nameOf));
    const hint = meant === undefined ? '' : `; did you mean "${meant}"?`;
    const warning = `no group manages the cluster "${nameOf(path)}", so its nodes wait to join it${hint}`;
    return {
      ...proposal,
      plan: `${proposal.plan}\n${warning}`,
      warnings: [...proposal.warnings, warning],
    };
  });
};

const nameOf = (path: string): string => path.split('/').at(-1) ?? path;

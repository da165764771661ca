/**
 * A cluster of the flavor `cluster` is founded once, by its first instances. If their boot fails, no rollout can correct it: a
 * replacement may not found the cluster again, and a canary alone has no quorum. Only a user may start over, because a working
 * cluster with a broken `Members` command looks the same.
 */

import type { GroupRecord } from '../group/group-record.js';
import { type InstanceRecord, wasEverHealthy } from '../member/instance.js';
import { healthCheckingFlavor } from '../spec/flavor-parts.js';
import type { Revision } from '../spec/group-spec.js';
import { petsWithData } from '../volumes/returning.js';

export interface UnfoundedCluster {
  /** The names of the declared volumes. A new attempt needs new ones. */
  readonly volumes: readonly string[];
}

interface Facts {
  readonly group: GroupRecord;
  readonly revision: Revision;
  readonly records: readonly InstanceRecord[];
}

/** Returns the facts for a new attempt if no member of the cluster has ever been healthy, and no volume is known to have data. */
export const findUnfoundedCluster = ({ group, revision, records }: Facts): UnfoundedCluster | undefined => {
  if (group.watch !== 'watched' || healthCheckingFlavor(revision.spec.flavor).plugin !== 'cluster')
    return undefined;
  const hasServed = (group.tried ?? group.steady) !== undefined || records.some(wasEverHealthy);
  return hasServed || petsWithData(group, revision).size > 0
    ? undefined
    : { volumes: (revision.volumes ?? []).map(({ name }) => name) };
};

/** Says how to commit the document again after the destroy. */
export const newAttemptText = ({ volumes }: UnfoundedCluster): string =>
  volumes.length === 0
    ? 'commit the corrected document'
    : `rename ${volumes.map((name) => `Instance.Properties.Volumes.${name}`).join(' and ')}, and commit the corrected document. A cluster is founded only on new volumes`;

/** Warns that a rollout cannot correct a failed first boot. `revision` is the one that the commit replaces. */
export const unfoundedRolloutWarnings = (facts: Facts): readonly string[] => {
  const unfounded = facts.records.length === 0 ? undefined : findUnfoundedCluster(facts);
  return unfounded === undefined
    ? []
    : [
        `no member has been healthy yet, and a rollout cannot found the cluster. If its first boot has failed, run holdfast group destroy ${facts.group.id}, then ${newAttemptText(unfounded)}`,
      ];
};

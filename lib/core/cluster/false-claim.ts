import type { Problem } from '../problem/problem.js';
import type { ClusterView } from './cluster.js';

/**
 * Returns the problem of a cluster in which a member claims another member's instance. The groups that hold the cluster's quorum
 * report it.
 */
export const falseClaimProblem = ({
  falseClaims: [claim] = [],
}: Extract<ClusterView, { kind: 'read' }>): Problem | undefined =>
  claim && {
    name: 'false claim',
    why: `the node ${claim.member} claims to be ${claim.instance}, and that claim is ignored`,
    cause: { kind: 'false-claim', resource: claim.member },
  };

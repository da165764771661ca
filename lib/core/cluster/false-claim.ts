import type { Problem } from '../problem/problem.js';
import type { ClusterView } from './cluster.js';

/**
 * Returns the problem to report when a listed cluster member claims to run on another member's instance. Only groups whose members
 * vote in the cluster report it.
 */
export const falseClaimProblem = ({
  falseClaims: [claim] = [],
}: Extract<ClusterView, { kind: 'read' }>): Problem | undefined =>
  claim && {
    name: 'false claim',
    why: `the node ${claim.member} claims to be ${claim.instance}, and that claim is ignored`,
    cause: { kind: 'false-claim', resource: claim.member },
  };

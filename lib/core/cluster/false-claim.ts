import type { Problem } from '../problem/problem.js';
import type { ClusterView } from './cluster.js';

/** The problem of a cluster in which a member claims another's instance. The groups with its quorum report it. */
export const falseClaimProblem = ({
  falseClaims: [claim] = [],
}: Extract<ClusterView, { kind: 'read' }>): Problem | undefined =>
  claim && {
    name: 'false claim',
    why: `the node ${claim.member} claims to be ${claim.instance}, and that claim is ignored`,
    cause: { kind: 'false-claim', resource: claim.member },
  };

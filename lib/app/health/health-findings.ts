import type { InstanceId } from '../../core/base/ids.js';
import type { CertificateReports } from '../../core/cluster/certificate.js';
import type { ClusterView } from '../../core/cluster/cluster.js';
import type { FailuresBelowThreshold } from '../../core/member/unchecked.js';
import type { HealthCheckStderrByNode } from './node-notes.js';

/**
 * The results of a health check that are not stored in the members' records. They stay unchanged for the rest of the reconcile
 * pass.
 */
export interface HealthFindings {
  readonly undecided: ReadonlySet<InstanceId>;
  readonly belowThreshold: FailuresBelowThreshold;
  /** The cluster as its members have reported it. */
  readonly cluster: ClusterView | undefined;
  readonly certificates: CertificateReports;
  readonly notes: HealthCheckStderrByNode | undefined;
  /** Members whose registration a target group has refused. */
  readonly unregistered: ReadonlySet<InstanceId> | undefined;
}

import type { StatusReport } from '../../../core/group/group-status.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import { clusterPlace } from '../../health/ended-cluster.js';
import type { Runtime } from '../../runtime.js';

/** The facts about a group's flavor that decide which commands its steps may offer. */
export const flavorFacts = (runtime: Runtime, revision: Revision): Pick<StatusReport, 'clusterPath'> => {
  const clusterPath = clusterPlace(runtime, revision)?.path;
  return { ...(clusterPath && { clusterPath }) };
};

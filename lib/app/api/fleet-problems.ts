import type { GroupSummary } from '../../ports/group-store.js';
import { functionFailureProblems } from '../failures/failure-problems.js';
import type { Runtime } from '../runtime.js';
import type { FleetProblemView } from '../views/api-views.js';
import { unreachedAlarmNotices } from './alarm-topic-notice.js';
import { unmanagedInstanceNotices } from './foreign-notices.js';
import { healthFreshnessProblems } from './health-age-problems.js';
import { repeatedDivergenceNotices } from './relapse-notices.js';
import { orphanedInstanceProblems } from './table-problems.js';
import { uploadProblems } from './upload-problems.js';

type FleetProblemFinder = (
  runtime: Runtime,
  groups: readonly GroupSummary[],
) => Promise<readonly FleetProblemView[]>;

const FLEET_PROBLEM_FINDERS: readonly FleetProblemFinder[] = [
  uploadProblems,
  unmanagedInstanceNotices,
  repeatedDivergenceNotices,
  functionFailureProblems,
  unreachedAlarmNotices,
];

/** Returns the problems that are not stored in any group's record, such as failed uploads and orphaned instances. */
export const fleetProblems: FleetProblemFinder = async (runtime, groups) => {
  // The periodic sweep's log of health checks is read once, and shared by the two functions below that need it.
  const log = runtime.store.checkLog();
  const store = { ...runtime.store, checkLog: () => log };
  const ofLog = [orphanedInstanceProblems, healthFreshnessProblems].map((find) => find({ store }, groups));
  return (
    await Promise.all([...ofLog, ...FLEET_PROBLEM_FINDERS.map((find) => find(runtime, groups))])
  ).flat();
};

import type { GroupView } from './api-types.js';
import type { PostponedWorkView } from './views/api-views.js';

/** The causes of replacement that come from a commit. Other causes, such as `Lifetime`, do not delay a deployment. */
const COMMIT_REPLACEMENT_CAUSES: readonly string[] = ['rollout', 'interface'];

/** The values of `InstanceView.Bucket` for members that are in transition or out of service. */
const UNSETTLED_BUCKETS: readonly string[] = [
  'booting',
  'unhealthy',
  'unknown',
  'absent',
  'leaving',
  'ending',
];

/** Returns the group's wait for its maintenance window, if that delays replacements which a commit has caused. */
export const maintenanceWindowWait = ({ Waits = [] }: GroupView): PostponedWorkView | undefined =>
  Waits.find(({ Reason, Cause }) => Reason === 'window' && COMMIT_REPLACEMENT_CAUSES.includes(Cause));

/** Whether the window stays closed until `deadline`, and no repair or replacement is left that could end before then. */
export const awaitsOnlyMaintenanceWindow = (group: GroupView, deadline: number): boolean => {
  const wait = maintenanceWindowWait(group);
  if (wait === undefined || (wait.Until !== undefined && Date.parse(wait.Until) < deadline)) return false;
  const { Instances, Declared } = group;
  return (
    Instances.filter(({ Bucket }) => Bucket === 'healthy').length >= Declared &&
    !Instances.some(({ Bucket }) => UNSETTLED_BUCKETS.includes(Bucket))
  );
};

export const closedWindowText = ({ Until }: PostponedWorkView): string =>
  `its maintenance window ${Until === undefined ? 'does not open within a year' : `is closed until ${Until}`}; deploy in the window, or set "wait: false" so that the rollout finishes after the deployment`;

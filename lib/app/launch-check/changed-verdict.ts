import type { GroupId, Instant } from '../../core/base/ids.js';
import type { LaunchCheckVerdict } from '../../core/group/launch-check.js';
import { launchCheckAfterVerdict } from '../../core/group/launch-check.js';
import { revisionForLaunchDryRun } from '../../core/revision/checked-revision.js';
import { loadRevision } from '../load-revision.js';
import { loadLastConvergedRevision } from '../pass/look/observation-of.js';
import type { Runtime } from '../runtime.js';
import { canCheckLaunches } from './check-launch.js';
import { checkReplacementLaunches } from './check-places.js';

/** The time that a launch check leaves for the reconcile pass that may follow it in the same invocation. */
const PASS_MS = 25_000;

/**
 * Checks whether EC2 would still accept the group's launches. It takes no lease, so that it delays no repair.
 * @returns the result if it differs from the stored one, so that a reconcile pass must store it.
 */
export const runPeriodicLaunchCheck = async (
  runtime: Runtime,
  id: GroupId,
  deadline: Instant,
): Promise<LaunchCheckVerdict | undefined> => {
  const group = await runtime.store.read(id);
  if (group?.watch !== 'watched') return undefined;
  const revision = await loadRevision(runtime, group);
  if (!canCheckLaunches(runtime, revision)) return undefined;
  const steady = await loadLastConvergedRevision({ runtime, group, revision });
  const verdict = await checkReplacementLaunches(
    { runtime, group, revision },
    revisionForLaunchDryRun(group, revision, steady),
    deadline - PASS_MS,
    group.launchCheck?.refusal?.slot,
  );
  return launchCheckAfterVerdict(group.launchCheck, verdict, false, runtime.clock.now()) === group.launchCheck
    ? undefined
    : verdict;
};

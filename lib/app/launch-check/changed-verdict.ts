import type { GroupId, Instant } from '../../core/base/ids.js';
import type { LaunchCheckVerdict } from '../../core/group/launch-check.js';
import { launchCheckAfterVerdict } from '../../core/group/launch-check.js';
import { revisionForLaunchDryRun } from '../../core/revision/checked-revision.js';
import { loadRevision } from '../load-revision.js';
import { loadLastConvergedRevision } from '../pass/look/observation-of.js';
import type { Runtime } from '../runtime.js';
import { canCheckLaunches } from './check-launch.js';
import { checkReplacementLaunches } from './check-places.js';

/** The time reserved for the pass that follows a check. */
const PASS_MS = 25_000;

/** Runs a periodic check without the lease, so that it delays no repair. @returns the verdict if a pass has to store it. */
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

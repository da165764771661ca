import { parseDuration } from '../../../lib/core/base/duration.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { isRolloutRunning } from '../../../lib/core/rollout.js';
import { isWindowOpen } from '../generators/cron.js';
import { SCARCE_TYPE } from '../generators/spec-of.js';
import type { Plane } from '../runner/plane.js';
import { allowanceInForce, pinnedImages, propertiesOf, rolledSize } from './budget.js';
import type { Checks } from './checks.js';
import { DESCRIBE_MS, type Described, NOTICED_MS } from './described.js';
import type { Truth } from './truth.js';

/** Whether any instance with the config and the image of a revision has ever been in service, or has done its job. */
const wasTried = (
  truth: Truth,
  { stack, table }: Plane,
  revision: Pick<GroupRecord, 'id' | 'specHash' | 'configHash'>,
): boolean => {
  const images = pinnedImages(table, revision);
  const hasAdopted = [...truth.exceptions.adopted].some(
    ([id, hash]) => hash === revision.configHash && truth.wasAvailable(id),
  );
  return (
    hasAdopted ||
    truth
      .shown(stack, revision.id, Number.POSITIVE_INFINITY)
      .filter(({ tagsAtLaunch }) => tagsAtLaunch['infrakit.config.hash'] === revision.configHash)
      .filter(({ imageId }) => images.length === 0 || images.includes(imageId))
      .some(({ id }) => truth.wasAvailable(id) || truth.finished.has(id))
  );
};

/** `describe` reports no success of a revision that never had a healthy instance without `Untried`, and calls none untried that has one. */
export const checkUntried = (described: Described): void => {
  const { name, plane, group, view, truth, isCalm, lasted, check } = described;
  const { Converged, Rollout, Revision, Untried = false } = view;
  const hasSucceeded = Rollout?.Status === 'succeeded' && Rollout.To === Revision;
  // A pass stores the end of a rollout before its status.
  if (Converged || (hasSucceeded && isCalm && group.lease === undefined))
    check(
      'untried',
      Untried || wasTried(truth, plane, group),
      () => `${name}: revision ${Revision} is a success without a healthy instance: ${Rollout?.Reason}`,
    );
  const isHealthy = view.Instances.some(({ UpToDate, Bucket }) => UpToDate && Bucket === 'healthy');
  if (Untried && isCalm)
    check(
      'untried',
      lasted('untried', isHealthy) < NOTICED_MS,
      () => `${name}: revision ${Revision} is called untried, and has a healthy instance`,
    );
};

/** `history` calls no such revision steady, or its rollout a success, without `Untried`. */
export const checkHistory = async (truth: Truth, plane: Plane, group: GroupRecord, { check }: Checks) => {
  for (const { Revision, Steady, Rollout, Untried = false } of await plane.history(group.id)) {
    const entry = group.history.find(({ number }) => number === Revision);
    if (entry !== undefined && (Steady || Rollout?.Status === 'succeeded'))
      check(
        'untried',
        Untried || wasTried(truth, plane, { ...entry, id: group.id }),
        () =>
          `${plane.stack} "${group.id}": history calls revision ${Revision} a success: ${Rollout?.Reason}`,
      );
  }
};

/** While nothing has gone wrong in a story, a rollout fails only when it has been free to work for its whole `Deadline`. */
export const checkBlame = ({
  name,
  properties,
  view,
  trouble,
  truth,
  group,
  now,
  check,
}: Described): void => {
  const { Rollout, Freeze } = view;
  if (Rollout === undefined || trouble.isHarmed) return;
  const { Deadline, MaintenanceWindows } = Object(Object(properties).Updating);
  const id = group.rollout?.id ?? '';
  const isFree = Freeze === undefined && (MaintenanceWindows === undefined || isWindowOpen(now));
  const worked =
    (truth.workedMs.get(id) ?? 0) + (isRolloutRunning(group.rollout) && isFree ? DESCRIBE_MS : 0);
  truth.workedMs.set(id, worked);
  if (Deadline !== undefined && worked + 2 * DESCRIBE_MS >= (parseDuration(Deadline) ?? 0))
    trouble.isHarmed = true;
  const isPaused = Rollout.Status === 'paused' && !Rollout.AwaitsApproval;
  const hasFailed = isPaused || ['failed', 'rolling-back', 'rolled-back'].includes(Rollout.Status);
  check(
    'blame',
    trouble.isHarmed || (Rollout.Failures === 0 && !hasFailed),
    () => `${name}: its rollout is ${Rollout.Status} after ${worked / 1000} s of work: ${Rollout.Reason}`,
  );
};

/**
 * A revision is good when the group has converged with all its instances on it and in service. A broken image converges when a user
 * repairs its instances by hand; the group then has no revision to fall back on.
 */
export const noteLastGood = ({ cloud, plane, group, view, members, truth }: Described): void => {
  const hasConverged =
    view.Converged &&
    view.Declared > 0 &&
    view.Instances.every(({ UpToDate }) => UpToDate) &&
    members.every(({ id }) => truth.isAvailable(id));
  if (!hasConverged) return;
  const broken = cloud.ec2.world().images.filter(({ checksEndAs }) => checksEndAs !== undefined);
  const isBroken = members.some(({ imageId }) => broken.some(({ id }) => id === imageId));
  truth.hadGoodRevision[isBroken ? 'delete' : 'add'](`${plane.stack} ${group.id}`);
};

/**
 * Why a group whose declared revision cannot work is still down; `undefined` when its last good revision has filled it. A rollout keeps
 * one place under `OnFailure: continue`.
 */
export const whyDown = (truth: Truth, plane: Plane, group: GroupRecord, now: number): string | undefined => {
  const properties = propertiesOf(plane.table, group);
  const { size } = allowanceInForce(properties, { scaled: group.scaled }, now);
  const { Updating, Instance } = Object(properties);
  const isScarce = Instance.Properties.RunInstancesInput.InstanceType === SCARCE_TYPE;
  const kept = Number(!isScarce && Updating?.OnFailure === 'continue');
  // A runner of a broken image may finish a job. That verifies the revision, and its user has chosen to continue after failures.
  if (kept > 0 && isRolloutRunning(group.rollout) && wasTried(truth, plane, group)) return undefined;
  const needed = isRolloutRunning(group.rollout)
    ? Math.min(size, rolledSize(properties, group)) - kept
    : size;
  const serving = truth.members(plane.stack, group.id).filter(({ id }) => truth.isAvailable(id));
  const inService = serving.length;
  const excused = [...truth.exceptions.petsOnNewerData(group)].filter(
    (slot) => !serving.some(({ id }) => truth.tagsOf(id)?.['infrakit.logical_id'] === slot),
  );
  return inService + excused.length >= needed
    ? undefined
    : `${inService} in service of ${size}, at least ${needed} could be`;
};

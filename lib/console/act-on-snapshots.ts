import type { ApiParams } from '../app/api-types.js';
import { whyRestoreDidNotSucceed } from '../app/views/restore-views.js';
import { CommandFailure } from '../cli/failure.js';
import type { ControlPlaneClient } from '../cli/target/target.js';
import type { ActionResult, ConsoleAction } from './protocol.js';

type Request = Pick<ApiParams<'Volume.Restore'>, 'BasedOn' | 'Effects'> & { readonly RequestId: string };

/** Requests or cancels a pet's restore. With `pretend`, it returns the plan that the CLI shows in its prompt. */
export const restorePet = async (
  target: ControlPlaneClient,
  { group: ID, from: From, only, cancels = false, pretend }: Extract<ConsoleAction, { kind: 'restore' }>,
  request: Request,
): Promise<ActionResult> => {
  const answer = await target.call('Volume.Restore', {
    ID,
    From,
    ...(only && { Only: true }),
    ...(pretend ? { Pretend: true } : request),
  });
  const { Pet, Plan, Names, Edit } = answer;
  if (!pretend)
    return Names.length === 0
      ? { kind: 'done', message: `${Pet} keeps its present data` }
      : { kind: 'restoring', pet: Pet, request: request.RequestId, edit: Edit };
  const exchanges = Names.length > 0;
  if (cancels && exchanges)
    throw new CommandFailure('Refused', `the restore of ${Pet} is done, so it can only be undone`);
  const [[basedOn = 0], [effects]] = [Object.values(answer.BasedOn), Object.values(answer.Effects)];
  const plan = { group: ID, plan: Plan.join('\n'), changed: cancels || exchanges, destroys: 0, warnings: [] };
  return { kind: 'plans', plans: [{ ...plan, basedOn, effects }] };
};

/**
 * Returns the state of one request for a restore.
 * @throws {CommandFailure} if it has failed, was cancelled, or another has taken its place.
 */
export const readRestoreProgress = async (
  target: ControlPlaneClient,
  { group: ID, pet, request }: Extract<ConsoleAction, { kind: 'restore-progress' }>,
): Promise<ActionResult> => {
  const view = await target.call('Group.DescribeGroup', { ID });
  const why = whyRestoreDidNotSucceed(view, pet, request);
  if (why !== undefined) throw new CommandFailure('Refused', why);
  const isOpen = view.RestoreHistory?.some((it) => it.RequestId === request && it.State === 'open');
  if (!isOpen) return { kind: 'done', message: `${pet} has the restored volumes` };
  return { kind: 'restoring', pet, request, isFrozen: view.Freeze !== undefined };
};

/**
 * Counts the pets whose snapshots have started, for a set of snapshots that a user requested.
 * @throws {CommandFailure} if EC2 has refused one.
 */
export const readSnapshotSetProgress = async (
  target: ControlPlaneClient,
  ID: string,
  set: string,
): Promise<ActionResult> => {
  const { Sets, Refused = [] } = await target.call('Volume.Snapshots', { ID, Set: set });
  const failures = Refused.map(({ LogicalID, Reason }) => `${LogicalID}: ${Reason}`);
  if (failures.length > 0)
    throw new CommandFailure('Refused', `no snapshot was taken of ${failures.join('; ')}`);
  return { kind: 'set', set, pets: new Set(Sets.map(({ LogicalID }) => LogicalID)).size };
};

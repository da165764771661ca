import type { ApiParams } from '../app/api-types.js';
import { CommandFailure } from '../cli/failure.js';
import type { ControlPlaneClient } from '../cli/target/target.js';
import type { ActionResult, ConsoleAction } from './protocol.js';

type Request = Pick<ApiParams<'Volume.Restore'>, 'RequestId' | 'BasedOn'>;

/** Begins a pet's restore. With `pretend`, it returns the plan that the CLI shows in its prompt. */
export const restorePet = async (
  target: ControlPlaneClient,
  { group: ID, from: From, only, pretend }: Extract<ConsoleAction, { kind: 'restore' }>,
  request: Request,
): Promise<ActionResult> => {
  const answer = await target.call('Volume.Restore', {
    ID,
    From,
    ...(only && { Only: true }),
    ...(pretend ? { Pretend: true } : request),
  });
  const { Pet, Plan, Names, Frozen, Edit } = answer;
  if (pretend) {
    const [basedOn = 0] = Object.values(answer.BasedOn);
    const plan = { group: ID, plan: Plan.join('\n'), changed: Names.length > 0, destroys: 0, warnings: [] };
    return { kind: 'plans', plans: [{ ...plan, basedOn }] };
  }
  const begins = `the restore of ${Pet} ${Frozen ? 'begins when you thaw the group' : 'has begun'}`;
  const edit = Edit === undefined ? '' : `. It has no instance until you commit this edit: ${Edit}`;
  return { kind: 'done', message: `${begins}${edit}. Once it has ended, you can undo it under Snapshots` };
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

import { expect } from 'vitest';
import type { GroupCommitResult } from '../../lib/app/api-types.js';
import { scenario } from '../support/scenario/scenario.js';
import { cliIn } from '../support/scenario/scenario-cli.js';
import { answerOf } from '../support/scenario/scenario-losses.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import type { ApiError, World } from '../support/world.js';

const ID = 'web';
const ALONE = { alone: true };

const confirming = ({ BasedOn = 0, Effects }: GroupCommitResult) => ({
  Confirm: true,
  BasedOn: { [ID]: BasedOn },
  ...(Effects && { Effects: { [ID]: Effects } }),
});

scenario(
  'confirms a scale of a group with Scaling only if it terminates no more than its plan has shown',
  async (world) => {
    await world.commit(cattle(ID, 3, { properties: { Scaling: { Min: 1, Max: 9, Track: [{ CPU: 50 }] } } }));
    const scale = async (Size: number) => {
      await world.api('Group.SetSize', { ID, Size });
      await world.until(`${Size} members`, () => world.members(ID).length === Size, 3_600);
    };
    await scale(3);
    const plan = await world.api('Group.SetSize', { ID, Size: 3, Pretend: true });
    await scale(6);
    const { message, data }: ApiError = await world
      .api('Group.SetSize', { ID, Size: 3, ...confirming(plan) })
      .then(
        () => expect.unreachable(),
        (error) => error,
      );
    expect(message).toContain('The plan is now: Terminating 3 instances');
    expect((await world.record(ID)).held?.size).toBe(6);

    await scale(5);
    const { basedOn: BasedOn, effects: Effects } = Object(data);
    const { Plan } = await world.api('Group.SetSize', { ID, Size: 3, BasedOn, Effects });
    expect(Plan).toContain('Terminating 2 instances');
  },
  ALONE,
);

const release = (InstanceType: string) =>
  cattle(ID, 4, {
    run: { InstanceType },
    properties: { Updating: { Checkpoints: ['25%', '75%'].map((At) => ({ At, Wait: 'approval' })) } },
  });

const untilApprovalIsDue = (world: World) =>
  world.until('a checkpoint', async () => (await world.record(ID)).rollout?.awaitsApproval === true, 3_600);

const atFirstCheckpoint = async (world: World) => {
  await world.commit(release('t3.small'));
  await world.settle(ID);
  await world.commit(release('t3.large'));
  await untilApprovalIsDue(world);
};

scenario(
  'does not confirm a plan from before an approval',
  async (world) => {
    await atFirstCheckpoint(world);
    const revert = { Specs: [release('t3.small')] };
    const { Groups } = await world.api('Group.CommitGroups', { ...revert, Pretend: true });
    const rollback = await world.api('Group.Rollback', { ID, Pretend: true });
    expect(rollback.Plan).toContain('rolling update on 1 instances');
    await world.api('Group.Resume', { ID });
    await untilApprovalIsDue(world);
    const stale = /^ConfirmationNeeded: .*The plan is now: Performing a rolling update on 3 instances/;
    expect(await answerOf(world.api('Group.Rollback', { ID, ...confirming(rollback) }))).toMatch(stale);
    for (const plan of Groups)
      expect(await answerOf(world.api('Group.CommitGroups', { ...revert, ...confirming(plan) }))).toMatch(
        stale,
      );
    expect((await world.record(ID)).revision).toBe(2);
  },
  ALONE,
);

scenario(
  'approves only the revision and the checkpoint that the request names',
  async (world) => {
    await atFirstCheckpoint(world);
    const approve = () => answerOf(world.api('Group.Resume', { ID, Revision: 2, Checkpoint: 0 }));
    expect(await approve()).toBe('accepted');
    await untilApprovalIsDue(world);
    expect(await approve()).toContain('does not await approval at that checkpoint');
    await world.commit(release('t3.medium'));
    await world.advance(60);
    await untilApprovalIsDue(world);
    const holdfast = (line: string) => cliIn(world, '.')(line.split(' '));
    expect((await holdfast(`group approve ${ID} 2`)).text).toContain('rolls out revision 3, not 2');
    await world.api('Group.SetSize', { ID, Size: 3 });
    await world.advance(60);
    expect((await holdfast(`group approve ${ID} 3`)).exitCode).toBe(0);
  },
  ALONE,
);

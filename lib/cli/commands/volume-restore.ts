import type { ApiResult, GroupView } from '../../app/api-types.js';
import { whyRestoreDidNotSucceed } from '../../app/views/restore-views.js';
import { toCamelCaseObject } from '../camel.js';
import type { Command, CommandContext } from '../command.js';
import { askForConfirmation } from '../confirm.js';
import { CommandFailure } from '../failure.js';
import { restartIfGroupChanged } from '../plan-again.js';
import { pollUntil } from '../poll-until.js';
import { statusReasonsText } from '../render/group.js';
import type { ControlPlaneClient } from '../target/target.js';
import { TIMEOUT_FLAG, timeoutOptionMs } from './group-wait.js';

type Restore = ApiResult<'Volume.Restore'>;

export const volumeRestoreCommand: Command = {
  name: 'restore',
  summary: 'give a pet the data of a snapshot, or of volumes that it had before',
  words: [
    { name: 'ID', help: 'the group' },
    {
      name: 'SOURCE',
      help: "a snapshot, which brings its set, or a volume; the pet's own volumes cancel a restore",
      several: true,
    },
  ],
  flags: [
    {
      flags: '--only',
      help: "restore only the named sources, and leave the pet's other volumes as they are",
    },
    { flags: '--zone <zone>', help: 'restore in another availability zone' },
    { flags: '--pet <logical-id>', help: 'give the data to another logical ID' },
    { flags: '-y, --yes', help: 'skip confirmation' },
    { ...TIMEOUT_FLAG, help: 'wait this long for a healthy pet', fallback: '30m' },
  ],
  examples: [
    'holdfast volume restore db snap-0abc',
    'holdfast volume restore db snap-0abc --zone eu-west-1b',
  ],
  exits: { 4: 'timed out' },
  run: restartIfGroupChanged(async (context, given) => {
    const [ID = '', ...From] = given.words;
    const [Zone, Pet, timeout] = [given.text('zone'), given.text('pet'), timeoutOptionMs(given)];
    const target = await context.targetToChange();
    const request = {
      ID,
      From,
      ...(Zone && { Zone }),
      ...(Pet && { Pet }),
      ...(given.flag('only') && { Only: true }),
    };
    const plan = given.flag('yes')
      ? undefined
      : await target.call('Volume.Restore', { ...request, Pretend: true });
    if (plan !== undefined) await askForConfirmation(context, plan.Plan.join('. '));
    const RequestId = context.world.random.id();
    const begun = await target.call('Volume.Restore', {
      ...request,
      ...(plan && { BasedOn: plan.BasedOn, Effects: plan.Effects }),
      RequestId,
    });
    const { BasedOn: _, Effects: __, ...shown } = begun;
    const undo =
      begun.Replaces.length > 0 &&
      `holdfast volume restore ${ID} ${begun.Replaces.join(' ')}${begun.Only ? ' --only' : ''}`;
    const json = toCamelCaseObject({ ...shown, ...(undo && { Undo: undo }) });
    if (begun.Names.length === 0) return { text: begun.Plan.join('\n'), json };
    // The plan and the undo command are prepared before the wait, because a user who interrupts the wait needs them too.
    const said = [...(plan === undefined ? begun.Plan : []), ...(undo ? [`To undo this: ${undo}`] : [])];
    if (begun.Frozen)
      return {
        text: [...said, `The restore of ${begun.Pet} begins when you thaw the group`].join('\n'),
        json,
      };
    if (!context.json && said.length > 0) context.emit({ text: said.join('\n'), json });
    const { State } = await waitForPet(context, target, { ...begun, ID, RequestId }, timeout);
    const text =
      begun.Edit === undefined
        ? `Restored ${begun.Pet}, which ${State.Unchecked ? 'runs; its software is unchecked' : 'is healthy'}`
        : `Restored the volumes of ${begun.Pet}. It has no instance until you commit this edit: ${begun.Edit}`;
    return { text, json };
  }),
};

/**
 * Waits until the pet is healthy on its restored volumes. If the group's config document must be edited first, this waits only
 * until the pet has those volumes.
 * @throws {CommandFailure} if this request has failed, or another has taken its place.
 */
const waitForPet = (
  context: CommandContext,
  target: ControlPlaneClient,
  { ID, Pet, Edit, RequestId }: Restore & { readonly RequestId: string },
  timeout: number,
): Promise<GroupView> =>
  pollUntil(context, { timeout, unfinished: `the restore of ${Pet} has not ended` }, async () => {
    const group = await target.call('Group.DescribeGroup', { ID });
    const why = whyRestoreDidNotSucceed(group, Pet, RequestId);
    if (why !== undefined) throw new CommandFailure('Refused', why);
    const open = group.Restores?.find(({ LogicalID }) => LogicalID === Pet);
    const reasons = group.Reasons.length === 0 ? '' : `; ${statusReasonsText(group)}`;
    if (open !== undefined) return `${Pet}: ${open.Step}${reasons}`;
    const isHealthy = group.Instances.some((it) => it.LogicalID === Pet && it.Bucket === 'healthy');
    return isHealthy || Edit !== undefined
      ? group
      : `${Pet} has its restored volumes, and is not healthy yet${reasons}`;
  });

import { plural } from '../../core/text/plural.js';
import { toCamelCaseJson } from '../camel.js';
import type { Command, CommandContext } from '../command.js';
import { CommandFailure } from '../failure.js';
import { pollUntil } from '../poll-until.js';
import { snapshotSetsText } from '../render/snapshots.js';
import type { ControlPlaneClient } from '../target/target.js';
import { TIMEOUT_FLAG, timeoutOptionMs } from './group-wait.js';

/** Returns the IDs of the EC2 groups that have logical IDs. A destroyed group is not among them, and is found only by its name. */
const petGroups = async (target: ControlPlaneClient): Promise<readonly string[]> => {
  const { Groups } = await target.call('Group.List', {});
  const pets: string[] = [];
  for (const { ID } of Groups) {
    const { LogicalIDs, InstancePlugin } = await target.call('Group.DescribeGroup', { ID });
    if (LogicalIDs !== undefined && InstancePlugin === undefined) pets.push(ID);
  }
  return pets;
};

export const listSnapshotsCommand: Command = {
  name: 'snapshots',
  summary: "list the snapshots of pets' disks, newest first",
  words: [
    { name: 'ID', help: 'a group, also a destroyed one (default: all groups of pets)', optional: true },
  ],
  examples: ['holdfast volume snapshots db'],
  run: async (context, given) => {
    const [id] = given.words;
    const target = await context.target();
    const groups = [];
    for (const ID of id === undefined ? await petGroups(target) : [id])
      groups.push({ ID, Sets: (await target.call('Volume.Snapshots', { ID })).Sets });
    const shown = groups.filter(({ Sets }) => Sets.length > 0);
    const texts = shown.map(
      ({ ID, Sets }) => `${id === undefined ? `Group ${ID}\n` : ''}${snapshotSetsText(Sets, context)}`,
    );
    return {
      text: texts.join('\n\n') || `no snapshots${id === undefined ? '' : ` of group "${id}"`}`,
      json: {
        sets: shown.flatMap(({ ID, Sets }) => Sets.map((set) => toCamelCaseJson({ Group: ID, ...set }))),
      },
    };
  },
};

export const takeSnapshotCommand: Command = {
  name: 'snapshot',
  summary: "take a snapshot of each pet's disks, which stays until you delete it",
  words: [{ name: 'ID', help: 'the group' }],
  flags: [
    { flags: '--pet <logical-id>', help: 'only of this pet' },
    { ...TIMEOUT_FLAG, help: 'wait this long for the snapshots to complete', fallback: '30m' },
  ],
  examples: ['holdfast volume snapshot db', 'holdfast volume snapshot db --pet main'],
  exits: { 4: 'timed out' },
  run: async (context, given) => {
    const [ID, Pet, timeout] = [given.word(0), given.text('pet'), timeoutOptionMs(given)];
    const target = await context.targetToChange();
    const ordered = await target.call('Volume.Snapshot', {
      ID,
      ...(Pet && { Pet }),
      RequestId: context.world.random.id(),
    });
    const sets = await pollUntil(
      context,
      { timeout, unfinished: 'the snapshot has not completed' },
      async () => {
        const { Sets, Refused = [] } = await target.call('Volume.Snapshots', { ID, Set: ordered.Set });
        const failures = [
          ...Refused.map(({ LogicalID, Reason }) => `${LogicalID}: ${Reason}`),
          ...Sets.filter(({ State }) => State === 'error').map(
            ({ LogicalID }) => `${LogicalID}: it ended in the state error`,
          ),
        ];
        if (failures.length > 0)
          throw new CommandFailure('Refused', `no snapshot was taken of ${failures.join('; ')}`);
        const completed = Sets.filter(({ State }) => State === 'completed');
        const done = new Set(completed.map(({ LogicalID }) => LogicalID)).size;
        const begun = Sets.length === 0 ? 'not begun' : `${done} of ${plural(ordered.Pets, 'set')} completed`;
        return done < ordered.Pets ? `${ordered.Set}: ${begun}` : completed;
      },
    );
    return {
      text: snapshotSetsText(sets, context),
      json: { sets: sets.map((set) => toCamelCaseJson({ Group: ID, ...set })) },
    };
  },
};

const MAX_SHOWN_SETS = 5;

/**
 * Describes the snapshots that remain after a group is destroyed. A failure to list them is ignored, because the destroy has
 * already begun.
 */
export const remainingSnapshotsText = async (
  context: CommandContext,
  target: ControlPlaneClient,
  ID: string,
): Promise<readonly string[]> => {
  const listed = await target.call('Volume.Snapshots', { ID }).catch((error: unknown) => {
    if (!(error instanceof CommandFailure)) throw error;
  });
  if (listed === undefined || listed.Sets.length === 0) return [];
  const count = listed.Sets.flatMap(({ Snapshots }) => Snapshots).length;
  const stay = plural(count, 'snapshot stays', 'snapshots stay');
  return [
    `${stay}, billed until you delete ${count === 1 ? 'it' : 'them'}; holdfast volume snapshots ${ID} lists all, also the last of each instance:`,
    snapshotSetsText(listed.Sets.slice(0, MAX_SHOWN_SETS), context),
  ];
};

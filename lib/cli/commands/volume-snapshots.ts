import type { ApiParams, ApiResult } from '../../app/api-types.js';
import { plural } from '../../core/text/plural.js';
import { toCamelCaseJson } from '../camel.js';
import type { Command, CommandContext } from '../command.js';
import { CommandFailure } from '../failure.js';
import { pollUntil } from '../poll-until.js';
import { snapshotSetsText } from '../render/snapshots.js';
import type { ControlPlaneClient } from '../target/target.js';
import { TIMEOUT_FLAG, timeoutOptionMs } from './group-wait.js';

/** How often a listing of a large account is continued. Each attempt takes up to two minutes. */
const MAX_LISTING_ATTEMPTS = 3;

/** Reads every page of the sets of one group, or of all. */
const readSnapshotSets = async (target: ControlPlaneClient, params: ApiParams<'Volume.Snapshots'>) => {
  const sets: ApiResult<'Volume.Snapshots'>['Sets'][number][] = [];
  let After: string | undefined;
  for (let attempt = 1; ; ) {
    try {
      const { Sets, Next } = await target.call('Volume.Snapshots', { ...params, ...(After && { After }) });
      sets.push(...Sets);
      if (Next === undefined) return sets;
      After = Next;
    } catch (error) {
      const isCut = error instanceof CommandFailure && error.code === 'Unanswered';
      if (!isCut || attempt === MAX_LISTING_ATTEMPTS) throw error;
      attempt += 1;
    }
  }
};

export const listSnapshotsCommand: Command = {
  name: 'snapshots',
  summary: "list the snapshots of pets' disks, newest first",
  words: [{ name: 'ID', help: 'a group (default: all groups, also destroyed ones)', optional: true }],
  flags: [{ flags: '--pet <logical-id>', help: 'only of this pet' }],
  examples: ['holdfast volume snapshots db', 'holdfast volume snapshots db --pet main'],
  run: async (context, given) => {
    const [[ID], Pet] = [given.words, given.text('pet')];
    const params = { ...(ID !== undefined && { ID }), ...(Pet !== undefined && { Pet }) };
    const sets = (await readSnapshotSets(await context.target(), params)).map((set) => ({
      Group: ID ?? '',
      ...set,
    }));
    const groups = [...new Set(sets.map(({ Group }) => Group))]
      .sort()
      .map((id) => ({ id, own: sets.filter(({ Group }) => Group === id) }));
    const texts = groups.map(
      ({ id, own }) => `${ID === undefined ? `Group ${id}\n` : ''}${snapshotSetsText(own, context)}`,
    );
    const scope = `${Pet === undefined ? '' : ` of "${Pet}"`}${ID === undefined ? '' : ` of group "${ID}"`}`;
    return {
      text: texts.join('\n\n') || `no snapshots${scope}`,
      json: { sets: groups.flatMap(({ own }) => own.map(toCamelCaseJson)) },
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
      ...(Pet !== undefined && { Pet }),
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
        const completed = Sets.filter(({ State }) => State === 'completed');
        const done = new Set(completed.map(({ LogicalID }) => LogicalID)).size;
        const begun = Sets.length === 0 ? 'not begun' : `${done} of ${plural(ordered.Pets, 'set')} completed`;
        if (done + failures.length < ordered.Pets) return `${ordered.Set}: ${begun}`;
        if (failures.length === 0) return completed;
        const others =
          done === 0
            ? ''
            : `; ${plural(done, 'other pet has', 'other pets have')} one: holdfast volume snapshots ${ID}`;
        throw new CommandFailure('Refused', `no snapshot was taken of ${failures.join('; ')}${others}`);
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

import type { GroupView, VolumeView } from '../../app/api-types.js';
import { plural } from '../../core/text/plural.js';
import { toCamelCaseJson } from '../camel.js';
import type { Command, CommandArguments, CommandContext } from '../command.js';
import { askForConfirmation } from '../confirm.js';
import { type DestroyWarnings, destroyWarnings } from '../destroy-warnings.js';
import { CommandFailure } from '../failure.js';
import { GROUP_PATTERN_HELP, isGroupPattern, resolveGroupIds } from '../named-groups.js';
import { hasPretendFlag, PRETEND_FLAGS } from '../options/pretend-option.js';
import { baseRevisionParamOf, restartIfGroupChanged } from '../plan-again.js';
import { warningLines } from '../render/plan.js';
import { storedSpecIfReadable } from '../spec-change.js';
import type { ControlPlaneClient } from '../target/target.js';
import { remainingVolumesLines } from './volume.js';
import { remainingSnapshotsText } from './volume-snapshots.js';

export const groupDestroyCommand: Command = {
  name: 'destroy',
  summary: 'destroy a group with every instance in it',
  words: [{ name: 'ID', help: GROUP_PATTERN_HELP, several: true }],
  flags: [
    ...PRETEND_FLAGS,
    { flags: '-y, --yes', help: 'skip confirmation; for several groups give --expect' },
    { flags: '--skip-hooks', help: 'do not wait for Hooks.BeforeEnd; also applies to a destroy in progress' },
    { flags: '--expect <n>', help: 'the number of groups to destroy; the command is refused if it differs' },
  ],
  examples: ['holdfast group destroy web', "holdfast group destroy 'svc-*' --expect 7"],
  run: restartIfGroupChanged(async (context, given) => {
    const isPretended = hasPretendFlag(given);
    const target = await (isPretended ? context.target() : context.targetToChange());
    const ids = await resolveGroupIds(target, given.words);
    const mayAsk = context.io.interactive && !given.flag('yes') && !isPretended;
    const views = mayAsk ? await describedGroups(target, ids) : undefined;
    const plans: DestroyWarnings[] = [];
    for (const id of ids)
      plans.push(
        await destroyWarnings(target, id, (await storedSpecIfReadable(async () => target, id)) ?? null, ids),
      );
    const warnings = plans.flatMap((it) => it.warnings);
    await confirmEnd(context, target, given, ids, {
      views,
      warnings,
      risksQuorum: plans.some((it) => it.risksQuorum),
    });
    const ended: Ended[] = [];
    const kept: VolumeView[] = [];
    const snapshots: string[] = [];
    for (const ID of ids) {
      const view = views?.get(ID);
      const answer = await target.call('Group.Destroy', {
        ID,
        ...(view && baseRevisionParamOf(view)),
        ...(given.flag('skipHooks') ? { SkipHooks: true } : {}),
        ...(isPretended ? { Pretend: true } : { RequestId: context.world.random.id() }),
      });
      ended.push({
        id: answer.ID,
        instances: answer.Instances,
        ...(answer.Retained && { retained: answer.Retained }),
      });
      kept.push(...(answer.Volumes ?? []));
      if (answer.MayHaveSnapshots) snapshots.push(...(await remainingSnapshotsText(context, target, ID)));
    }
    const [only] = ended;
    return {
      text: [
        ...ended.map((group) => endText(group, isPretended)),
        ...warningLines(warnings, context),
        ...remainingVolumesLines(kept, context),
        ...snapshots,
      ].join('\n'),
      json: {
        ...(only !== undefined && ended.length === 1 ? only : { groups: ended }),
        ...(kept.length === 0 ? {} : { volumes: kept.map(toCamelCaseJson) }),
        ...(warnings.length === 0 ? {} : { warnings }),
      },
    };
  }),
};

type Views = ReadonlyMap<string, GroupView>;

type Ended = {
  readonly id: string;
  readonly instances: number;
  readonly retained?: readonly string[];
};

const including = (retained: readonly string[]): string =>
  retained.length === 0 ? '' : `, including the retained ${retained.join(', ')}`;

/** Describes the groups, and skips any that cannot be described. The destroy then reports why. */
const describedGroups = async (target: ControlPlaneClient, ids: readonly string[]): Promise<Views> => {
  const views = new Map<string, GroupView>();
  for (const ID of ids) {
    const group = await target.call('Group.DescribeGroup', { ID }).catch((error: unknown) => {
      if (!(error instanceof CommandFailure)) throw error;
    });
    if (group) views.set(ID, group);
  }
  return views;
};

const retainedIn = (views: Views): readonly string[] =>
  [...views.values()].flatMap(({ Instances }) => Instances.filter((it) => it.Retained).map((it) => it.ID));

const endText = ({ id, instances, retained = [] }: Ended, isPretended: boolean): string =>
  `${isPretended ? `Destroying ${id} would terminate` : `Destroy ${id} initiated:`} ${plural(instances, 'instance')}${including(retained)}`;

/**
 * Asks for confirmation of a destroy. Destroying several groups requires their count, because a pattern may match more than the
 * user expects.
 */
async function confirmEnd(
  context: CommandContext,
  target: ControlPlaneClient,
  given: CommandArguments,
  ids: readonly string[],
  { views, warnings, risksQuorum }: DestroyWarnings & { readonly views: Views | undefined },
): Promise<void> {
  const warned = warnings.map((it) => `; ${it}`).join('');
  const [only = ''] = ids;
  const expected = given.text('expect');
  const names = `${ids.length === 1 ? '1 group' : `${ids.length} groups`} (${ids.join(', ')})`;
  if (expected !== undefined && expected !== String(ids.length)) {
    throw new CommandFailure('NotConfirmed', `this names ${names}, not ${expected}: nothing was changed`);
  }
  if (hasPretendFlag(given)) return;
  if (expected !== undefined) {
    // `--expect` confirms which groups are destroyed, but not the risk to another group's quorum.
    if (risksQuorum && !given.flag('yes'))
      await askForConfirmation(context, `this destroys ${names}${warned}`);
    return;
  }
  const retained = async () => including(retainedIn(views ?? (await describedGroups(target, ids))));
  if (ids.length > 1 || given.words.some(isGroupPattern)) {
    throw new CommandFailure(
      'ConfirmationNeeded',
      `this destroys ${names}${await retained()}${warned}; give --expect ${ids.length} to continue`,
    );
  }
  if (given.flag('yes')) return;
  await askForConfirmation(
    context,
    `group "${only}" on ${target.name} and all its instances will be destroyed${await retained()}${warned}`,
  );
}

import type { GroupCommitResult } from '../../app/api-types.js';
import { toCamelCaseObject } from '../camel.js';
import type {
  Command,
  CommandArguments,
  CommandContext,
  CommandResult,
  PositionalArgument,
} from '../command.js';
import { CommandFailure, usageError } from '../failure.js';
import { GROUP_PATTERN_HELP, isGroupPattern, resolveGroupIds } from '../named-groups.js';
import { hasPretendFlag, PRETEND_FLAGS } from '../options/pretend-option.js';
import { commandResultFromPlans } from '../render/plan.js';
import { commandResultWithWarnings } from '../render/with-warnings.js';
import { sendWithConfirmation } from '../send-confirmed.js';
import type { ControlPlaneClient } from '../target/target.js';
import { TIMEOUT_FLAG, timeoutOptionMs, waitForGroups } from './group-wait.js';

const ID: PositionalArgument = { name: 'ID', help: 'the group' };

const YES = {
  flags: '-y, --yes',
  help: 'skip confirmation, even if many instances are terminated at once',
} as const;

export const stopUpdateCommand: Command = {
  name: 'stop-update',
  summary:
    'stop the rolling update of a group: replacements that have begun are finished, no other instance is replaced',
  words: [ID],
  examples: ['holdfast group stop-update web'],
  run: async (context, given) => {
    const target = await context.targetToChange();
    const { ID: id } = await target.call('Group.StopUpdate', {
      ID: given.word(0),
      RequestId: context.world.random.id(),
    });
    return { text: `Stopped updating ${id}`, json: { id } };
  },
};

export const groupResumeCommand: Command = {
  name: 'resume',
  aliases: ['approve'],
  summary: 'continue a rolling update that is paused, stopped, failed or waits for approval',
  words: [ID, { name: 'REVISION', help: 'refuse unless the update leads to this revision', optional: true }],
  flags: [
    {
      flags: '--without-canary',
      help: 'for a cluster that is down: start the committed fix in every empty place, although it is untried',
    },
  ],
  examples: ['holdfast group resume web', 'holdfast group approve web 7'],
  run: async (context, given) => {
    const revision = given.words[1] === undefined ? undefined : parseRevision(given.words[1]);
    const target = await context.targetToChange();
    const answer = await target.call('Group.Resume', {
      ID: given.word(0),
      ...revision,
      ...(given.flag('withoutCanary') && { WithoutCanary: true }),
      RequestId: context.world.random.id(),
    });
    const done = answer.Approved ? 'Approved the update of' : 'Resumed updating';
    return commandResultWithWarnings(`${done} ${answer.ID}`, toCamelCaseObject(answer), answer.Warnings);
  },
};

export const groupRollbackCommand: Command = {
  name: 'rollback',
  summary: 'go back to the last release that worked, or to a given revision',
  words: [
    ID,
    {
      name: 'MORE',
      help: "a revision's number (see group history), or more groups",
      optional: true,
      several: true,
    },
  ],
  flags: [...PRETEND_FLAGS, YES],
  examples: [
    'holdfast group rollback web',
    'holdfast group rollback web 3 --pretend',
    'holdfast group rollback web api',
  ],
  run: async (context, given) => {
    const revision = revisionOf(given);
    const target = await (hasPretendFlag(given) ? context.target() : context.targetToChange());
    const ids = await resolveGroupIds(target, revision ? [given.word(0)] : given.words);
    if (revision && ids.length > 1) throw usageError('a revision belongs to one group: name only that group');
    if (!revision) await refuseUnknownWord(target, given.words.slice(1));
    const planned: GroupCommitResult[] = [];
    // Every group is planned first, so that a mistyped name or a group that cannot roll back stops the command before any change.
    if (hasPretendFlag(given) || ids.length > 1)
      for (const ID of ids)
        planned.push(await target.call('Group.Rollback', { ID, ...revision, Pretend: true }));
    if (hasPretendFlag(given)) return commandResultFromPlans(planned, 'pretended', context);
    const committed: GroupCommitResult[] = [];
    try {
      for (const ID of ids)
        committed.push(
          await sendWithConfirmation(context, given.flag('yes'), (asking) =>
            target.call('Group.Rollback', { ID, ...revision, ...asking }),
          ),
        );
    } catch (error) {
      if (committed.length > 0)
        context.io.stderr.write(`already rolled back: ${committed.map(({ ID }) => ID).join(', ')}\n`);
      throw error;
    }
    return commandResultFromPlans(committed, 'committed', context);
  },
};

/** Throws a usage error if an argument after the first names no group, because that argument may be a mistyped revision number. */
const refuseUnknownWord = async (target: ControlPlaneClient, words: readonly string[]): Promise<void> => {
  for (const ID of words.filter((word) => !isGroupPattern(word)))
    await target.call('Group.History', { ID }).catch((error: unknown) => {
      if (!(error instanceof CommandFailure) || !['NotFound', 'InvalidInput'].includes(error.code))
        throw error;
      throw usageError(
        `"${ID}" is not a revision or a group; see holdfast group history and holdfast group ls`,
      );
    });
};

/** Returns the revision among the arguments: a later argument without a letter or a wildcard. */
const revisionOf = ({ words }: CommandArguments): { readonly Revision: number } | undefined => {
  const revision = words.slice(1).find((word) => !/[a-z*?]/i.test(word));
  if (revision === undefined) return undefined;
  if (words.length > 2) throw usageError('a revision belongs to one group: name only that group');
  return parseRevision(revision);
};

const parseRevision = (revision: string): { readonly Revision: number } => {
  if (!/^[1-9]\d{0,8}$/.test(revision))
    throw usageError(`"${revision}" is not a revision; give its number, see holdfast group history`);
  return { Revision: Number(revision) };
};

export const groupRestartCommand: Command = {
  name: 'restart',
  summary: 'replace every instance by a rolling update, like an instance refresh; one group at a time',
  words: [{ name: 'ID', help: GROUP_PATTERN_HELP, several: true }],
  flags: [...PRETEND_FLAGS, YES, { ...TIMEOUT_FLAG, help: 'with several groups: time out after this long' }],
  examples: ['holdfast group restart web', "holdfast group restart 'web-*' --timeout 2h"],
  exits: { 3: 'with several groups: an update failed or is paused', 4: 'with several groups: timed out' },
  run: async (context: CommandContext, given: CommandArguments): Promise<CommandResult> => {
    const until = context.world.clock.now() + timeoutOptionMs(given);
    const target = await (hasPretendFlag(given) ? context.target() : context.targetToChange());
    const ids = await resolveGroupIds(target, given.words);
    const restarted: GroupCommitResult[] = [];
    if (hasPretendFlag(given)) {
      for (const ID of ids) restarted.push(await target.call('Group.Restart', { ID, Pretend: true }));
      return commandResultFromPlans(restarted, 'pretended', context);
    }
    for (const ID of ids) {
      const committed = await sendWithConfirmation(context, given.flag('yes'), (asking) =>
        target.call('Group.Restart', { ID, ...asking }),
      );
      restarted.push(committed);
      // The next group restarts only after this one has converged.
      const timeout = Math.max(0, until - context.world.clock.now());
      if (ids.length > 1) await waitForGroups(context, target, { ids: [ID], wanted: 'converged', timeout });
    }
    return commandResultFromPlans(restarted, 'committed', context);
  },
};

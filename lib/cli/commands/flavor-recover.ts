import type { ApiResult, InstanceView } from '../../app/api-types.js';
import { DEAD_MEMBERS_ADVICE_TARGET, resumeWithoutCanaryCommand } from '../../core/cluster/way-back.js';
import { toCamelCaseObject } from '../camel.js';
import type { Command, CommandContext, PositionalArgument } from '../command.js';
import { confirmByName } from '../confirm.js';
import { CommandFailure, usageError } from '../failure.js';
import { baseRevisionParamOf, restartIfGroupChanged } from '../plan-again.js';
import { clusterReportText } from '../render/cluster.js';
import { formatRemediationSteps } from '../render/steps.js';
import { affectedGroupsText, formatQuorumSurvivors, unreachableMembersWarning } from '../render/survivors.js';
import { hangingIndentText, wrapText } from '../render/wrap.js';
import { addStackFlagsToStateCommands } from '../target/address-steps.js';
import { waitForNodeOperation } from '../wait-for-node.js';
import { timeoutOptionMs } from './group-wait.js';

const GROUP: PositionalArgument = { name: 'GROUP', help: 'the group whose members form the cluster' };

/**
 * Returns the member from which to recover a lost quorum: the one that was given, the only survivor, or the one that the user
 * picks.
 */
async function pickSurvivor(
  context: CommandContext,
  group: string,
  running: readonly InstanceView[],
  given: string | undefined,
  recommended: string | undefined,
): Promise<string> {
  const [first, ...others] = running.map(({ ID }) => ID);
  if (first === undefined)
    throw new CommandFailure('Refused', `group "${group}" has no running member to recover from`);
  const listed = [first, ...others].join(', ');
  if (given !== undefined) {
    if ([first, ...others].includes(given)) return given;
    throw usageError(`"${given}" is not a running member of group "${group}"; give one of ${listed}`);
  }
  if (others.length === 0) return first;
  if (!context.io.interactive) throw usageError(`name the survivor with --survivor; running: ${listed}`);
  const answer = (
    await context.io.ask(`Which of them survives? ${recommended ? `[${recommended}] ` : ''}`)
  ).trim();
  if (answer === '' && recommended !== undefined) return recommended;
  if ([first, ...others].includes(answer)) return answer;
  throw usageError(`"${answer}" is none of ${listed}; nothing was changed`);
}

function requireLost(group: string, { Cluster }: ApiResult<'Flavor.Healthy'>): void {
  if (Cluster === undefined)
    throw new CommandFailure('Refused', `the members of group "${group}" form no cluster`);
  if (Cluster.Quorum === 'kept') {
    throw new CommandFailure(
      'Refused',
      `the cluster of group "${group}" has its quorum: there is nothing to recover`,
    );
  }
  if (Cluster.NoRecovery !== undefined) throw new CommandFailure('Refused', Cluster.NoRecovery);
  if (Cluster.Quorum === 'lost') return;
  throw new CommandFailure(
    'Refused',
    `whether the cluster of group "${group}" has lost its quorum is unknown: ${Cluster.Reason}; it is recovered only when a member itself says so`,
  );
}

/** Repeats the steps of `status` that restore the quorum without a loss, before the user is asked to choose a survivor. */
function warnOfSaferWay(context: CommandContext, view: ApiResult<'Group.DescribeGroup'>): void {
  const lost = addStackFlagsToStateCommands(context, view).Problems.find(
    ({ Name }) => Name === 'quorum lost',
  );
  const steps = lost?.Steps ?? [];
  const safe = steps.slice(
    0,
    steps.findLastIndex(
      ({ Target, Command }) =>
        Target === DEAD_MEMBERS_ADVICE_TARGET || Command?.includes(resumeWithoutCanaryCommand(view.ID)),
    ) + 1,
  );
  if (safe.length === 0) return;
  const warning = 'warning: a recovery can lose writes, and this way loses none:';
  context.io.stderr.write(`${[warning, ...formatRemediationSteps(safe, context.width)].join('\n')}\n\n`);
}

export const flavorRecoverCommand: Command = {
  name: 'recover',
  summary: 'create a new cluster from one survivor of a lost quorum, or an empty one if no member is left',
  words: [GROUP],
  flags: [
    {
      flags: '--survivor <id>',
      help: 'the member to create it from (default: the only one, otherwise a prompt)',
    },
    { flags: '--confirm <group>', help: 'the name of the group, to skip the confirmation prompt' },
    { flags: '--timeout <duration>', help: 'wait this long for the survivor', fallback: '1h' },
  ],
  examples: [
    'holdfast flavor recover managers',
    'holdfast flavor recover managers --survivor i-0abc --confirm managers',
  ],
  exits: { 4: 'timed out; the recovery continues' },
  run: restartIfGroupChanged(async (context, given) => {
    const group = given.word(0);
    const timeout = timeoutOptionMs(given);
    const target = await context.targetToChange();
    const [said, view] = [
      await target.call('Flavor.Healthy', { ID: group }),
      await target.call('Group.DescribeGroup', { ID: group }),
    ];
    requireLost(group, said);
    const running = view.Instances.filter(({ State }) => State === 'running');
    const { Survivors = [] } = said;
    const shown = [
      ...(said.Cluster === undefined ? [] : [clusterReportText(said.Cluster, context)]),
      `${running.length} of ${view.Declared} declared members run:`,
      formatQuorumSurvivors(running, said, context),
    ];
    if (!context.json) context.io.stderr.write(`${shown.join('\n')}\n\n`);
    warnOfSaferWay(context, view);
    // Whether every member that had data is terminated. The members that wait to join are all empty, so any of them can be the
    // survivor.
    const isEmpty = said.Cluster?.AllEnded === true;
    const anyone = isEmpty ? running[0]?.ID : undefined;
    const recommended = Survivors.find(({ Recommended }) => Recommended)?.ID;
    const survivor = await pickSurvivor(
      context,
      group,
      running,
      given.text('survivor') ?? anyone,
      recommended,
    );
    const refusal = isEmpty ? undefined : Survivors.find(({ ID }) => ID === survivor)?.Refused;
    if (refusal !== undefined) throw new CommandFailure('Refused', refusal);
    const others = running.filter(
      ({ ID }) => ID !== survivor && !Survivors.some((it) => it.ID === ID && it.Loses),
    ).length;
    const rest =
      others === 0
        ? ''
        : `; the ${others} other${others === 1 ? '' : 's'} will count as unhealthy and be replaced`;
    const stale = Survivors.find(({ ID }) => ID === survivor)?.Loses;
    const ownLoss = isEmpty
      ? `on ${target.name}, a new, empty cluster will be founded: the data of the old one is lost permanently, unless you have a backup`
      : `on ${target.name}, ${survivor} will become a new single-member cluster: ${stale ?? 'data that only the other members had is lost permanently'}${rest}`;
    const loss = `${ownLoss}${affectedGroupsText(said.OtherGroups)}`;
    const confirmed = given.text('confirm');
    // Without --confirm, the prompt states the loss.
    for (const warning of [
      ...unreachableMembersWarning(Survivors),
      ...(confirmed === undefined ? [] : [loss]),
    ])
      context.io.stderr.write(`${wrapText(`warning: ${warning}`, context.width).join('\n')}\n`);
    await confirmByName(context, group, confirmed, loss);
    const request = { ID: group, Instance: survivor, Confirm: group };
    const begun = await target.call('Flavor.Recover', {
      ...request,
      ...(confirmed === undefined && baseRevisionParamOf(view)),
    });
    // The reason is printed before the wait, because only the first response says what the recovery leaves behind.
    if (begun.Resume !== undefined)
      context.io.stderr.write(`Recovering ${group}: ${hangingIndentText('', begun.Reason, context.width)}\n`);
    const { result, exitCode } = await waitForNodeOperation(context, target, {
      begun,
      timeout,
      failure: 'RecoveryFailed',
      resume: (Resume) => target.call('Flavor.Recover', { ...request, Resume }),
      working: async () => `${survivor} to found the cluster`,
    });
    const text =
      result.Resume === undefined
        ? `Recovered ${group}: ${hangingIndentText('', result.Reason, context.width)}`
        : `The recovery of ${group} continues on ${survivor}; \`holdfast group events ${group}\` will show its outcome`;
    return { text, json: toCamelCaseObject(result), exitCode };
  }),
};

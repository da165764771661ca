import type { InstanceView, Result } from '../../app/api-types.js';
import { DEAD_MEMBERS, withoutCanary } from '../../core/cluster/way-back.js';
import { camelFields } from '../camel.js';
import type { Command, Context, Word } from '../command.js';
import { confirmByName } from '../confirm.js';
import { Failure, usage } from '../failure.js';
import { basedOnView, planningAgain } from '../plan-again.js';
import { clusterText } from '../render/cluster.js';
import { stepLines } from '../render/steps.js';
import { otherGroupsText, silentWarning, survivorsText } from '../render/survivors.js';
import { hanging, wrap } from '../render/wrap.js';
import { addressedState } from '../target/address-steps.js';
import { waitForNode } from '../wait-for-node.js';
import { timeoutOf } from './group-wait.js';

const GROUP: Word = { name: 'GROUP', help: 'the group whose members form the cluster' };

/** Names the survivor: the one that was given, the only one that there is, or the one that the user picks. */
async function pickSurvivor(
  context: Context,
  group: string,
  running: readonly InstanceView[],
  given: string | undefined,
  recommended: string | undefined,
): Promise<string> {
  const [first, ...others] = running.map(({ ID }) => ID);
  if (first === undefined)
    throw new Failure('Refused', `group "${group}" has no running member to recover from`);
  const listed = [first, ...others].join(', ');
  if (given !== undefined) {
    if ([first, ...others].includes(given)) return given;
    throw usage(`"${given}" is not a running member of group "${group}"; give one of ${listed}`);
  }
  if (others.length === 0) return first;
  if (!context.io.interactive) throw usage(`name the survivor with --survivor; running: ${listed}`);
  const answer = (
    await context.io.ask(`Which of them survives? ${recommended ? `[${recommended}] ` : ''}`)
  ).trim();
  if (answer === '' && recommended !== undefined) return recommended;
  if ([first, ...others].includes(answer)) return answer;
  throw usage(`"${answer}" is none of ${listed}; nothing was changed`);
}

function requireLost(group: string, { Cluster }: Result<'Flavor.Healthy'>): void {
  if (Cluster === undefined) throw new Failure('Refused', `the members of group "${group}" form no cluster`);
  if (Cluster.Quorum === 'kept') {
    throw new Failure(
      'Refused',
      `the cluster of group "${group}" has its quorum: there is nothing to recover`,
    );
  }
  if (Cluster.NoRecovery !== undefined) throw new Failure('Refused', Cluster.NoRecovery);
  if (Cluster.Quorum === 'lost') return;
  throw new Failure(
    'Refused',
    `whether the cluster of group "${group}" has lost its quorum is unknown: ${Cluster.Reason}; it is recovered only when a member itself says so`,
  );
}

/** Repeats the steps of `status` that restore the quorum without a loss, before the user is asked to choose a survivor. */
function warnOfSaferWay(context: Context, view: Result<'Group.DescribeGroup'>): void {
  const lost = addressedState(context, view).Problems.find(({ Name }) => Name === 'quorum lost');
  const steps = lost?.Steps ?? [];
  const safe = steps.slice(
    0,
    steps.findLastIndex(
      ({ Target, Command }) => Target === DEAD_MEMBERS || Command?.includes(withoutCanary(view.ID)),
    ) + 1,
  );
  if (safe.length === 0) return;
  const warning = 'warning: a recovery can lose writes, and this way loses none:';
  context.io.stderr.write(`${[warning, ...stepLines(safe, context.width)].join('\n')}\n\n`);
}

export const recover: Command = {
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
  run: planningAgain(async (context, given) => {
    const group = given.word(0);
    const timeout = timeoutOf(given);
    const target = await context.targetToChange();
    const [said, view] = [
      await target.call('Flavor.Healthy', { ID: group }),
      await target.call('Group.DescribeGroup', { ID: group }),
    ];
    requireLost(group, said);
    const running = view.Instances.filter(({ State }) => State === 'running');
    const { Survivors = [] } = said;
    const shown = [
      ...(said.Cluster === undefined ? [] : [clusterText(said.Cluster, context)]),
      `${running.length} of ${view.Declared} declared members run:`,
      survivorsText(running, said, context),
    ];
    if (!context.json) context.io.stderr.write(`${shown.join('\n')}\n\n`);
    warnOfSaferWay(context, view);
    // Members that wait to join have no data, so any of them will do.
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
    if (refusal !== undefined) throw new Failure('Refused', refusal);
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
    const loss = `${ownLoss}${otherGroupsText(said.OtherGroups)}`;
    const confirmed = given.text('confirm');
    // Without --confirm, the prompt states the loss.
    for (const warning of [...silentWarning(Survivors), ...(confirmed === undefined ? [] : [loss])])
      context.io.stderr.write(`${wrap(`warning: ${warning}`, context.width).join('\n')}\n`);
    await confirmByName(context, group, confirmed, loss);
    const request = { ID: group, Instance: survivor, Confirm: group };
    const begun = await target.call('Flavor.Recover', {
      ...request,
      ...(confirmed === undefined && basedOnView(view)),
    });
    // Only the first answer says what the recovery leaves behind.
    if (begun.Resume !== undefined)
      context.io.stderr.write(`Recovering ${group}: ${hanging('', begun.Reason, context.width)}\n`);
    const { result, exitCode } = await waitForNode(context, target, {
      begun,
      timeout,
      failure: 'RecoveryFailed',
      resume: (Resume) => target.call('Flavor.Recover', { ...request, Resume }),
      working: async () => `${survivor} to found the cluster`,
    });
    const text =
      result.Resume === undefined
        ? `Recovered ${group}: ${hanging('', result.Reason, context.width)}`
        : `The recovery of ${group} continues on ${survivor}; \`holdfast group events ${group}\` will show its outcome`;
    return { text, json: camelFields(result), exitCode };
  }),
};

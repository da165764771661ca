import type { Command, CommandContext } from '../command.js';
import { askForConfirmation } from '../confirm.js';
import { CommandFailure } from '../failure.js';
import { callAwsAndTranslateErrors } from '../target/on-aws.js';
import { NoAnswerError } from '../target/target.js';

const LOCKED_OUT = 'new nodes cannot join unless their role may use the key that encrypts the new tokens';

export const rotateTokensCommand: Command = {
  name: 'rotate-tokens',
  summary: 'create new join tokens and invalidate the old ones; existing members stay',
  words: [{ name: 'GROUP', help: 'the group whose members form the cluster' }],
  flags: [{ flags: '-y, --yes', help: "rotate even if a node's role may be unable to read the new tokens" }],
  examples: ['holdfast flavor rotate-tokens managers'],
  run: async (context, given) => {
    const target = await context.targetToChange();
    const risks = await risksFor(context, given.word(0));
    // A policy statement is not wrapped, so that it can be copied.
    for (const risk of risks) context.io.stderr.write(`warning: ${risk}\n`);
    if (risks.length > 0 && !given.flag('yes')) await askForConfirmation(context, LOCKED_OUT);
    const { ID } = await target.call('Flavor.RotateTokens', { ID: given.word(0) });
    return { text: `Rotated the tokens of the cluster of ${ID}`, json: { id: ID } };
  },
};

/** Checks the roles in each selected stack that has the group. The local cloud has no roles. */
async function risksFor(
  { choices, members, world, io }: CommandContext,
  name: string,
): Promise<readonly string[]> {
  const { accountClients } = world;
  const risks: string[] = [];
  for (const [index, { label, target }] of (await members()).entries()) {
    const choice = choices[index];
    const group = name.startsWith(`${label}/`) ? name.slice(label.length + 1) : name;
    if (choice?.kind !== 'stack' || accountClients === undefined || group.includes('/')) continue;
    const { profile, region } = choice;
    try {
      const documents = (await target.call('Group.InspectGroups', {})).Groups.map(({ Spec }) => Spec);
      const clients = await callAwsAndTranslateErrors(
        () => accountClients({ ...(profile && { profile }), ...(region && { region }) }),
        io.signal,
      );
      // Loaded only here: the SDK is slow to load.
      const { findTokenRotationRisks } = await import('../doctor/rotation-risks.js');
      risks.push(...(await findTokenRotationRisks(clients, { choice, group, documents })));
    } catch (error) {
      // A failed check must not prevent the rotation of a leaked token.
      if (io.signal?.aborted || !(error instanceof CommandFailure || error instanceof NoAnswerError))
        throw error;
      risks.push(`stack ${choice.stack}: not checked: ${error.message}`);
    }
  }
  return risks;
}

import type { CommandArguments, CommandContext } from '../command.js';
import { CommandFailure } from '../failure.js';
import type { AsgAccount } from './asg-facts.js';

/** Returns clients for the AWS account that the options or the stack name, or else for the local cloud's account. */
export async function connectToAsgAccount(
  { world, choice, target }: CommandContext,
  given: Pick<CommandArguments, 'text'>,
): Promise<AsgAccount> {
  const { openAsgAccount } = world;
  if (openAsgAccount === undefined)
    throw new CommandFailure('Missing', 'this build reads no Auto Scaling groups');
  const [profile, region] = [given.text('profile'), given.text('region')];
  if (choice.kind === 'stack' || profile !== undefined || region !== undefined)
    return openAsgAccount({ kind: 'aws', ...(profile && { profile }), ...(region && { region }) });
  const local = await target();
  return openAsgAccount({ kind: 'local', call: (params) => local.cloud('Cloud.Call', params) });
}

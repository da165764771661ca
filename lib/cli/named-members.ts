/** Lets every command that takes a member of a group take its logical ID too. */

import type { GroupView } from '../app/api-types.js';
import type { Command, CommandArguments, CommandContext } from './command.js';
import { CommandFailure, usageError } from './failure.js';

/** The IDs of EC2's instances, and of an instance plugin's members. They need no lookup. */
const INSTANCE_ID = /^(?:i-[0-9a-f]+|m-[0-9a-f]{8,})$/;
const MEMBER_OPTIONS: readonly string[] = ['instance', 'survivor'];

/** Returns the present instance of a logical ID. Any other text stays as it is, for the command to judge. */
const instanceNamed = ({ ID, LogicalIDs, Instances }: GroupView, name: string): string => {
  const all = Instances.filter(({ LogicalID }) => LogicalID === name);
  const live = all.filter(({ Status }) => Status !== 'terminating');
  const [only, other] = live.length > 0 ? live : all;
  if (other !== undefined)
    throw usageError(
      `"${name}" has several instances in group "${ID}"; name one: ${all.map((it) => it.ID).join(', ')}`,
    );
  if (only === undefined && LogicalIDs?.includes(name))
    throw new CommandFailure('NotFound', `"${name}" of group "${ID}" has no instance now`);
  return only?.ID ?? name;
};

/**
 * Returns the arguments with each logical ID replaced by its instance's ID. The members are the words `INSTANCE` that follow a
 * group's `ID`, and the values of `--instance` and `--survivor`. They are looked up once, so that a command that asks again still
 * acts on the same instance.
 */
export async function resolveLogicalIds(
  { words: declared = [] }: Command,
  context: CommandContext,
  given: CommandArguments,
): Promise<CommandArguments> {
  const [group, member] = declared;
  const [ID] = given.words;
  if (group?.name !== 'ID' || ID === undefined) return given;
  const count = given.words.length - (given.afterDashes?.length ?? 0);
  const isMember = (index: number) =>
    member?.name === 'INSTANCE' && (member.several ? index >= 1 : index === 1 && index < count);
  const names = [
    ...given.words.filter((_, index) => isMember(index)),
    ...MEMBER_OPTIONS.flatMap((name) => given.text(name) ?? []),
  ].filter((name) => !INSTANCE_ID.test(name));
  if (names.length === 0) return given;
  if (group.several && given.words.length > 1)
    throw usageError(`"${names[0]}" is no instance ID; name only one group with a logical ID`);
  const view = await (await context.target()).call('Group.DescribeGroup', { ID });
  const ids = new Map(names.map((name) => [name, instanceNamed(view, name)]));
  const words = given.words.map((word, index) => (isMember(index) && ids.get(word)) || word);
  return {
    ...given,
    words,
    word: (index) => words[index] ?? '',
    text: (name) => (MEMBER_OPTIONS.includes(name) && ids.get(given.text(name) ?? '')) || given.text(name),
  };
}

import { GROUP_ID_PATTERN } from '../core/base/ids.js';
import type { CommandContext } from './command.js';
import { CommandFailure } from './failure.js';

const NO_FILE = new Set(['ENOENT', 'ENOTDIR', 'ENAMETOOLONG']);

/** Whether an argument names a file or folder instead of a group: the path exists, and no group has that name. */
export async function isFileArgument(context: CommandContext, word: string): Promise<boolean> {
  if (word === '-') return true;
  // A file that cannot be read still exists, and the command that reads it reports why.
  const code: string = await context.io.readFile(word).then(
    () => '',
    (error: unknown) => Object(error).code,
  );
  if (NO_FILE.has(code)) return false;
  if (code === 'EISDIR' && GROUP_ID_PATTERN.test(word)) return isUnknown(context, word);
  const { Groups } = await (await context.target()).call('Group.List', {});
  return !Groups.some(({ ID }) => ID === word || ID.endsWith(`/${word}`));
}

/**
 * Whether no group has this ID. The list of groups is not enough to tell, because it omits groups that are unwatched (no longer
 * managed). The check matters because a folder is often named after its group.
 */
async function isUnknown(context: CommandContext, ID: string): Promise<boolean> {
  try {
    await (await context.target()).call('Group.History', { ID });
    return false;
  } catch (error) {
    if (error instanceof CommandFailure && error.code === 'NotFound') return true;
    throw error;
  }
}

import { isJsonObject } from '../core/base/json.js';
import { truncatedListText } from '../core/text/first-of.js';
import type { CommandContext, CommandResult } from './command.js';
import { CommandFailure } from './failure.js';
import type { GroupFiles } from './group-files.js';

const MAX_LISTED = 50;

/** The differences between a folder of config documents and the control plane's groups. They do not affect the command's exit code. */
interface FolderDrift {
  readonly notes: readonly string[];
  readonly json: { readonly withoutFile?: readonly string[]; readonly skippedFolders?: readonly string[] };
}

export async function compareFolderWithFleet(
  context: CommandContext,
  { hasFolder, specs, ...skipped }: GroupFiles,
): Promise<FolderDrift> {
  const skippedFolders = [...skipped.skippedFolders, ...skipped.linkedFolders];
  const json = skippedFolders.length === 0 ? {} : { skippedFolders };
  if (!hasFolder) return { notes: [], json };
  const declared = new Set(specs.map(({ ID }) => ID));
  try {
    const { Groups } = await (await context.target()).call('Group.List', {});
    const withoutFile = Groups.filter(({ ID, Watch }) => Watch === 'watched' && !declared.has(ID)).map(
      ({ ID }) => ID,
    );
    if (withoutFile.length === 0) return { notes: [], json };
    const note = `Watched groups without a file here, which keep running: ${truncatedListText(withoutFile, MAX_LISTED)}`;
    return { notes: [note], json: { ...json, withoutFile } };
  } catch (error) {
    if (!(error instanceof CommandFailure) || error.exitCode === 130) throw error;
    return { notes: [`The watched groups could not be compared with the folder (${error.code})`], json };
  }
}

export const appendFolderDriftToResult = <Result extends CommandResult>(
  result: Result,
  { notes, json }: FolderDrift,
): Result => ({
  ...result,
  text: [result.text, ...notes].join('\n'),
  json: { ...(isJsonObject(result.json) ? result.json : {}), ...json },
});

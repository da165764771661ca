import { join, resolve } from 'node:path';
import { truncatedListText } from '../core/text/first-of.js';
import type { CommandArguments, CommandContext, CommandFlag } from './command.js';
import { listFolder } from './documents.js';
import { usageError } from './failure.js';
import { escapeToOneLine } from './render/terminal-text.js';

const DOCUMENT_NAME = /\.(?:json|ya?ml)$/i;
const MAX_LISTED = 20;

export const RECURSIVE_FLAG: CommandFlag = { flags: '-R, --recursive', help: 'also read subfolders' };

interface SkippedFolders {
  readonly skippedFolders: readonly string[];
  readonly linkedFolders: readonly string[];
}

export interface DocumentPaths extends SkippedFolders {
  /** The paths of the documents, without duplicates, in the order given. */
  readonly paths: readonly string[];
  readonly hasFolder: boolean;
}

export const skippedFolderNotes = ({ skippedFolders, linkedFolders }: SkippedFolders): readonly string[] => [
  ...note('Skipped subfolders, which --recursive reads', skippedFolders),
  ...note('Skipped links to folders, which are read only if you name them', linkedFolders),
];

const note = (title: string, folders: readonly string[]): readonly string[] =>
  folders.length === 0 ? [] : [escapeToOneLine(`${title}: ${truncatedListText(folders, MAX_LISTED)}`)];

/** Expands the folders among `words`, and names skipped subfolders on standard error. Hidden names and `node_modules` are ignored. */
export async function documentPaths(
  context: CommandContext,
  given: CommandArguments,
  words = given.words,
): Promise<DocumentPaths> {
  const keyOf = (path: string) => (path === '-' ? path : resolve(context.io.directory, path));
  const paths = new Map<string, string>();
  const folders: SkippedFolders[] = [];
  for (const word of words) {
    const inside = word === '-' ? undefined : await documentsIn(context, word, given.flag('recursive'));
    if (inside?.files.length === 0)
      throw usageError(
        [`folder "${word}" has no .json, .yaml or .yml file`, ...skippedFolderNotes(inside)].join('. '),
      );
    if (inside !== undefined) folders.push(inside);
    for (const path of inside?.files ?? [word]) if (!paths.has(keyOf(path))) paths.set(keyOf(path), path);
  }
  const named = new Set(words.map(keyOf));
  const unnamed = (kind: keyof SkippedFolders) =>
    [...new Set(folders.flatMap((it) => it[kind]))].filter((folder) => !named.has(keyOf(folder)));
  const skipped = { skippedFolders: unnamed('skippedFolders'), linkedFolders: unnamed('linkedFolders') };
  for (const line of skippedFolderNotes(skipped)) context.io.stderr.write(`${line}\n`);
  return { paths: [...paths.values()], hasFolder: folders.length > 0, ...skipped };
}

async function documentsIn(
  context: CommandContext,
  folder: string,
  recursive: boolean,
): Promise<(SkippedFolders & { readonly files: readonly string[] }) | undefined> {
  const listed = await listFolder(context, folder);
  if (listed === undefined) return undefined;
  // A folder with both of these files is the CDK's output (a cloud assembly).
  if (['cdk.out', 'manifest.json'].every((name) => listed.files.includes(name))) {
    const template = listed.files.toSorted().find((name) => /(?<!\.nested)\.template\.json$/.test(name));
    throw usageError(
      `folder "${folder}" was written by cdk synth, and has no config documents: give one of its templates, such as ${join(folder, template ?? 'STACK.template.json')}, to "group diff" or "cloud deploy"`,
    );
  }
  const pathsOf = (names: readonly string[]) =>
    names
      .filter((name) => !name.startsWith('.') && name !== 'node_modules')
      .toSorted()
      .map((name) => join(folder, name));
  let files: string[] = [];
  let linkedFolders: string[] = [];
  // The listing reports a symbolic link as a file, even if it leads to a folder. A broken link is an error only if it is read as a
  // document.
  for (const path of pathsOf(listed.files))
    if (await listFolder(context, path).catch(() => undefined)) linkedFolders.push(path);
    else if (DOCUMENT_NAME.test(path)) files.push(path);
  const subfolders = pathsOf(listed.folders);
  if (!recursive) return { files, skippedFolders: subfolders, linkedFolders };
  for (const subfolder of subfolders) {
    const inner = await documentsIn(context, subfolder, true);
    files = files.concat(inner?.files ?? []);
    linkedFolders = linkedFolders.concat(inner?.linkedFolders ?? []);
  }
  return { files, skippedFolders: [], linkedFolders };
}

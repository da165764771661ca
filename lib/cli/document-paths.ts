import { join, resolve } from 'node:path';
import { firstOf } from '../core/plan/zones/zones-left.js';
import type { Context, Flag, Given } from './command.js';
import { listFolder } from './documents.js';
import { usage } from './failure.js';
import { oneLine } from './render/terminal-text.js';

const DOCUMENT_NAME = /^[^.].*\.(?:json|ya?ml)$/i;
const MAX_LISTED = 20;

export const RECURSIVE: Flag = { flags: '-R, --recursive', help: 'also read subfolders' };

export interface DocumentPaths {
  /** Each file once, in the order given. */
  readonly paths: readonly string[];
  readonly hasFolder: boolean;
  readonly skippedFolders: readonly string[];
}

export const skippedText = (folders: readonly string[]): string =>
  oneLine(`Skipped subfolders, which --recursive reads: ${firstOf(folders, MAX_LISTED)}`);

/** Expands the folders among `words`, and names skipped subfolders on standard error. Hidden files and folders are ignored. */
export async function documentPaths(
  context: Context,
  given: Given,
  words = given.words,
): Promise<DocumentPaths> {
  const keyOf = (path: string) => (path === '-' ? path : resolve(context.io.directory, path));
  const paths = new Map<string, string>();
  const subfolders: string[] = [];
  let hasFolder = false;
  for (const word of words) {
    const inside = word === '-' ? undefined : await documentsIn(context, word, given.flag('recursive'));
    if (inside?.files.length === 0) {
      const hint = inside.skipped.length === 0 ? '' : `. ${skippedText(inside.skipped)}`;
      throw usage(`folder "${word}" has no .json, .yaml or .yml file${hint}`);
    }
    hasFolder ||= inside !== undefined;
    subfolders.push(...(inside?.skipped ?? []));
    for (const path of inside?.files ?? [word]) if (!paths.has(keyOf(path))) paths.set(keyOf(path), path);
  }
  const named = new Set(words.map(keyOf));
  const skippedFolders = [...new Set(subfolders)].filter((folder) => !named.has(keyOf(folder)));
  if (skippedFolders.length > 0) context.io.stderr.write(`${skippedText(skippedFolders)}\n`);
  return { paths: [...paths.values()], hasFolder, skippedFolders };
}

async function documentsIn(
  context: Context,
  folder: string,
  recursive: boolean,
): Promise<{ readonly files: readonly string[]; readonly skipped: readonly string[] } | undefined> {
  const listed = await listFolder(context, folder);
  if (listed === undefined) return undefined;
  const pathsOf = (names: readonly string[]) => names.toSorted().map((name) => join(folder, name));
  let files = pathsOf(listed.files.filter((name) => DOCUMENT_NAME.test(name)));
  const subfolders = pathsOf(listed.folders.filter((name) => !name.startsWith('.')));
  if (!recursive) return { files, skipped: subfolders };
  for (const inner of subfolders)
    files = files.concat((await documentsIn(context, inner, true))?.files ?? []);
  return { files, skipped: [] };
}

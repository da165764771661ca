import { dirname, relative, resolve, sep } from 'node:path';
import type { CommandContext } from './command.js';

/** The schema's path for an editor: relative to the document or absolute, whichever is shorter. */
export function schemaPathFor({ io, world }: CommandContext, file: string | undefined): string {
  const folder = file === undefined ? io.directory : dirname(resolve(io.directory, file));
  const way = relative(folder, world.schemaFile).split(sep).join('/');
  const fromHere = way.startsWith('.') ? way : `./${way}`;
  return fromHere.length <= world.schemaFile.length ? fromHere : world.schemaFile;
}

import { isJsonObject, type Json } from '../core/base/json.js';
import { getAtPath, setAtPath } from '../core/base/json-path.js';
import { documentAsStored } from '../core/revision/applied-document.js';
import { type DiffLine, diffLines } from './diff-lines.js';
import { CommandFailure } from './failure.js';
import type { Colorizer } from './render/paint.js';
import type { ControlPlaneClient } from './target/target.js';

/** Formats a spec with sorted keys, so that two can be compared line by line. */
export const sortedSpecText = (properties: Json): string =>
  JSON.stringify(sortKeys(properties), undefined, 2);

const sortKeys = (value: Json): Json => {
  if (Array.isArray(value)) return value.map(sortKeys);
  if (!isJsonObject(value)) return value;
  const sorted: Record<string, Json> = {};
  for (const key of Object.keys(value).sort()) {
    const field = value[key];
    if (field !== undefined) sorted[key] = sortKeys(field);
  }
  return sorted;
};

/** Reads a group's currently committed spec. Returns `undefined` for a new group. */
const committed = async (target: ControlPlaneClient, id: string): Promise<Json | undefined> => {
  try {
    return (await target.call('Group.Inspect', { ID: id })).Spec.Properties;
  } catch (error) {
    if (error instanceof CommandFailure && error.code === 'NotFound') return undefined;
    throw error;
  }
};

/**
 * Reads a group's currently committed spec, or returns `undefined` if the read fails. Use it for optional notes, which must not
 * fail the command.
 */
export const storedSpecIfReadable = (
  read: () => Promise<ControlPlaneClient | undefined>,
  id: string,
): Promise<Json | undefined> =>
  read()
    .then((target) => target && committed(target, id))
    .catch((error: unknown) => {
      if (error instanceof CommandFailure && error.code !== 'Interrupted') return undefined;
      throw error;
    });

/**
 * Returns a group's current and proposed spec as text. The proposed one is formatted as it would be stored, so a value that the
 * document omits and the cluster keeps is not shown as a change.
 */
export const specTextsBeforeAndAfter = async (
  target: ControlPlaneClient,
  id: string,
  written: Json,
  keepsAllocation = false,
): Promise<{ readonly before: string; readonly after: string }> => {
  const before = await committed(target, id);
  if (before === undefined) return { before: '', after: sortedSpecText(written) };
  const after = keepsAllocation
    ? setAtPath(written, ['Allocation'], getAtPath(before, ['Allocation']))
    : written;
  return { before: sortedSpecText(before), after: sortedSpecText(documentAsStored(after, before)) };
};

/** A spec's changes in the format of `diff -u`. */
export const specDiffLines = (before: string, after: string, paint: Colorizer): readonly string[] =>
  before === after ? [] : diffLines(before, after).map((line) => lineText(line, paint));

const lineText = (line: DiffLine, paint: Colorizer): string => {
  switch (line.kind) {
    case 'skip':
      return paint('faint', `  … ${line.count} lines`);
    case 'added':
      return paint('good', `+ ${line.text}`);
    case 'removed':
      return paint('bad', `- ${line.text}`);
    case 'same':
      return `  ${line.text}`;
  }
};

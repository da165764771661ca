import { closeSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/**
 * Replaces a file atomically: a temporary file is written, synced and renamed over it, and the rename is synced, so that
 * a reader sees the old or the new content, never a part, even after a power cut.
 */
export function writeAtomically(path: string, content: string | Uint8Array): void {
  const temporary = `${path}.new`;
  const file = openSync(temporary, 'w');
  try {
    writeFileSync(file, content);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
  renameSync(temporary, path);
  // Windows cannot sync a folder.
  if (process.platform === 'win32') return;
  const folder = openSync(dirname(path), 'r');
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}

/** Reads a JSON state file. A damaged file throws and stays as it is, so that a copy can be restored. */
export function readStateFile(path: string): unknown {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch (error) {
    throw damagedFileError(path, error);
  }
}

export const damagedFileError = (path: string, cause: unknown): Error =>
  new Error(
    `"${path}" is damaged (${messageOf(cause)}): put back a copy of it, or start empty with --fresh`,
    { cause },
  );

export const writeFailedError = (path: string, cause: unknown): Error =>
  new Error(
    `cannot write "${path}" (${messageOf(cause)}): ${isFull(cause) ? 'free up disk space' : 'fix that error'} and start again; all acknowledged changes are kept`,
    { cause },
  );

const isFull = (error: unknown): boolean => ['ENOSPC', 'EDQUOT'].includes(Object(error).code);

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

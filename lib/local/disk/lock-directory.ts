import { closeSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

/**
 * The folders that this process has locked. The lock files cannot tell, because one with our process ID may come from an earlier
 * process.
 */
const lockedFolders = new Set<string>();

/**
 * Locks a folder for one local cloud. The lock of a dead process is taken over.
 * @returns a function that unlocks it.
 */
export function lockDirectory(directory: string): () => void {
  mkdirSync(directory, { recursive: true });
  const path = join(resolve(directory), 'lock');
  refuseLockedDirectory(directory);
  rmSync(path, { force: true });
  const file = openSync(path, 'wx');
  writeFileSync(file, String(process.pid));
  closeSync(file);
  lockedFolders.add(path);
  return () => {
    lockedFolders.delete(path);
    rmSync(path, { force: true });
  };
}

/** @throws when a local cloud uses the folder. */
export function refuseLockedDirectory(directory: string): void {
  const path = join(resolve(directory), 'lock');
  const owner = ownerOf(path);
  if (owner !== undefined && (owner === process.pid ? lockedFolders.has(path) : isAlive(owner))) {
    throw new Error(
      `folder "${directory}" is used by the local cloud of process ${owner}: stop that one, choose another folder, or delete "${path}" if that process is not a local cloud`,
    );
  }
}

function ownerOf(path: string): number | undefined {
  try {
    const pid = Number(readFileSync(path, 'utf8'));
    return Number.isInteger(pid) && pid > 0 ? pid : undefined;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw error;
  }
}

/** Whether a process exists. Signal 0 only probes; another user's process refuses the signal, and so is alive. */
function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
}

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { cgroupOwnerNames, removeCgroups } from './cgroups.js';
import { freeLoopDevices } from './real-disks.js';

/**
 * Namespaces, mounts and processes end with their parent process, but folders and cgroups do not. They are named
 * `holdfast-real-nodes-<pid>-<start time>-<count>`, so that any process can tell whether their owner is alive.
 */
const NAMED = /^holdfast-real-nodes-(\d+)-(\d+)-\d+$/;

/** The folder of persistent volumes, next to the instances' disks. */
export const VOLUMES_FOLDER_NAME = 'volumes';

let made = 0;

/** Creates a scratch folder for this process. Its cgroups have the same name. */
export const createScratchFolder = (): string => {
  made += 1;
  const { pid } = process;
  const folder = join(tmpdir(), `holdfast-real-nodes-${pid}-${startOf(pid) ?? '0'}-${made}`);
  mkdirSync(folder, { mode: 0o700 });
  return folder;
};

/**
 * Removes the folders and cgroups of dead processes.
 * @returns their names.
 */
export const removeDeadProcessLeftovers = (): readonly string[] => {
  const names = new Set([...readdirSync(tmpdir()), ...cgroupOwnerNames()]);
  const left = [...names].filter(isLeft);
  for (const name of left) removeScratchFolder(join(tmpdir(), name));
  return left;
};

export const removeScratchFolder = (folder: string): void => {
  removeCgroups(basename(folder));
  freeLoopDevices(join(folder, 'disks', VOLUMES_FOLDER_NAME));
  removeDiskFolder(folder);
};

/** Removes a folder with instances' disks, in which mount points may be immutable. Another process may be removing it too. */
export const removeDiskFolder = (folder: string): void => {
  const remove = () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  try {
    remove();
  } catch {
    spawnSync('chattr', ['-R', '-f', '-i', folder]);
    remove();
  }
};

const isLeft = (name: string): boolean => {
  const [, pid, start] = NAMED.exec(name) ?? [];
  return pid !== undefined && startOf(Number(pid)) !== start;
};

/**
 * A process's start time in ticks since boot, which distinguishes reused process IDs. It is `undefined` if the process
 * does not exist.
 */
const startOf = (pid: number): string | undefined => {
  const path = `/proc/${pid}/stat`;
  if (!existsSync(path)) return undefined;
  // Only the program's name may contain spaces. The start time is the 22nd field; see proc(5).
  return readFileSync(path, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ')[19];
};

import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The parent folder of all our cgroups. */
const OURS = 'holdfast-nodes';

/**
 * The factor of the machines' CPU weight. Without it, all machines together get the CPU share of one other process, even a niced
 * one, and miss their heartbeats.
 */
const WEIGHT = 4;

export interface CgroupLimits {
  readonly memoryBytes: number;
  readonly processes: number;
}

interface Hierarchy {
  readonly path: string;
  readonly version: 1 | 2;
}

/** Cgroup hierarchies of this machine, version 1 or 2. */
const hierarchies = (): readonly Hierarchy[] =>
  readFileSync('/proc/mounts', 'utf8')
    .split('\n')
    .map((line) => line.split(' '))
    .filter(([, , type = '']) => /^cgroup2?$/.test(type))
    .map(([, path = '', type]) => ({ path, version: type === 'cgroup2' ? 2 : 1 }));

const write = (path: string, value: string): void => {
  if (existsSync(path)) writeFileSync(path, value);
};

/**
 * Prepares a cgroup folder for use. A version 1 cpuset accepts no process until it has CPUs, and version 2 delegates controllers
 * one level at a time. The writes are idempotent, because another local cloud may prepare the same folder.
 */
const prepare = ({ version }: Hierarchy, folder: string, parent: string): void => {
  if (version === 2) {
    const given = readFileSync(join(parent, 'cgroup.controllers'), 'utf8').trim().split(' ').filter(Boolean);
    for (const controller of given) writeFileSync(join(parent, 'cgroup.subtree_control'), `+${controller}`);
  }
  mkdirSync(folder, { recursive: true });
  if (version === 2) return;
  for (const file of ['cpuset.cpus', 'cpuset.mems']) {
    if (existsSync(join(folder, file)) && readFileSync(join(folder, file), 'utf8').trim() === '')
      writeFileSync(join(folder, file), readFileSync(join(parent, file), 'utf8'));
  }
  write(join(folder, 'cgroup.clone_children'), '1');
};

/**
 * Creates a cgroup with its limits in every hierarchy.
 * @returns their folders.
 */
export const createCgroups = (world: string, name: string, limits: CgroupLimits): readonly string[] =>
  hierarchies().map((hierarchy) => {
    let folder = hierarchy.path;
    for (const part of [OURS, world, name]) {
      const parent = folder;
      folder = join(parent, part);
      prepare(hierarchy, folder, parent);
    }
    write(join(hierarchy.path, OURS, 'cpu.shares'), String(1024 * WEIGHT));
    write(join(hierarchy.path, OURS, 'cpu.weight'), String(100 * WEIGHT));
    write(join(folder, 'memory.limit_in_bytes'), String(limits.memoryBytes));
    write(join(folder, 'memory.max'), String(limits.memoryBytes));
    write(join(folder, 'pids.max'), String(limits.processes));
    return folder;
  });

/**
 * Removes the empty cgroups of a local cloud or of one instance. The parent folder stays, because another local cloud may be
 * starting.
 */
export const removeCgroups = (world: string, name = ''): void => {
  for (const { path } of hierarchies()) removeTree(join(path, OURS, world, name));
};

/** The names of the local clouds that have cgroups on this machine. */
export const cgroupOwnerNames = (): readonly string[] => [
  ...new Set(hierarchies().flatMap(({ path }) => foldersIn(join(path, OURS)))),
];

const foldersIn = (folder: string): readonly string[] =>
  existsSync(folder)
    ? readdirSync(folder, { withFileTypes: true })
        .filter((entry) => entry.isDirectory())
        .map(({ name }) => name)
    : [];

/**
 * These errors are harmless: another process has removed the cgroup, or a process in it is still exiting and a later
 * cleanup removes it.
 */
const NO_MATTER = ['ENOENT', 'EBUSY'];

const removeTree = (folder: string): void => {
  try {
    for (const name of foldersIn(folder)) removeTree(join(folder, name));
    if (existsSync(folder)) rmdirSync(folder);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && NO_MATTER.includes(String(error.code)))) throw error;
  }
};

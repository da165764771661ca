import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  closeSync,
  existsSync,
  ftruncateSync,
  openSync,
  readdirSync,
  statSync,
  truncateSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import type { TrueVolumeState } from '../ec2/index.js';
import { runProgramOrThrow } from './run-program.js';
import { shellFile } from './shell-file.js';

const COPY_DISK = shellFile(import.meta.url, './copy-disk.sh');
const GIB = 1_073_741_824;
/** A new encrypted volume reads as random bytes. Here only its two ends do, where programs look for signatures. */
const RANDOM_BYTES = 8 * 1_048_576;

type Volume = Pick<TrueVolumeState, 'id' | 'sizeGib' | 'encrypted' | 'attachment' | 'snapshot'>;

/** A volume as an instance sees it. */
export interface AttachedDisk {
  /** The device name, such as `xvdp`. */
  readonly name: string;
  readonly serial: string;
  /** The block device on the host. */
  readonly device: string;
}

/** The serial number of a volume's disk. */
export const diskSerialOfVolume = (volume: string): string => volume.replace('-', '');

/** Volumes that outlive instances, as loop devices over files. */
export interface RealDisks {
  /** The volume as a disk for this instance. Its former instance must be off. */
  diskFor(volume: Volume, instance: string): Promise<AttachedDisk>;
  /** Releases an instance's disks. Call it once the instance and its mounts are gone. */
  release(instance: string): Promise<void>;
  /** Copies a volume's data to a snapshot. @param pidOf finds process 1 of the instance that uses the volume. */
  snapshot(volume: string, snapshot: string, pidOf: (instance: string) => number | undefined): Promise<void>;
  /** Enlarges an attached disk to the size of its volume. */
  grow(volume: Volume): Promise<void>;
  /** Detaches the loop devices, and keeps the files. */
  stop(): Promise<void>;
}

/** @param folder holds one file for each volume and snapshot, named by its ID. */
export const realDisks = (folder: string): RealDisks => {
  /** Each volume's loop device, the descriptor that keeps it attached, and the instance that uses it. */
  const loops = new Map<
    string,
    { readonly device: string; readonly held: number; readonly instance: string }
  >();
  const detach = (id: string) => {
    const loop = loops.get(id);
    loops.delete(id);
    if (loop !== undefined) closeSync(loop.held);
  };
  /** Copies run one at a time: a file system cannot be frozen twice, and a new volume needs its snapshot complete. */
  let copying: Promise<unknown> = Promise.resolve();
  const copy = async (from: string, to: string, ...mounted: readonly string[]): Promise<void> => {
    const [source, target] = [join(folder, from), join(folder, to)];
    const copied = copying.then(async () => {
      if (existsSync(source))
        await runProgramOrThrow('bash', ['-c', COPY_DISK, 'copy', source, target, ...mounted]);
    });
    copying = copied.catch(() => {});
    await copied;
  };
  const loopFor = async ({ id, sizeGib, encrypted, snapshot }: Volume, instance: string): Promise<string> => {
    const known = loops.get(id);
    if (known?.instance === instance) return known.device;
    detach(id);
    const file = join(folder, id);
    if (snapshot !== undefined && !existsSync(file)) await copy(snapshot, id);
    const isNew = !existsSync(file);
    const image = openSync(file, isNew ? 'w' : 'r+', 0o600);
    for (const at of isNew && encrypted ? [0, sizeGib * GIB - RANDOM_BYTES] : [])
      writeSync(image, randomBytes(RANDOM_BYTES), 0, RANDOM_BYTES, at);
    if (statSync(file).size < sizeGib * GIB) ftruncateSync(image, sizeGib * GIB);
    closeSync(image);
    const device = (await runProgramOrThrow('losetup', ['--find', '--show', file])).trim();
    loops.set(id, { device, held: openSync(device, 'r'), instance });
    // The kernel detaches an open device at its last close (losetup(8), "lazy device destruction"), however this process ends.
    await runProgramOrThrow('losetup', ['--detach', device]);
    return device;
  };
  return {
    diskFor: async (volume, instance) => ({
      name: (volume.attachment?.device ?? '').replace(/^\/dev\/(?:sd|xvd)/, 'xvd'),
      serial: diskSerialOfVolume(volume.id),
      device: await loopFor(volume, instance),
    }),
    snapshot: (volume, snapshot, pidOf) => {
      const { device = '', instance = '' } = loops.get(volume) ?? {};
      return copy(volume, snapshot, device, String(pidOf(instance) ?? ''));
    },
    grow: async ({ id, sizeGib }) => {
      const [loop, file] = [loops.get(id), join(folder, id)];
      if (loop === undefined || statSync(file).size >= sizeGib * GIB) return;
      truncateSync(file, sizeGib * GIB);
      await runProgramOrThrow('losetup', ['--set-capacity', loop.device]);
    },
    release: async (instance) => {
      for (const [id, loop] of loops) if (loop.instance === instance) detach(id);
    },
    stop: async () => {
      for (const id of [...loops.keys()]) detach(id);
    },
  };
};

/** Frees the loop devices that a process has left over files of this folder. */
export const freeLoopDevices = (folder: string): void => {
  if (!existsSync(folder) || readdirSync(folder).length === 0) return;
  const { stdout } = spawnSync('losetup', ['--list', '--noheadings', '--output', 'NAME,BACK-FILE'], {
    encoding: 'utf8',
  });
  for (const line of stdout.split('\n')) {
    const [device = '', file = ''] = line.trim().split(/\s+/);
    if (file.startsWith(`${folder}/`)) spawnSync('losetup', ['--detach', device]);
  }
};

import type { LocalCloud } from '../local-cloud.js';
import { parseBootScriptSettings } from './software.js';

/** A disk that a boot script waits for. */
export interface BootDisk {
  readonly volume: string;
  /** Whether the disk may be formatted if it is blank. */
  readonly isNew: boolean;
  /** The mount point. */
  readonly mount: string;
}

/**
 * The disks that a boot script declares.
 * @param userData base64, as EC2 stores it.
 */
export const bootDisks = (userData: string | undefined): readonly BootDisk[] => {
  const { settings } = parseBootScriptSettings(userData).find(({ flavor }) => flavor === 'disks') ?? {};
  return (settings?.Disks ?? '')
    .split(' ')
    .filter((word) => word !== '')
    .map((word) => {
      const [volume = '', , mount = '', state] = word.split(':');
      return { volume, mount, isNew: state === 'new' };
    });
};

/** The disk that serves a path. A later mount hides what an earlier one has there. */
export const diskServingPath = (disks: readonly BootDisk[], path: string): BootDisk | undefined =>
  disks.findLast(({ mount }) => `${path}/`.startsWith(`${mount}/`));

/** The persistent volume that contains a folder, or `undefined` if it is on the machine's own disk. */
export const volumeContainingFolder = (disks: readonly BootDisk[] = [], folder: string): string | undefined =>
  diskServingPath(disks, folder)?.volume;

/** The folder in which a boot script's cluster keeps a member's data. */
export const dataFolderOf = (userData: string | undefined): string | undefined =>
  parseBootScriptSettings(userData)
    .map(({ flavor, settings }) => (flavor === 'mysql' ? '/var/lib/mysql' : settings.DataDir))
    .find(Boolean);

/**
 * Models how boot scripts handle their disks. A machine shuts down if a disk is blank and may not be formatted. It also
 * shuts down at every later boot if its first boot ended before all disks were mounted.
 */
export const simulateDiskMounts = ({ ec2, keep }: Pick<LocalCloud, 'ec2' | 'keep'>): void => {
  /** By instance: the volumes that its first boot has not mounted. */
  const unmounted = new Map<string, Set<string>>();
  const keeper = keep('model-disks', {
    snapshot: () => [...unmounted].map(([id, volumes]) => [id, [...volumes]]),
    restore: (state) => {
      for (const [id, volumes] of state as [string, string[]][]) unmounted.set(id, new Set(volumes));
    },
  });
  ec2.onBoot(({ id, userData }) => {
    const left = unmounted.get(id);
    if (left === undefined) unmounted.set(id, new Set(bootDisks(userData).map(({ volume }) => volume)));
    else if (left.size > 0) ec2.others.shutDown(id);
    keeper.changed();
  });
  ec2.onEnd(({ id }) => void unmounted.delete(id));
  ec2.onAttached(({ id, holds }, instance) => {
    const disk = bootDisks(instance.userData).find(({ volume }) => volume === id);
    if (disk === undefined || instance.state !== 'running') return;
    if (holds !== 'data' && !disk.isNew) return ec2.others.shutDown(instance.id);
    if (holds !== 'data') ec2.formatVolume(id);
    unmounted.get(instance.id)?.delete(id);
    keeper.flush();
  });
};

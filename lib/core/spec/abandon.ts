/** The entries of `Abandon`. Each names data that a commit gives up (docs/internals/protocol/rollouts.md#edits-that-leave-data-behind). */

import type { VolumeId } from '../base/ids.js';
import type { BackupSpec } from '../cluster/backup.js';
import type { SnapshotPolicy } from '../volumes/snapshots.js';
import type { DeclaredVolume } from '../volumes/volume.js';
import type { Revision } from './group-spec.js';

/** Data that a commit deletes, or takes away from its software. */
export interface DataLoss {
  /** The entries that the config's `Abandon` list must contain to accept this loss. */
  readonly entries: readonly string[];
  /** The line that describes the loss in the commit's plan. */
  readonly line: string;
  /** The volumes that may have the only copy of the data. */
  readonly onlyCopies?: readonly VolumeId[];
  /** A way to make the edit without the loss, which a refusal prints. */
  readonly remedy?: string | undefined;
}

/** Returns the `Abandon` entry for a volume. The mount is unknown for a volume that only its attachment shows. */
export const consentTextForVolumeLoss = ({
  name,
  mount,
}: {
  readonly name: string;
  readonly mount?: string;
}): string => (mount === undefined ? `volume ${name}` : `volume ${name} at ${mount}`);

export const consentTextForPetLoss = (logicalId: string): string => `pet ${logicalId}`;

/** Returns the arguments of `aws ec2` that give volumes to another pet, so that an exchange of logical IDs abandons nothing. */
export const moveVolumesCommand = (volumes: readonly string[], logicalId: string): string =>
  `create-tags --resources ${volumes.join(' ')} --tags Key=infrakit.logical_id,Value=${logicalId}`;

const FILES_UNDER = 'files under ';

export const consentTextForFilesLoss = (mount: string): string => `${FILES_UNDER}${mount}`;

export const consentTextForBackupsLoss = ({ keep, baseSeconds, everySeconds }: BackupSpec): string =>
  keep === undefined ? 'all backups' : `${keep} backups every ${(baseSeconds ?? everySeconds) / 60}m`;

export const consentTextForSnapshotsLoss = ({ keep, everySeconds }: SnapshotPolicy): string =>
  `${keep} snapshots every ${everySeconds / 60}m`;

/** Returns the `Abandon` entry for a cluster's kind of quorum. A majority quorum has none, because every member has all of its data. */
export const consentTextForQuorumChange = ({ quorum }: Pick<Revision, 'quorum'>): string | undefined => {
  if (quorum?.leader) return 'quorum leader';
  return quorum?.sharded ? 'quorum shards' : undefined;
};

const ENTRY_FORM =
  /^(?:volume \S|pet \S|files under \/|all backups$|\d{1,6} (?:backups|snapshots) every \d|quorum (?:leader|shards)$)/;

/** Whether a text has the form of a valid `Abandon` entry. Any other text would not permit any loss of data. */
export const isAbandonEntry = (text: string): boolean => ENTRY_FORM.test(text);

/** Returns the volume that holds a path: the innermost one that is mounted at or above it. */
export const volumeContainingPath = (
  { volumes = [] }: Pick<Revision, 'volumes'>,
  path: string,
): DeclaredVolume | undefined =>
  volumes
    .filter(({ mount }) => `${path}/`.startsWith(`${mount}/`))
    .sort((one, other) => other.mount.length - one.mount.length)[0];

/**
 * Returns the `Abandon` entries that name data which the revision still declares. Such an entry would silently permit a loss in a
 * later commit.
 */
export const prematureAbandonEntries = (
  revision: Pick<Revision, 'spec' | 'volumes' | 'quorum'>,
): readonly string[] => {
  const { abandon = [], allocation, backup, snapshots } = revision.spec;
  const declared = new Set([
    ...(revision.volumes ?? []).flatMap((it) => [
      consentTextForVolumeLoss(it),
      consentTextForVolumeLoss({ name: it.name }),
    ]),
    ...(allocation.kind === 'logicalIds' ? allocation.logicalIds.map(consentTextForPetLoss) : []),
    backup && consentTextForBackupsLoss(backup),
    snapshots && consentTextForSnapshotsLoss(snapshots),
    consentTextForQuorumChange(revision),
  ]);
  const showsFiles = (path: string) => (volumeContainingPath(revision, path)?.mount ?? path) !== path;
  return abandon.filter(
    (entry) =>
      declared.has(entry) || (entry.startsWith(FILES_UNDER) && showsFiles(entry.slice(FILES_UNDER.length))),
  );
};

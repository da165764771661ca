import { BACKUP_URL_PATTERN, BUCKET_PATTERN } from '../../core/cluster/backup.js';
import type { Flavor, NodeDocument } from '../../ports/flavor.js';
import type { clusterCommandBuilder } from './cluster.js';

export const BACKUP_PARAMETERS: NodeDocument['parameters'] = {
  Bucket: { description: 'Bucket for backups', pattern: BUCKET_PATTERN },
  Name: { description: 'Time of the request, in UTC', pattern: '^[0-9]{8}T[0-9]{6}Z$' },
  Keep: { description: 'Number of backups to keep', pattern: '^(?:all|[1-9][0-9]{0,3})$' },
};

export const RESTORE_SOURCE_PARAMETER: NodeDocument['parameters'][string] = {
  description: 'The backup that is restored',
  pattern: BACKUP_URL_PATTERN,
};

/** Builds a flavor's `backup` and `restore` from the names of their documents. */
export const backupAndRestoreMethods = (
  command: ReturnType<typeof clusterCommandBuilder>,
  save: string,
  restore: string,
): Pick<Flavor, 'backup' | 'restore'> => ({
  backup: (properties, context, { bucket, name, keep }) => ({
    on: 'itself',
    command: command(save, properties, context, {
      Bucket: bucket,
      Name: name,
      Keep: keep === undefined ? 'all' : String(keep),
    }),
  }),
  restore: (properties, context, url) => ({
    on: 'itself',
    command: command(restore, properties, context, { From: url }),
  }),
});

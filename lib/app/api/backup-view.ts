import type { Instant } from '../../core/base/ids.js';
import { backupOverdueAt, backupRecordOf, nextBackupDueAt } from '../../core/cluster/backup.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import type { GroupSpec } from '../../core/spec/group-spec.js';
import type { GroupView } from '../api-types.js';
import { isoTimestamp } from './iso.js';

export const backupView = (
  spec: Pick<GroupSpec, 'backup'>,
  record: Pick<GroupRecord, 'backup' | 'watch'>,
  now: Instant,
): Pick<GroupView, 'Backup'> => {
  const { backup } = spec;
  const known = backupRecordOf(spec, record, now);
  if (backup === undefined || known === undefined || record.watch !== 'watched') return {};
  const { newest, running, failed } = known;
  return {
    Backup: {
      ...(newest && {
        Newest: {
          At: isoTimestamp(newest.at),
          URL: newest.url,
          Bytes: newest.bytes,
          ...(newest.from !== undefined && { From: isoTimestamp(newest.from) }),
          ...(newest.gapFrom !== undefined && { GapFrom: isoTimestamp(newest.gapFrom) }),
        },
      }),
      Due: isoTimestamp(nextBackupDueAt(backup, known)),
      ...(running === undefined
        ? {}
        : { Running: { Since: isoTimestamp(running.at), Instance: running.instance } }),
      ...(failed === undefined ? {} : { Failed: { Times: failed.times, Reason: failed.reason } }),
      ...(backupOverdueAt(backup, known) < now ? { Late: true as const } : {}),
    },
  };
};

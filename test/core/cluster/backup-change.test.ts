import { expect, it } from 'vitest';
import type { BackupSpec } from '../../../lib/core/cluster/backup.js';
import { backupChangeWarning, backupRetentionLoss } from '../../../lib/core/cluster/backup-change.js';

const ALL: BackupSpec = { everySeconds: 86_400, bucket: 'old' };
const DAILY: BackupSpec = { ...ALL, keep: 14 };
const ARCHIVE: BackupSpec = { ...DAILY, everySeconds: 300, baseSeconds: 86_400 };

it.each([
  [DAILY, { ...DAILY, keep: 1 }, '14 backups every 1440m', /deletes older backups, .* from 14 to 1/],
  [ALL, DAILY, 'all backups', /from all to 14/],
  [ARCHIVE, { ...ARCHIVE, keep: 1 }, '14 backups every 1440m', /deletes older base backups, with their WAL/],
  [ARCHIVE, { ...ARCHIVE, baseSeconds: 3600 }, '14 backups every 1440m', /shorter Backup.Every deletes/],
])('finds a loss in the change from %j to %j', (before, after, entry, line) => {
  expect(backupRetentionLoss(before, after)).toEqual({ entries: [entry], line: expect.stringMatching(line) });
});

it.each([
  [DAILY, undefined, /backups end/],
  [DAILY, { ...DAILY, keep: 1, bucket: 'new' }, /backups to old end, and begin anew in new/],
])('warns of the change from %j to %j', (before, after, warning) => {
  expect(backupChangeWarning(before, after)).toMatch(warning);
  expect(backupRetentionLoss(before, after)).toBeUndefined();
});

it.each([
  [undefined, DAILY],
  [DAILY, DAILY],
  [DAILY, ALL],
  [ALL, { ...ALL, everySeconds: 3600 }],
  [DAILY, { ...DAILY, keep: 28, everySeconds: 43_200 }],
])('says nothing of the change from %j to %j', (before, after) => {
  expect(backupChangeWarning(before, after)).toBeUndefined();
  expect(backupRetentionLoss(before, after)).toBeUndefined();
});

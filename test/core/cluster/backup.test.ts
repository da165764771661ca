import { describe, expect, it } from 'vitest';
import { configHash, type InstanceId, instanceId, orderId } from '../../../lib/core/base/ids.js';
import {
  type BackupRecord,
  backupName,
  backupOverdueAt,
  nextBackupDueAt,
} from '../../../lib/core/cluster/backup.js';
import { chooseBackupMember } from '../../../lib/core/cluster/backup-member.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const HOURLY = { everySeconds: 3600, bucket: 'shop-backups' };
const [ONE, TWO, THREE] = ['i-1', 'i-2', 'i-3'].map(instanceId) as [InstanceId, InstanceId, InstanceId];
const good = (at: number, bucket = 'shop-backups'): BackupRecord => ({
  since: 0,
  newest: { at, url: `s3://${bucket}/kv/a.db`, bytes: 1, instance: ONE },
});
const failing = (known: BackupRecord, times: number, at: number): BackupRecord => ({
  ...known,
  failed: { times, at, reason: 'no' },
});

describe('a backup', () => {
  it('is due at once, then at each interval, and at once for a new bucket', () => {
    expect(nextBackupDueAt(HOURLY, { since: 5 })).toBe(5);
    expect(nextBackupDueAt(HOURLY, good(5 * HOUR + 7_000))).toBe(6 * HOUR);
    expect(nextBackupDueAt(HOURLY, good(5 * HOUR, 'shop-backups-2'))).toBe(0);
  });

  it('backs off after each failure, up to 15 minutes', () => {
    const waits = [0, 1, 2, 3, 4, 5, 50].map(
      (times) => nextBackupDueAt(HOURLY, failing({ since: 0 }, times, HOUR)) - HOUR,
    );
    expect(waits).toEqual([1, 1, 2, 4, 8, 15, 15].map((minutes) => minutes * MINUTE));
    expect(nextBackupDueAt(HOURLY, failing(good(5 * HOUR), 1, 5 * HOUR))).toBe(6 * HOUR);
  });

  it('is late when none exists after an hour, or when two intervals have passed', () => {
    expect(backupOverdueAt(HOURLY, { since: 5 })).toBe(HOUR + 5);
    expect(backupOverdueAt(HOURLY, good(5 * HOUR))).toBe(7 * HOUR + 15 * MINUTE);
  });

  it('has a name that sorts by time', () => {
    expect(backupName(Date.UTC(2026, 11, 23, 6, 0, 1, 999))).toBe('20261223T060001Z');
  });
});

describe('the member that makes a backup', () => {
  const NEW = configHash('new');
  const record = (id: InstanceId, more: Partial<InstanceRecord> = {}): InstanceRecord => ({
    id,
    state: 'running',
    launchedAt: 0,
    health: 'healthy',
    healthReason: '',
    healthSince: 0,
    everHealthy: true,
    destroyedByUs: false,
    untagged: false,
    failureCounted: false,
    configHash: NEW,
    ...more,
  });
  type Group = Parameters<typeof chooseBackupMember>[0];
  const group = (more: Partial<GroupRecord> = {}): Group => ({
    orders: [],
    destroying: [],
    configHash: NEW,
    ...more,
  });
  const all = [record(ONE), record(TWO), record(THREE)];

  it('is neither the leader nor outdated, if another member is available', () => {
    expect(chooseBackupMember(group(), [record(ONE, { leader: true }), record(TWO)])).toBe(TWO);
    expect(chooseBackupMember(group(), [record(ONE, { configHash: configHash('old') }), record(TWO)])).toBe(
      TWO,
    );
    expect(chooseBackupMember(group(), [record(ONE, { leader: true })])).toBe(ONE);
  });

  it('differs from the member whose backup has just failed', () => {
    const failed = { times: 1, at: 0, reason: 'no', instance: ONE };
    expect(chooseBackupMember(group({ backup: { since: 0, failed } }), all)).toBe(TWO);
  });

  it('is healthy, and is not about to be removed', () => {
    const order = { kind: 'drain', id: orderId('o'), instance: ONE, at: 0, deadline: 1 } as const;
    const leaving: readonly Partial<GroupRecord>[] = [
      { orders: [{ ...order, context: 'terminate', reason: 'old' }] },
      { destroying: [{ instance: ONE, reason: 'asked for' }] },
      { aside: [{ instance: ONE, as: 'standby', reason: 'look', at: 0, until: 1 }] },
    ];
    for (const one of leaving) expect(chooseBackupMember(group(one), all)).toBe(TWO);
    const unfit: readonly Partial<InstanceRecord>[] = [
      { health: 'unhealthy' },
      { health: 'unknown' },
      { state: 'stopped' },
      { goneAt: 1 },
      { absentSince: 1 },
      { leavingBy: { kind: 'interruption', at: 1, reason: 'spot' } },
    ];
    for (const one of unfit) expect(chooseBackupMember(group(), [record(ONE, one)])).toBeUndefined();
  });
});

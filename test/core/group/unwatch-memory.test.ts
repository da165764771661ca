import { describe, expect, it } from 'vitest';
import { logicalId, volumeId } from '../../../lib/core/base/ids.js';
import type { MemberDataKeptAtUnwatch } from '../../../lib/core/group/unwatch-memory.js';
import { memberDataToKeepAtUnwatch } from '../../../lib/core/group/unwatch-memory.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import { booting, healthy, MINUTE, NOON } from '../../support/planner/planner-samples.js';

const volumes = [volumeId('vol-1')];
const waits = { disks: { wrong: 'waits for its volume', volumes } };

const freedDisksOf = (
  records: readonly InstanceRecord[],
  freedDisks?: MemberDataKeptAtUnwatch['freedDisks'],
) => {
  const pets = records.map((record) => ({ ...record, logicalId: logicalId(record.id) }));
  return memberDataToKeepAtUnwatch({ freedDisks }, pets, true, NOON).freedDisks ?? [];
};

describe('the volume state that an unwatch keeps', () => {
  it('lists pets that have, wait for or have lost a volume, but none launched without volumes', () => {
    const kept = freedDisksOf([
      healthy('i-has', { disks: { since: NOON, volumes } }),
      booting('i-waits', MINUTE, waits),
      healthy('i-lost', { disks: { wrong: 'taken', why: 'lost', volumes } }),
      healthy('i-older-config', waits),
      booting('i-needs-none', MINUTE, { disks: { since: NOON, volumes: [] } }),
    ]);
    expect(kept.map(({ id }) => id)).toEqual(['i-has', 'i-waits', 'i-lost']);
  });

  it('still lists a pet that was adopted while it waited', () => {
    const before = freedDisksOf([booting('i-1', MINUTE, waits)]);
    expect(freedDisksOf([healthy('i-1', waits)], before)).toMatchObject([{ id: 'i-1' }]);
  });
});

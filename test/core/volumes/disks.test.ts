import { describe, expect, it } from 'vitest';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import { attachmentStateOf, volumeHealthReport } from '../../../lib/core/volumes/disks.js';

const REVISION = { volumes: [{ name: 'data' }], spec: { configHash: 'a' } } as never;

/** The health of a member whose attachment began at time 0. */
const healthAt = (seconds: number, everHealthy: boolean, state = 'attaching') => {
  const member = { id: 'i-1', configHash: 'a', launchedAt: 0, everHealthy } as InstanceRecord;
  const seen = [{ id: 'vol-1', attachments: [{ instance: 'i-1', state, at: 0 }] }];
  const disks = attachmentStateOf(
    member,
    [{ id: 'vol-1', name: 'data' }] as never,
    seen as never,
    seconds * 1000,
  );
  return volumeHealthReport(REVISION, { ...member, disks }, seconds * 1000);
};

describe('an attachment that never completes', () => {
  it('counts as an answered check of a new member after 90 seconds, so its boot deadline applies', () => {
    expect(healthAt(89, false)).toMatchObject({ health: 'unknown', unanswered: true });
    expect(healthAt(90, false)).toEqual({ health: 'unknown', reason: expect.stringContaining('too long') });
  });

  it('makes an adopted member unhealthy, but not while a stale read could still hide its completion', () => {
    expect(healthAt(389, true)).toMatchObject({ health: 'unknown' });
    expect(healthAt(390, true)).toMatchObject({ health: 'unhealthy' });
    expect(healthAt(390, true, 'attached')).toBeUndefined();
  });
});

describe('a volume that the read by tags omits', () => {
  const healthIf = (listed: readonly string[] | undefined, seen: readonly object[] = []) => {
    const member = { id: 'i-1', configHash: 'a', everHealthy: true, disks: { since: 0 } } as InstanceRecord;
    const wanted = [{ id: 'vol-1', name: 'data' }] as never;
    const disks = attachmentStateOf(member, wanted, seen as never, 3_600_000, listed as never);
    return volumeHealthReport(REVISION, { ...member, disks }, 3_600_000)?.health ?? 'healthy';
  };

  it('is lost only if the instance no longer lists it', () => {
    expect([healthIf(['vol-1']), healthIf(undefined), healthIf([])]).toEqual([
      'healthy',
      'healthy',
      'unhealthy',
    ]);
  });

  it('differs from one that is shown as detached, which is lost although a stale description lists it', () => {
    expect(healthIf(['vol-1'], [{ id: 'vol-1', attachments: [] }])).toBe('unhealthy');
  });
});

import { describe, expect, it } from 'vitest';
import { hasEnoughHealthyMembers } from '../../../lib/app/api/describe.js';
import type { MemberBucket } from '../../../lib/core/member/standing.js';

const three = { kind: 'size', size: 3 } as const;
const members = (...buckets: MemberBucket[]) => buckets.map((bucket) => ({ bucket }));

describe('a group whose status says converged', () => {
  it('is not converged while fewer members than declared are recorded as healthy', () => {
    expect(
      hasEnoughHealthyMembers({ watch: 'watched' }, three, members('healthy', 'healthy', 'healthy')),
    ).toBe(true);
    expect(
      hasEnoughHealthyMembers({ watch: 'watched' }, three, members('healthy', 'healthy', 'ending')),
    ).toBe(false);
    expect(hasEnoughHealthyMembers({ watch: 'watched' }, three, members('healthy', 'healthy'))).toBe(false);
  });

  it('needs no members when it is unwatched', () => {
    expect(hasEnoughHealthyMembers({ watch: 'free' }, three, [])).toBe(true);
  });
});

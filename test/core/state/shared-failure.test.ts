import { expect, it } from 'vitest';
import { sharedFailureReason } from '../../../lib/core/state/shared-failure.js';
import { sampleInstance } from '../../contract/sample-group.js';

it.each([
  [['no space left', 'no space left'], '2 are unhealthy for the same reason: no space left'],
  [['pid 8 died', 'pid 7 died'], '2 are unhealthy for reasons such as this: pid 7 died'],
  [['no space left'], undefined],
])('summarizes the reasons %j', (reasons, why) => {
  const records = reasons.map((healthReason) => ({
    ...sampleInstance(),
    everHealthy: true,
    health: 'unhealthy' as const,
    healthReason,
  }));
  expect(sharedFailureReason(records)?.why).toBe(why);
});

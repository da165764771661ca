import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { Checks } from './checks.js';

/** This allows for a pass, a write that takes effect late, and clock skew. */
const SLACK_MS = 130_000;

/** No pass ends while an instance has waited for a hook longer than the three timeouts that a handler can request. */
export const checkDeadlines = (
  { id, orders, freeze, fleetFreeze }: GroupRecord,
  now: number,
  { check, skip }: Checks,
): void => {
  for (const { instance, hook } of orders.filter((order) => order.kind === 'drain')) {
    if (hook?.at === undefined || hook.over !== undefined) continue;
    const waitedMs = now - hook.at;
    if (freeze !== undefined || fleetFreeze !== undefined) skip('deadline');
    else
      check(
        'deadline',
        waitedMs <= 3_000 * hook.timeoutSeconds + SLACK_MS,
        () => `"${id}": ${instance} has waited for ${waitedMs / 1000} s`,
      );
  }
};

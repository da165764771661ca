import { expect, it } from 'vitest';
import type { Health, InstanceRecord } from '../../../lib/core/member/instance.js';
import { applyMemberEvent } from '../../../lib/core/member/transition.js';
import { type Declared, healthy, MINUTE, NOON, plan } from '../../support/planner/planner-samples.js';

const HEALTH: Readonly<Record<string, Health>> = {
  up: 'healthy',
  down: 'unhealthy',
  drained: 'unhealthy',
  silent: 'unknown',
};

/** Plans after a history such as `down 4, up 2`, in minutes. */
const planAfter = (history: string, declared: Declared = {}) => {
  let member: InstanceRecord = healthy('i-1');
  let now = NOON;
  for (const [word = '', minutes] of history.split(', ').map((it) => it.split(' '))) {
    const report = { health: HEALTH[word] ?? 'unknown', reason: word };
    member = applyMemberEvent(member, { kind: 'health-answer', report, draining: word === 'drained' }, now);
    now += Number(minutes) * MINUTE;
  }
  return plan({ size: 1, ...declared }, [member], {}, now);
};
const warningAfter = (history: string, declared?: Declared) =>
  planAfter(history, declared).problems.find(({ name }) => name === 'flapping');
const THREE = 'down 4, up 2, down 4, up 2, down 4';

it.each([
  `${THREE}, up 19`,
  'down 4, up 19, down 4, up 19, down 4, up 0',
  `${THREE}, up 19, down 9`,
  `${THREE}, up 19, down 1, silent 30, down 1`,
  'down 4, silent 5, up 2, down 2, silent 5, down 2, up 2, down 3, up 0',
])('reports a member that was %s, and terminates nothing', (history) => {
  expect(warningAfter(history)?.why).toContain('3 times');
  expect(planAfter(history).actions).toEqual([]);
});

it.each([
  `${THREE}, up 20`,
  `${THREE}, up 20, down 1`,
  `${THREE}, up 10, silent 1, up 9`,
  'down 4, up 20, down 6, up 2, down 6, up 0',
  'down 4, up 2, down 3, up 2, down 3, up 0',
  'down 4, silent 1, down 4, silent 5, down 4, up 0',
  'down 1, silent 9, up 2, down 1, silent 9, up 2, down 1, up 0',
  'down 6, up 2, down 6, up 2, silent 4, up 0',
  'down 6, up 2, down 6, up 2, drained 4, up 0',
])('does not report a member that was %s', (history) => expect(warningAfter(history)).toBeUndefined());

it('needs more time down than UnhealthyTimeout, and than ten minutes', () => {
  expect(warningAfter(`${THREE}, up 0`, { repair: { unhealthyTimeoutSeconds: 720 } })).toBeUndefined();
  expect(
    warningAfter('down 1, up 1, down 1, up 1, down 1, up 0', { repair: { unhealthyTimeoutSeconds: 90 } }),
  ).toBeUndefined();
});

it('leaves the group converged, with a timer for the end of the warning', () => {
  expect(planAfter(`${THREE}, up 1`)).toMatchObject({ converged: true, lookAgainAt: NOON + 36 * MINUTE });
});

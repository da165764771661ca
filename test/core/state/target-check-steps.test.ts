import { expect, it } from 'vitest';
import { adviceForProblem } from '../../../lib/core/state/advice/steps-for.js';

it('names the check of a target group before the boot output of a failed rollout, and that output once', () => {
  const because = { kind: 'never-healthy', targetAnswer: { targetGroup: 'front', httpStatus: 403 } } as const;
  const steps = adviceForProblem(
    { name: 'rollout failed', why: '', instance: 'i-0123456789abcdef0', because },
    { group: 'web', now: 0 },
  );
  expect(steps[0]?.does).toContain('target group front with 403');
  expect(steps.filter(({ command }) => command?.includes('get-console-output'))).toHaveLength(1);
});

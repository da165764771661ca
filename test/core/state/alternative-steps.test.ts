import { describe, expect, it } from 'vitest';
import { problemViews } from '../../../lib/app/views/problem-views.js';
import { formatRemediationSteps } from '../../../lib/cli/render/steps.js';
import type { Problem } from '../../../lib/core/problem/problem.js';

/** The first words of each step, and the lines between alternatives. */
const outline = (problem: Problem) =>
  formatRemediationSteps(problemViews([problem], { group: 'db', now: 0 })[0]?.Steps ?? [], 200)
    .filter((line) => /^ {2}\S/.test(line))
    .map((line) => line.trim().split(' ').slice(0, 4).join(' '));

describe('the steps of a problem', () => {
  it('are alternatives if one makes the other fail, as a rollback does a resume', () => {
    expect(outline({ name: 'rollout failed', why: '', canRollBack: true })).toEqual([
      '1. holdfast group rollback',
      'or:',
      '2. holdfast group resume',
    ]);
  });

  it('are a sequence if the second needs the first, as a resume needs the fix', () => {
    const because = { kind: 'resource-quota-full' } as const;
    expect(outline({ name: 'rollout failed', why: '', canRollBack: true, because })).toEqual([
      '1. holdfast group rollback',
      'or:',
      '2. raise the quota',
      '3. holdfast group resume',
    ]);
  });
});

/** The compiler checks these, in `npm run check`. */

import { expectTypeOf, it } from 'vitest';
import type { Cause } from '../../../lib/core/problem/cause.js';
import type { Problem } from '../../../lib/core/problem/problem.js';
import type { CauseWithAdviceContext } from '../../../lib/core/state/advice/step.js';

it('refuses a cause without a fact that its kind requires', () => {
  expectTypeOf<{ kind: 'at-maximum'; key: string; count: number }>().toExtend<Cause>();
  expectTypeOf<{ kind: 'at-maximum'; key: string }>().not.toExtend<Cause>();
});

it('refuses a problem without a cause, unless its name has a default', () => {
  expectTypeOf<{ name: 'frozen'; why: string }>().toExtend<Problem>();
  expectTypeOf<{ name: 'at maximum'; why: string }>().not.toExtend<Problem>();
});

it('gives an advice only the facts of its own kind', () => {
  expectTypeOf<CauseWithAdviceContext<'at-maximum'>>().toHaveProperty('count');
  expectTypeOf<CauseWithAdviceContext<'at-maximum'>>().not.toHaveProperty('resource');
});

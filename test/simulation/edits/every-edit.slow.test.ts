import { expect, it } from 'vitest';
import { LIMIT_MS } from '../../support/scenario/scenario.js';
import { EXAMPLES } from './examples.js';
import { sweepExample } from './play-edits.js';

it.each(EXAMPLES)(
  'loses no data by any accepted edit of $name',
  async (example) => {
    const { counts, violations } = await sweepExample(example);
    expect(violations).toEqual([]);
    // A sweep in which few commits converge proves little.
    expect(counts.converged).toBeGreaterThan(3 * counts.unconverged);
  },
  3 * LIMIT_MS,
);

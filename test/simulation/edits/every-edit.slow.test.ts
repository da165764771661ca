import { expect, it } from 'vitest';
import { LIMIT_MS } from '../../support/scenario/scenario.js';
import { EXAMPLES, type Example } from './examples.js';
import { sweepExample } from './play-edits.js';
import { withKey } from './schema-edits.js';

/** Nobody approves a checkpoint here, so a rollout would never reach the members after it. */
const withoutCheckpoints = ({ group: { ID, Properties }, ...example }: Example): Example => ({
  ...example,
  group: {
    ID,
    Properties: { ...Properties, Updating: withKey(Properties.Updating, 'Checkpoints', undefined) },
  },
});

it.each(EXAMPLES.map(withoutCheckpoints))(
  'loses no data by any accepted edit of $name',
  async (example) => {
    const { counts, violations } = await sweepExample(example);
    expect(violations).toEqual([]);
    // A sweep in which few commits converge proves little.
    expect(counts.converged).toBeGreaterThan(3 * counts.unconverged);
  },
  3 * LIMIT_MS,
);

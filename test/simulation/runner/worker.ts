/** Runs the stories of the seeds that its parent names, and reports each result. */

import { SERIES } from '../generators/series.js';
import type { Report, Shift } from './crew.js';
import { runStory } from './run-story.js';

// The parent may be stopped at any time.
process.once('disconnect', () => process.exit());
process.once('message', (shift: Shift) => {
  void play(shift).then(() => process.exit(0));
});

const play = async ({ from, to, step, series }: Shift): Promise<void> => {
  for (let seed = from; seed < to; seed += step) {
    const { digest, violations, counts, pairs } = await runStory(SERIES[series](seed), {
      notesPairs: series === 'mixed',
    });
    const report: Report = { seed, digest, violations, counts, pairs };
    await new Promise<void>((resolve) => process.send?.(report, () => resolve()));
  }
};

import type { Step } from './story.js';

/** From seed 501 on, one story in 17 uploads a file that cannot be parsed, and later a second version of it. */
export const badFilesIn = (seed: number, lengthMs: number): readonly Step[] =>
  seed > 500 && seed % 17 === 8
    ? [0.25, 0.75].map((share) => ({ at: lengthMs * share, do: 'upload-bad-file', plane: 'one' }))
    : [];

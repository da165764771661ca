/** The largest number of runs for reducing a story. */
const MOST_RUNS = 200;

/** Finds steps of a story that are enough to break the rule. It leaves out halves first, and then ever smaller parts. */
export const shrink = async (
  length: number,
  breaks: (steps: readonly number[]) => Promise<boolean>,
): Promise<readonly number[]> => {
  let kept = Array.from({ length }, (_, index) => index);
  let runs = 0;
  for (let size = Math.ceil(kept.length / 2); size >= 1 && runs < MOST_RUNS; ) {
    let shorter = false;
    for (let from = 0; from < kept.length && runs < MOST_RUNS; ) {
      const without = [...kept.slice(0, from), ...kept.slice(from + size)];
      runs += 1;
      if (await breaks(without)) {
        kept = without;
        shorter = true;
      } else from += size;
    }
    if (size === 1 && !shorter) break;
    size = size === 1 ? 1 : Math.ceil(size / 2);
  }
  return kept;
};

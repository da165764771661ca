/** Random choices that depend only on the seed. */
export const choicesOf = (seed: number) => {
  let state = seed;
  const random = () => {
    state = (state + 0x6d2b79f5) | 0;
    const mixed = Math.imul(state ^ (state >>> 15), state | 1);
    const more = mixed ^ (mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61));
    return ((more ^ (more >>> 14)) >>> 0) / 2 ** 32;
  };
  const oneIn = (n: number) => random() < 1 / n;
  const pick = <T>(...values: readonly T[]): T => values[Math.floor(random() * values.length)] as T;
  return { oneIn, pick };
};

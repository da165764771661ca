/** A histogram whose bins are narrow near zero and wide far from it. The weights of old values decay. */
export type Histogram = Float32Array;

/** The number of bins. It must be a multiple of four, because the loops below are unrolled to speed up replays. */
export const HISTOGRAM_BINS = 96;

/** The layout of a histogram's bins. Values beyond its range count in the first or the last bin. */
export interface HistogramScale {
  /** The bin that begins at zero. */
  readonly zeroAt: number;
  /** The number of bins in which `1 + |value|` grows by a factor of e. */
  readonly fineness: number;
}

/** Multiplies all weights by `fade`, and adds the value with a weight of 1. */
export const addToHistogram = (
  bins: Histogram,
  { zeroAt, fineness }: HistogramScale,
  value: number,
  fade: number,
): void => {
  const place = zeroAt + Math.sign(value) * fineness * Math.log1p(Math.abs(value));
  const hit = Math.max(0, Math.min(HISTOGRAM_BINS - 1, Math.floor(place)));
  const weight = (bins[hit] ?? 0) * fade + 1;
  for (let bin = 0; bin < HISTOGRAM_BINS; bin += 4) {
    const first = bins[bin] ?? 0;
    const second = bins[bin + 1] ?? 0;
    const third = bins[bin + 2] ?? 0;
    const fourth = bins[bin + 3] ?? 0;
    if (first + second + third + fourth === 0) continue;
    bins[bin] = first * fade;
    bins[bin + 1] = second * fade;
    bins[bin + 2] = third * fade;
    bins[bin + 3] = fourth * fade;
  }
  bins[hit] = weight;
};

/** The value that this share of the weight exceeds, interpolated within its bin. */
export const upperQuantileOf = (
  bins: Histogram,
  { zeroAt, fineness }: HistogramScale,
  share: number,
): number => {
  let left = 0;
  let top = -1;
  for (let bin = 0; bin < HISTOGRAM_BINS; bin += 4) {
    const first = bins[bin] ?? 0;
    const second = bins[bin + 1] ?? 0;
    const third = bins[bin + 2] ?? 0;
    const fourth = bins[bin + 3] ?? 0;
    const sum = first + second + (third + fourth);
    left += sum;
    if (sum > 0) top = bin + 3;
  }
  left *= share;
  let place = 0;
  for (let bin = top; bin >= 0 && place === 0; bin -= 1) {
    const weight = bins[bin] ?? 0;
    if (weight > left) place = bin + 1 - left / weight;
    left -= weight;
  }
  return Math.sign(place - zeroAt) * Math.expm1(Math.abs(place - zeroAt) / fineness);
};

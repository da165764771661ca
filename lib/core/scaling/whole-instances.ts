/** A broken metric can report any number, and the table stores none above `Number.MAX_SAFE_INTEGER`. */
const MOST = 1e9;

/** Rounds up, ignoring floating-point error. */
export const wholeInstances = (instances: number): number =>
  Math.min(MOST, Math.ceil(instances * (1 - 1e-12)));

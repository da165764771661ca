/**
 * The cap on the number of instances that a load can need. A broken metric can report any number, and the table stores none above
 * `Number.MAX_SAFE_INTEGER`.
 */
const MAX_INSTANCES_NEEDED = 1e9;

/** Rounds up, ignoring floating-point error. */
export const roundUpInstances = (instances: number): number =>
  Math.min(MAX_INSTANCES_NEEDED, Math.ceil(instances * (1 - 1e-12)));

import { SIMULATIONS } from '../simulations.js';

/** Every simulation that has cheap random stories. */
export const MODES: readonly string[] = Object.entries(SIMULATIONS).flatMap(([mode, { random, isCostly }]) =>
  random && !isCostly ? mode : [],
);

export interface Choice {
  readonly mode: string;
  readonly seed: number;
}

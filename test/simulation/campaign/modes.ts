import { SIMULATIONS } from '../simulations.js';

/** Every simulation that has random stories. */
export const MODES: readonly string[] = Object.entries(SIMULATIONS).flatMap(([mode, { random }]) =>
  random ? mode : [],
);

export interface Choice {
  readonly mode: string;
  readonly seed: number;
}

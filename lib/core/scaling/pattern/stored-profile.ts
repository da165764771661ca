import { packLoadRoots, unpackLoadRoots } from './history.js';
import type { LoadProfile, PatternTrial } from './profile.js';

/** A profile as JSON, in an item of its own. */
export interface StoredLoadProfile {
  readonly format: number;
  readonly through: number;
  readonly roots: string;
  readonly trial: PatternTrial;
}

const FORMAT = 1;

export const packLoadProfile = ({ history: { through, roots }, trial }: LoadProfile): StoredLoadProfile => ({
  format: FORMAT,
  through,
  roots: packLoadRoots(roots),
  trial,
});

/** Reads a stored profile. One of another format counts as lost, and is learned again. */
export const unpackLoadProfile = (stored: StoredLoadProfile | undefined): LoadProfile | undefined =>
  stored?.format === FORMAT
    ? { history: { through: stored.through, roots: unpackLoadRoots(stored.roots) }, trial: stored.trial }
    : undefined;

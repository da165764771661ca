import { type Figure, isMissed } from './figure.js';

const ROOT_DEVICE = "a new group reads its image's root device, to encrypt that disk";

/** Rows that miss their target for a stated reason. They show as `MISSED`, and their counts are still compared with the page. */
const KNOWN_MISSES: Readonly<Record<string, string>> = {
  '100 groups of 10: dollars a month': 'the key for secrets costs $1 a month',
  '10 cattle: EC2 calls until every launch is accepted': ROOT_DEVICE,
  '100 cattle: EC2 calls until every launch is accepted': ROOT_DEVICE,
};

export const isNewMiss = (figure: Figure): boolean => isMissed(figure) && !(figure.what in KNOWN_MISSES);

import type { Dice } from '../generators/dice.js';
import { CLUSTERS, IN_STACK } from './app.js';
import type { Quality } from './images.js';

/** What happens in one month, besides a new image under each alias. */
export interface Month {
  readonly apiImage: Quality;
  readonly staging?: 'destroyed' | 'empty' | 'back';
  readonly failingHost?: (typeof IN_STACK)[number];
  readonly deployment?: 'tags' | 'script' | 'cancelled';
  readonly rollback?: (typeof CLUSTERS)[number];
  /** The groups that have a reason to miss a refresh. */
  readonly mayMissRefresh: readonly string[];
}

/** Long enough for a first and a second message of `shop`. */
const MONTHS_WITHOUT_STAGING = 6;

/** Each year has three faulty images of either kind in a row, half a year without staging, and a failed host in each quarter. */
export const monthsOf = (luck: Dice, years: number): readonly Month[] =>
  Array.from({ length: years }).flatMap(() => {
    const firstFault = luck.one(['broken', 'refused'] as const);
    const [faultsFrom, stagingEnds] = [luck.from(1, 2), luck.from(1, 3)];
    const stagingReturns = stagingEnds + MONTHS_WITHOUT_STAGING;
    const [staging, firstHost] = [luck.one(['destroyed', 'empty'] as const), luck.upTo(IN_STACK.length)];
    const qualityOf = (month: number): Quality => {
      const since = month - faultsFrom;
      if (0 <= since && since < 3) return firstFault;
      return 5 <= since && since < 8 ? (firstFault === 'broken' ? 'refused' : 'broken') : 'good';
    };
    return Array.from({ length: 12 }, (_, index): Month => {
      const month = index + 1;
      const failingHost = month % 3 === 0 && IN_STACK[(firstHost + month / 3) % IN_STACK.length];
      return {
        apiImage: qualityOf(month),
        ...(month === stagingEnds && { staging }),
        ...(month === stagingReturns && { staging: 'back' }),
        ...(failingHost && { failingHost }),
        ...(month % 4 === 2 && { deployment: month === 2 ? 'script' : 'tags' }),
        ...(month === 11 && { rollback: luck.one(CLUSTERS) }),
        ...(month === 12 && { deployment: 'cancelled' }),
        // A month begins with the image of the one before.
        mayMissRefresh: [
          ...(qualityOf(month) === 'good' && qualityOf(month - 1) === 'good' ? [] : ['api']),
          ...(stagingEnds + 2 <= month && month <= stagingReturns + 1 ? ['shop'] : []),
        ],
      };
    });
  });

import { HOUR, MINUTE, V2, ZONES } from '../support/planner/planner-samples.js';
import type { Story } from './stories.js';

const FULL = ['spot subnet-a', 'spot subnet-b', 'spot subnet-c'];
const half = { size: 4, pools: ZONES, spot: { onDemandBase: 1, sharePercent: 70 } };
const taken = 'spot interruption: EC2 reclaims it in two minutes';

/** Groups of which EC2 may take back a part. */
export const SPOT_STORIES: readonly Story[] = [
  {
    name: 'spot-one-taken',
    tell: (world) => {
      world.declare(half, { atMost: 4, atLeast: 3 });
      world.note('size 4, of which one and 30% of the rest are on-demand');
      world.settle();
      world.note('EC2 will take i-03');
      world.warn('i-03', 'interruption', taken);
      world.settle();
    },
  },
  {
    name: 'spot-fallback-and-back',
    tell: (world) => {
      world.declare(half, { atMost: 5, atLeast: 3 });
      world.settle();
      world.note('no Spot anywhere, and EC2 will take i-03 and i-04');
      world.fill(...FULL);
      world.warn('i-03', 'interruption', taken);
      world.warn('i-04', 'interruption', taken);
      world.settle();
      world.note('there is Spot again');
      world.fill();
      world.run(2 * HOUR);
    },
  },
  {
    name: 'spot-fallback-limited',
    tell: (world) => {
      const one = { ...half, spot: { fallback: { kind: 'count', count: 1 } } } as const;
      world.declare(one, { atMost: 5, atLeast: 3 });
      world.note('all Spot, of which one may be on-demand; there is none');
      world.fill(...FULL);
      world.run(4 * MINUTE);
      world.note('there is Spot again');
      world.fill();
      world.run(70 * MINUTE);
    },
  },
  {
    name: 'spot-begins',
    tell: (world) => {
      world.declare({ size: 3, pools: ZONES }, { atMost: 4, atLeast: 2 });
      world.settle();
      world.note('all but one are to be Spot');
      world.declare({ size: 3, pools: ZONES, spot: { onDemandBase: 1 } }, { atMost: 4, atLeast: 3 });
      world.run(10 * MINUTE);
      world.note('two are to be on-demand');
      world.declare({ size: 3, pools: ZONES, spot: { onDemandBase: 2 } }, { atMost: 4, atLeast: 3 });
      world.run(10 * MINUTE);
    },
  },
  {
    name: 'spot-scale-in',
    tell: (world) => {
      world.declare({ ...half, size: 8 }, { atMost: 8, atLeast: 7 });
      world.settle();
      world.note('size 4');
      world.declare(half, { atMost: 4, atLeast: 3 });
      world.settle();
    },
  },
  {
    name: 'spot-advice',
    tell: (world) => {
      const moves = { ...half, spot: { ...half.spot, onRebalance: 'replace' } } as const;
      world.declare(half, { atMost: 4, atLeast: 3 });
      world.settle();
      world.note('EC2 advises to move i-03 and i-04, which the group ignores');
      world.warn('i-03', 'advice', 'rebalance recommendation');
      world.warn('i-04', 'advice', 'rebalance recommendation');
      world.run(5 * MINUTE);
      world.note('it is to follow such advice');
      world.declare(moves, { atMost: 5, atLeast: 4 });
      world.run(10 * MINUTE);
    },
  },
  {
    name: 'spot-roll',
    tell: (world) => {
      world.declare(half, { atMost: 4, atLeast: 3 });
      world.settle();
      world.note('another config');
      world.declare({ ...half, hash: V2 }, { atMost: 4, atLeast: 3 });
      world.settle();
    },
  },
];

import { MINUTE, V2, ZONES } from '../support/planner/planner-samples.js';
import type { Story } from './stories.js';

const three = { size: 3, pools: ZONES, warm: { size: 2 } };

/** Members that wait until they are needed. Limits are of those that serve. */
export const WARM_STORIES: readonly Story[] = [
  {
    name: 'warm-drawn-and-refilled',
    tell: (world) => {
      world.declare(three, { atMost: 3, atLeast: 2 });
      world.run(10 * MINUTE);
      world.note('size 4: a warm one is started, and another takes its place');
      world.declare({ ...three, size: 4 }, { atMost: 4, atLeast: 3 });
      world.run(10 * MINUTE);
      world.note('size 7: two are started, and one is launched');
      world.declare({ ...three, size: 7 }, { atMost: 7, atLeast: 6 });
      world.run(10 * MINUTE);
      world.note('i-01 ends: a warm one takes its place');
      world.kill('i-01');
      world.run(10 * MINUTE);
      world.note('no more warm ones are declared');
      world.declare({ size: 7, pools: ZONES }, { atMost: 7, atLeast: 6 });
      world.settle();
    },
  },
  {
    name: 'warm-outdated',
    tell: (world) => {
      world.declare(three, { atMost: 3, atLeast: 2 });
      world.run(10 * MINUTE);
      world.note(
        'another config: the warm ones are replaced at once, and the roll is served from the new ones',
      );
      world.declare({ ...three, hash: V2 }, { atMost: 3, atLeast: 2 });
      world.run(30 * MINUTE);
      world.settle();
    },
  },
  {
    name: 'warm-never-ready',
    tell: (world) => {
      world.note('boot scripts fail on warm ones: each has its time, then the next comes later');
      world.launchesAre({ neverReady: true });
      world.declare({ size: 1, pools: ZONES, warm: { size: 1 } }, { atMost: 1, atLeast: 0 });
      world.run(60 * MINUTE);
      world.note('size 2: nobody waits for the pool');
      world.declare({ size: 2, pools: ZONES, warm: { size: 1 } }, { atMost: 2, atLeast: 1 });
      world.run(5 * MINUTE);
      world.launchesAre({});
      world.run(60 * MINUTE);
      world.settle();
    },
  },
  {
    name: 'warm-after-a-time',
    tell: (world) => {
      const timed = { size: 1, pools: ZONES, warm: { size: 1, readyAfterSeconds: 600 } };
      world.declare(timed, { atMost: 1, atLeast: 0 });
      world.launchesAre({ neverReady: true });
      world.run(20 * MINUTE);
      world.note('somebody starts the warm one: it is stopped again');
      world.start('i-02');
      world.run(5 * MINUTE);
      world.settle();
    },
  },
];

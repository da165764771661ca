import { asideFor } from '../support/planner/planner-aside.js';
import { count, HOUR, MINUTE, ZONES } from '../support/planner/planner-samples.js';
import type { Story } from './stories.js';

const three = { size: 3, pools: ZONES };
const pets = { pets: ['a', 'b', 'c'] };

/** What users set aside. */
export const ASIDE_STORIES: readonly Story[] = [
  {
    name: 'protected-from-a-smaller-size',
    tell: (world) => {
      world.declare({ size: 4, pools: ZONES }, { atMost: 4, atLeast: 3 });
      world.settle();
      world.note('i-03 and i-04 are protected for an hour, then size 1: only the others go');
      world.command(asideFor('protected', world.now(), HOUR, 'i-03', 'i-04'));
      world.declare({ size: 1, pools: ZONES }, { atMost: 4, atLeast: 1 });
      world.run(10 * MINUTE);
      world.note('i-03 is impaired: protected ones are repaired like any other, and it is one too many');
      world.sicken('i-03');
      world.run(20 * MINUTE);
      world.note('size 0: the last one stays until its hour is over');
      world.declare({ size: 0, pools: ZONES }, { atMost: 4, atLeast: 0 });
      world.run(HOUR);
      world.settle();
    },
  },
  {
    name: 'protected-pet',
    tell: (world) => {
      world.declare(pets, { atMost: 3, atLeast: 2 });
      world.settle();
      world.note('b is protected for half an hour, and not declared any more');
      world.command(asideFor('protected', world.now(), 30 * MINUTE, 'i-02'));
      world.declare({ pets: ['a', 'c'] }, { atMost: 3, atLeast: 1 });
      world.run(HOUR);
      world.settle();
    },
  },
  {
    name: 'standby',
    tell: (world) => {
      world.declare(three, { atMost: 4, atLeast: 2 });
      world.settle();
      world.note('i-02 stands by for two hours: another takes its place');
      world.command(asideFor('standby', world.now(), 2 * HOUR, 'i-02'));
      world.run(10 * MINUTE);
      world.note('EC2 stops it, because its host is retired, and somebody starts it: nothing ends it');
      world.stop('i-02', 'Server.ScheduledStop');
      world.run(HOUR);
      world.start('i-02');
      world.run(20 * MINUTE);
      world.note('its time ends: it serves again, and its stand-in goes');
      world.run(HOUR);
      world.settle();
    },
  },
  {
    name: 'standby-of-the-last-one',
    tell: (world) => {
      const surge = { maxUnavailable: count(0), maxSurge: count(1) };
      world.declare({ size: 1, updating: surge }, { atMost: 2, atLeast: 1 });
      world.settle();
      world.note('the only one is to stand by, and none may be missing: its stand-in comes first');
      world.command(asideFor('standby', world.now(), HOUR, 'i-01'));
      world.run(10 * MINUTE);
      world.note('it is taken back after the group was set to 0: nobody is needed');
      world.declare({ size: 0, updating: surge }, { atMost: 2, atLeast: 0 });
      world.run(5 * MINUTE);
      world.command({ aside: [] });
      world.run(5 * MINUTE);
      world.settle();
    },
  },
  {
    name: 'standby-within-the-budget',
    tell: (world) => {
      world.declare(three, { atMost: 5, atLeast: 2 });
      world.settle();
      world.note('i-01 and i-02 are to stand by: one after the other, as the budget says');
      world.command(asideFor('standby', world.now(), HOUR, 'i-01', 'i-02'));
      world.run(10 * MINUTE);
      world.note('both come back at once');
      world.command({ aside: [] });
      world.settle();
    },
  },
  {
    name: 'standby-of-a-pet',
    tell: (world) => {
      world.declare(pets, { atMost: 3, atLeast: 2 });
      world.settle();
      world.note('b stands by for an hour: its place stays its own');
      world.command(asideFor('standby', world.now(), HOUR, 'i-02'));
      world.run(2 * HOUR);
      world.settle();
    },
  },
];

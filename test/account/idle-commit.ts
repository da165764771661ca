import { setTimeout as sleep } from 'node:timers/promises';
import { errorText } from './clients.js';
import { instanceOf } from './documents.js';
import { destroy, type Life, step } from './life.js';

const ID = 'idle';

/** Commits an empty group, leaves the API's connection to `reconcile` idle, and commits a change. */
export const commitAfterIdle = (life: Life, minutes: number): Promise<void> =>
  step(life, 'idle', `a group is committed again after ${minutes} idle minutes`, async () => {
    const { plane, trail, signal } = life;
    // The launches differ, so that each commit asks `reconcile` for a dry run.
    const commit = (Enabled: boolean) => {
      const Properties = {
        Allocation: { Size: 0 },
        Instance: instanceOf(life, { Monitoring: { Enabled } }),
        Flavor: { Plugin: 'vanilla' },
      };
      return plane.call('Group.CommitGroup', { Spec: { ID, Properties } });
    };
    await commit(false);
    for (let minute = 0; minute < minutes; minute += 1) {
      await sleep(60_000, undefined, { signal });
      // Reads keep the function warm: after a cold start it would have no old connection.
      await plane.holdfast('group', 'ls');
    }
    const answer = await commit(true).then(() => 'committed', errorText);
    signal.throwIfAborted();
    trail.answers.commitAfterIdle = answer;
    await destroy(life, ID);
  });

import type { Runtime } from '../lib/app/runtime.js';
import { shareTrust } from '../lib/app/shared-trust.js';
import { type Swept, sweep } from '../lib/app/sweep/sweep.js';
import { once } from './once.js';
import { recorded } from './recorded.js';
import { awsRuntime } from './runtime.js';

/** Each minute: wakes the groups that need a pass. */
export const task = (runtime: Runtime) =>
  recorded(
    runtime,
    'sweep',
    async (): Promise<Swept> => {
      await shareTrust(runtime);
      return sweep(runtime);
    },
    runtime.probeIntervalSeconds * 1000,
  );

export const handler = once(() => task(awsRuntime(process.env)));

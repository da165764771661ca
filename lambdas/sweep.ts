import type { Runtime } from '../lib/app/runtime.js';
import { storeTrustedKeys } from '../lib/app/shared-trust.js';
import { type SweepResult, sweep } from '../lib/app/sweep/sweep.js';
import { once } from './once.js';
import { recorded } from './recorded.js';
import { awsRuntime } from './runtime.js';

/**
 * Compares all groups in DynamoDB with one listing of DescribeInstances and with the health checks, each minute. It queues a message
 * for `reconcile` for each group that has changed or has work due, so a lost EC2 event only delays a repair.
 */
export const task = (runtime: Runtime) =>
  recorded(
    runtime,
    'sweep',
    async (): Promise<SweepResult> => {
      await storeTrustedKeys(runtime);
      return sweep(runtime);
    },
    runtime.probeIntervalSeconds * 1000,
  );

export const handler = once(() => task(awsRuntime(process.env)));

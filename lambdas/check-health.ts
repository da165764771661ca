import { checkRolloutHealth, type RolloutCheckResult } from '../lib/app/health/check-health.js';
import type { Runtime } from '../lib/app/runtime.js';
import { healthCheckTaskSchema } from '../lib/config/requests/lambda-events.js';
import { once } from './once.js';
import { recorded } from './recorded.js';
import { awsRuntime } from './runtime.js';

/** Step Functions task: checks the health of a rollout's new instances once, and returns when to check again. */
export const task = (runtime: Runtime) =>
  recorded(runtime, 'check-health', async (input: unknown): Promise<RolloutCheckResult> => {
    const { group, rollout, execution, startedAt } = healthCheckTaskSchema.parse(input);
    runtime.failures.concerns(group);
    return checkRolloutHealth(runtime, { group, rollout, execution, startedAt });
  });

export const handler = once(() => task(awsRuntime(process.env)));

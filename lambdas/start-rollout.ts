import type { FailureRecorderRuntime } from '../lib/app/failures/failure-recorder.js';
import type { Runtime } from '../lib/app/runtime.js';
import { adaptersForRolloutStarter } from '../lib/aws/starter-adapters.js';
import { rolloutRequestEventSchema } from '../lib/config/requests/lambda-events.js';
import { once } from './once.js';
import { recorded } from './recorded.js';
import { systemClock } from './system.js';

/** Starts the execution that an event requests. Errors are thrown, so that Lambda retries the event twice. */
export const task = (runtime: FailureRecorderRuntime & Pick<Runtime, 'machine'>) =>
  recorded(runtime, 'start-rollout', async (input: unknown): Promise<void> => {
    const { group, rollout, execution, name } = rolloutRequestEventSchema.parse(input).detail;
    runtime.failures.concerns(group);
    await runtime.machine.start({ group, rollout, execution, name });
  });

/** The handler omits the rest of the runtime, which would take longer to load than the call takes. */
export const handler = once(() => task(adaptersForRolloutStarter(process.env, systemClock)));

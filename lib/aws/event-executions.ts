import { type EventBridgeClient, PutEventsCommand } from '@aws-sdk/client-eventbridge';
import { EVENT_SOURCE, EXECUTION_DUE_EVENT } from '../core/deployment.js';
import type { RolloutExecutions, StructuredLog } from '../ports/outbox.js';

/**
 * Requests a rollout's Step Functions execution by putting an event on the default bus, which a rule delivers to the function
 * `start-rollout`. A failure is only logged, because a missing execution is detected and requested again.
 */
export function eventBridgeRolloutRequester(options: {
  readonly client: EventBridgeClient;
  /** The control plane's name, on which its rule filters. */
  readonly stack: string;
  readonly log: StructuredLog;
}): RolloutExecutions {
  const { client, stack, log } = options;
  return {
    start: async ({ group, rollout, execution, name }) => {
      const Detail = JSON.stringify({ stack, group, rollout, execution, name });
      const entry = { Source: EVENT_SOURCE, DetailType: EXECUTION_DUE_EVENT, Detail };
      const refused = (error: unknown) =>
        log.warn('an execution was not requested', { group, rollout, execution, error });
      try {
        const { Entries } = await client.send(new PutEventsCommand({ Entries: [entry] }));
        for (const { ErrorCode } of Entries ?? []) if (ErrorCode) refused(ErrorCode);
      } catch (error) {
        refused(error instanceof Error ? error.name : error);
      }
    },
  };
}

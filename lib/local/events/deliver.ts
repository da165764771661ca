import type { LocalClock } from '../time/clock.js';
import type { LocalBusEvent } from './event.js';
import { applyInputTransformer, type InputTransformer } from './input-transformer.js';

export interface DeliveryRetryPolicy {
  /** EventBridge's default is 185. */
  readonly maximumRetryAttempts?: number;
  /** EventBridge's default is 24 hours. */
  readonly maximumEventAgeSeconds?: number;
}

/** A rule's target. An undeliverable event goes to the dead-letter queue, or is lost if there is none. */
export type RuleTarget = {
  readonly retry?: DeliveryRetryPolicy;
  readonly deadLetterQueue?: string;
} & (
  | { readonly kind: 'function'; readonly name: string }
  | { readonly kind: 'queue'; readonly name: string }
  | { readonly kind: 'topic'; readonly name: string; readonly transformer?: InputTransformer }
);

export interface EventDeliveryDependencies {
  readonly clock: LocalClock;
  readonly invokeLater: (functionName: string, event: LocalBusEvent) => void;
  readonly sendToQueue: (
    queue: string,
    body: string,
    attributes?: Readonly<Record<string, { DataType: string; StringValue: string }>>,
  ) => void;
  readonly publish: (topic: string, message: string) => void;
  /** Receives the events that were lost because the target has no dead-letter queue. */
  readonly onLost?: (event: LocalBusEvent, error: unknown) => void;
}

const DEFAULT_DELIVERY_RETRIES = 185;
const DEFAULT_MAX_EVENT_AGE_SECONDS = 24 * 3600;
const FIRST_RETRY_MS = 1_000;
const MAX_DELIVERY_RETRY_MS = 300_000;
/** A missing target or a denied call is not retried (EventBridge User Guide, "Retry policy"). */
const HOPELESS = new Set([
  'ResourceNotFoundException',
  'QueueDoesNotExist',
  'AccessDeniedException',
  'AccessDenied',
  'INVALID_JSON',
]);

/** Delivers at least once, with exponential pauses between attempts. */
export function deliverEventToTarget(
  target: RuleTarget,
  event: LocalBusEvent,
  ruleArn: string,
  world: EventDeliveryDependencies,
): void {
  const { clock } = world;
  const until = clock.now() + (target.retry?.maximumEventAgeSeconds ?? DEFAULT_MAX_EVENT_AGE_SECONDS) * 1000;
  const retries = target.retry?.maximumRetryAttempts ?? DEFAULT_DELIVERY_RETRIES;

  const giveUp = (error: unknown, attempts: number) => {
    if (target.deadLetterQueue === undefined) {
      world.onLost?.(event, error);
      return;
    }
    const text = (StringValue: string) => ({ DataType: 'String', StringValue });
    world.sendToQueue(target.deadLetterQueue, JSON.stringify(event), {
      RULE_ARN: text(ruleArn),
      TARGET_ARN: text(target.name),
      ERROR_CODE: text(error instanceof Error ? error.name : 'Error'),
      ERROR_MESSAGE: text(error instanceof Error ? error.message : String(error)),
      RETRY_ATTEMPTS: text(String(attempts - 1)),
    });
  };
  const attempt = (count: number) => {
    try {
      hand(target, event, world);
    } catch (error) {
      const pause = Math.min(MAX_DELIVERY_RETRY_MS, FIRST_RETRY_MS * 2 ** (count - 1));
      const hopeless = error instanceof Error && HOPELESS.has(error.name);
      if (hopeless || count > retries || clock.now() + pause > until) giveUp(error, count);
      else clock.at(clock.now() + pause, () => attempt(count + 1));
    }
  };
  attempt(1);
}

function hand(target: RuleTarget, event: LocalBusEvent, world: EventDeliveryDependencies): void {
  switch (target.kind) {
    case 'function':
      world.invokeLater(target.name, event);
      break;
    case 'queue':
      world.sendToQueue(target.name, JSON.stringify(event));
      break;
    case 'topic':
      world.publish(
        target.name,
        target.transformer ? applyInputTransformer(target.transformer, event) : JSON.stringify(event),
      );
      break;
  }
}

import { type EventBridgeClient, PutEventsCommand } from '@aws-sdk/client-eventbridge';
import { mapConcurrently, splitIntoChunks } from '../core/base/in-flight.js';
import { EVENT_SOURCE, isChatEvent } from '../core/deployment.js';
import type { GroupEvent } from '../core/group/group-event.js';
import { eventDetail } from '../core/group/group-event.js';
import { escapeForChat } from '../core/text/chat-text.js';
import { formatIsoTimesForDisplay } from '../core/text/readable-times.js';
import type { EventBus, StructuredLog } from '../ports/outbox.js';

/** The batch limit of PutEvents, and the number of concurrent calls. */
const BATCH = 10;
const AT_ONCE = 5;

/** Replaces the characters that JSON would escape, for rules that insert the text into a template. */
const withoutEscapes = (text: string): string =>
  text
    .replaceAll('"', "'")
    .replaceAll('\\', '/')
    .replace(/\p{Cc}+/gu, ' ');

/**
 * Publishes Holdfast's events to EventBridge's default bus, with the event's name as `detail-type`. A failure is only logged,
 * because the event is also stored in the table.
 */
export function eventBridgeBus(options: {
  readonly client: EventBridgeClient;
  /** The control plane's name, on which rules filter. */
  readonly stack: string;
  readonly log: StructuredLog;
}): EventBus {
  const { client, stack, log } = options;
  const entry = (told: GroupEvent) => {
    const { time, event, reason, by } = told;
    return {
      Source: EVENT_SOURCE,
      DetailType: event,
      Time: new Date(time),
      Detail: JSON.stringify({
        ...eventDetail(stack, told),
        plainReason: withoutEscapes(reason),
        ...(isChatEvent(event)
          ? { chatReason: escapeForChat(withoutEscapes(formatIsoTimesForDisplay(reason))) }
          : {}),
        ...(by ? { by } : {}),
      }),
    };
  };
  const put = async (events: readonly GroupEvent[]): Promise<readonly GroupEvent[]> => {
    try {
      const { Entries } = await client.send(new PutEventsCommand({ Entries: events.map(entry) }));
      return events.filter(({ event }, index) => {
        const error = Entries?.[index]?.ErrorCode;
        if (error) log.warn('an event was not published', { event, error });
        return error !== undefined;
      });
    } catch (error) {
      log.warn('events were not published', {
        events: events.map(({ event }) => event),
        error: error instanceof Error ? error.name : error,
      });
      return events;
    }
  };
  return {
    publish: async (events) => (await mapConcurrently(AT_ONCE, splitIntoChunks(events, BATCH), put)).flat(),
  };
}

import type { ServerResponse } from 'node:http';
import { SECURITY_HEADERS } from './headers.js';
import { HEARTBEAT_MS, type StreamMessage } from './protocol.js';

/** Server-sent events to one page. */
export interface SseStream {
  /** Sends messages. Call it only while the page keeps up; see `isBehind`. */
  send(messages: readonly StreamMessage[]): void;
  /** Whether the page reads too slowly. Changes that are skipped now are sent later, merged. */
  isBehind(): boolean;
  /** Called once, when the page is gone. */
  onClose(callback: () => void): void;
  end(): void;
}

/** The delay before a page reconnects. */
const RETRY_MS = 1_000;

const LARGEST_BACKLOG_BYTES = 1_000_000;

export const openSseStream = (response: ServerResponse): SseStream => {
  response.writeHead(200, { ...SECURITY_HEADERS, 'content-type': 'text/event-stream; charset=utf-8' });
  response.write(`retry: ${RETRY_MS}\n\n`);
  const send = (messages: readonly StreamMessage[]) => {
    response.write(messages.map((message) => `data: ${JSON.stringify(message)}\n\n`).join(''));
  };
  const heartbeat = setInterval(() => send([{ kind: 'heartbeat' }]), HEARTBEAT_MS);
  response.once('close', () => clearInterval(heartbeat));
  return {
    send,
    isBehind: () => response.writableLength > LARGEST_BACKLOG_BYTES,
    onClose: (callback) => void response.once('close', callback),
    end: () => void response.end(),
  };
};

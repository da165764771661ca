import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { SECURITY_HEADERS } from '../../../../lib/console/headers.js';
import { pageFile } from '../../../../lib/console/page-files.js';
import {
  type ActionResponse,
  CONSOLE_ACTION_PATH,
  CONSOLE_STREAM_PATH,
  type ConsoleAction,
  type StreamMessage,
} from '../../../../lib/console/protocol.js';
import type { Scene } from './scenes.js';

export interface FixtureServer {
  readonly url: string;
  /** Every action that the page asked for. */
  readonly actions: ConsoleAction[];
  play(scene: Scene): void;
  /** What the next actions are answered with. */
  answer(how: (action: ConsoleAction) => ActionResponse | Promise<ActionResponse>): void;
  /** Tells every open page more. */
  tell(...messages: readonly StreamMessage[]): void;
  /** Streams that were opened since the scene began. */
  streamsOpened(): number;
  /** Breaks every stream, and refuses new ones until `mend`. */
  breakStreams(): void;
  mend(): void;
  close(): Promise<void>;
}

const done = (): ActionResponse => ({ ok: true, result: { kind: 'done', message: 'done' } });

/** A server of scenes that speaks the console's protocol, with the real one's headers. */
export const startFixtureServer = async (directory: string): Promise<FixtureServer> => {
  let playing: Scene = { messages: () => [] };
  let answering: (action: ConsoleAction) => ActionResponse | Promise<ActionResponse> = done;
  let isBroken = false;
  let streamsOpened = 0;
  const actions: ConsoleAction[] = [];
  const streams = new Set<ServerResponse>();
  const write = (to: ServerResponse, messages: readonly StreamMessage[]) =>
    to.write(messages.map((message) => `data: ${JSON.stringify(message)}\n\n`).join(''));
  const server = createServer(async (request, response) => {
    const url = new URL(request.url ?? '/', 'http://127.0.0.1');
    if (url.pathname === CONSOLE_STREAM_PATH) {
      if (isBroken) {
        response.writeHead(503).end();
        return;
      }
      response.writeHead(200, { ...SECURITY_HEADERS, 'content-type': 'text/event-stream' });
      streamsOpened += 1;
      streams.add(response);
      response.on('close', () => streams.delete(response));
      response.write('retry: 200\n\n');
      const groups = url.searchParams.getAll('group');
      write(
        response,
        (groups.length === 0 ? [undefined] : groups).flatMap((it) => playing.messages(it)),
      );
      return;
    }
    if (url.pathname === CONSOLE_ACTION_PATH) {
      const parts: Buffer[] = [];
      for await (const part of request) parts.push(part as Buffer);
      const action = JSON.parse(Buffer.concat(parts).toString()) as ConsoleAction;
      actions.push(action);
      const answer = await answering(action);
      response.writeHead(200, { ...SECURITY_HEADERS, 'content-type': 'application/json' });
      response.end(JSON.stringify(answer));
      return;
    }
    const file = await pageFile(directory, url.pathname);
    response.writeHead(file === undefined ? 404 : 200, {
      ...SECURITY_HEADERS,
      'content-type': file?.type ?? 'text/plain',
    });
    response.end(file?.content);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    actions,
    play: (scene) => {
      playing = scene;
      isBroken = false;
      streamsOpened = 0;
      answering = done;
      actions.length = 0;
    },
    answer: (how) => {
      answering = how;
    },
    tell: (...messages) => {
      for (const stream of streams) write(stream, messages);
    },
    streamsOpened: () => streamsOpened,
    breakStreams: () => {
      isBroken = true;
      for (const stream of streams) stream.destroy();
    },
    mend: () => {
      isBroken = false;
    },
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
};

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CommandFailure } from '../../../lib/cli/failure.js';
import { type ConsoleSite, consoleSite } from '../../../lib/console/console-site.js';
import {
  CONSOLE_ACTION_PATH,
  CONSOLE_STREAM_PATH,
  type StreamMessage,
  TOKEN_HEADER,
} from '../../../lib/console/protocol.js';
import { type RunningHttpServer, serveJsonEndpoints } from '../../../lib/local/serve.js';
import { counts, groupLine, groupView } from '../../cli/views.js';
import { aTarget, type TestTarget } from './a-target.js';

let page: string;
let open: { site: ConsoleSite; served: RunningHttpServer }[] = [];
beforeEach(() => {
  page = mkdtempSync(join(tmpdir(), 'holdfast-page-'));
  writeFileSync(join(page, 'index.html'), '<!doctype html>');
  writeFileSync(join(page, 'main.js'), '1;');
});
afterEach(async () => {
  for (const { site, served } of open) {
    site.stop();
    await served.close();
  }
  open = [];
  rmSync(page, { recursive: true, force: true });
});

interface World {
  readonly target: TestTarget;
  readonly url: string;
  healthy: number;
  broken: boolean;
}

const start = async (key?: string): Promise<World> => {
  const world = { healthy: 3, broken: false };
  const target = aTarget({
    'Group.List': () => {
      if (world.broken) throw new CommandFailure('Unreachable', 'no answer');
      return { Groups: [groupLine({ Counts: counts(3, { Healthy: world.healthy }) })] };
    },
    'Group.Evacuations': () => ({ Evacuations: [] }),
    'Group.DescribeGroup': () => groupView(),
    'Group.History': () => ({ ID: 'web', Revisions: [] }),
    'Group.Events': () => ({ Events: [] }),
    'Group.Resume': () => ({ ID: 'web', Approved: true }),
    'Flavor.Healthy': () => ({ Instances: [] }),
    'Cloud.Clock': () => ({ Now: 1_000, Speed: 1, Fastest: 10 }),
    'Cloud.Faults': () => ({ Faults: [] }),
    'Cloud.Zones': () => ({ Zones: ['eu-west-1a'] }),
    'Cloud.List': () => ({ Instances: [{ ID: 'i-1', State: 'running', Tags: {}, CutOff: true }] }),
  });
  const site = consoleSite({
    target,
    where: 'local',
    stack: 'local',
    version: '1.2.3',
    page: async () => page,
    everyMs: 5,
    ...(key === undefined ? {} : { key }),
  });
  const served = await serveJsonEndpoints(0, { rpc: async () => ({}) }, site.handle);
  open.push({ site, served });
  return Object.assign(world, { target, url: served.url });
};

interface Heard {
  /** Reads on until a message is one that is looked for. */
  until(wanted: (message: StreamMessage) => boolean): Promise<StreamMessage>;
  readonly all: readonly StreamMessage[];
  leave(): void;
}

const listen = async (url: string, path: string, headers: Record<string, string> = {}): Promise<Heard> => {
  const gone = new AbortController();
  const response = await fetch(`${url}${path}`, { signal: gone.signal, headers });
  expect(response.headers.get('content-type')).toBe('text/event-stream; charset=utf-8');
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  const all: StreamMessage[] = [];
  let rest = '';
  let looked = 0;
  return {
    all,
    until: async (wanted) => {
      for (;;) {
        while (looked < all.length) {
          const message = all[looked];
          looked += 1;
          if (message !== undefined && wanted(message)) return message;
        }
        const read = await reader?.read();
        if (read === undefined || read.done) throw new Error('the stream ended');
        const parts = (rest + read.value).split('\n\n');
        rest = parts.pop() ?? '';
        for (const part of parts) if (part.startsWith('data: ')) all.push(JSON.parse(part.slice(6)));
      }
    },
    leave: () => gone.abort(),
  };
};

const kind =
  <K extends StreamMessage['kind']>(name: K) =>
  (message: StreamMessage): boolean =>
    message.kind === name;

const tokenOf = async (url: string): Promise<string> => {
  const heard = await listen(url, CONSOLE_STREAM_PATH);
  const hello = await heard.until(kind('hello'));
  heard.leave();
  return hello.kind === 'hello' ? hello.token : '';
};

/** Like `fetch`, which would not let us set these headers. */
const ask = (
  url: string,
  path: string,
  headers: Readonly<Record<string, string>>,
  method = 'GET',
): Promise<{ status: number; headers: Readonly<Record<string, unknown>> }> =>
  new Promise((resolve, reject) => {
    const sent = request(`${url}${path}`, { method, headers }, (response) => {
      response.destroy();
      resolve({ status: response.statusCode ?? 0, headers: response.headers });
    });
    sent.on('error', reject);
    sent.end(method === 'POST' ? '{"kind":"resume","group":"web","revision":2}' : undefined);
  });

describe("the console's stream", () => {
  it('sends the full state first, then only changes', async () => {
    const world = await start();
    const heard = await listen(world.url, CONSOLE_STREAM_PATH);
    expect(await heard.until(kind('faults'))).toMatchObject({
      faults: { zones: ['eu-west-1a'], cutOff: ['i-1'] },
    });
    expect(heard.all.map((message) => message.kind).slice(0, 4)).toEqual([
      'hello',
      'clock',
      'attention',
      'groups',
    ]);
    expect(heard.all[0]).toMatchObject({ version: '1.2.3', where: 'local', target: 'a target of the test' });
    world.healthy = 2;
    const isSecond = (message: StreamMessage) => message.kind === 'groups' && !message.all;
    expect(await heard.until(isSecond)).toMatchObject({ changed: [{ id: 'web', healthy: 2 }], gone: [] });
    heard.leave();
  });

  it('sends the details of the open group, and reports an unknown group', async () => {
    const { url } = await start();
    const one = await listen(url, `${CONSOLE_STREAM_PATH}?group=web`);
    expect(await one.until(kind('group'))).toMatchObject({ group: { id: 'web', flavor: 'vanilla' } });
    one.leave();
    const other = await listen(url, `${CONSOLE_STREAM_PATH}?group=nobody`);
    expect(await other.until(kind('no-group'))).toEqual({
      kind: 'no-group',
      id: 'nobody',
      message: 'no group "nobody"',
    });
    other.leave();
  });

  it('reports an error, and its recovery', async () => {
    const world = await start();
    const heard = await listen(world.url, CONSOLE_STREAM_PATH);
    await heard.until(kind('groups'));
    world.broken = true;
    expect(await heard.until(kind('trouble'))).toEqual({ kind: 'trouble', message: 'no answer' });
    world.broken = false;
    expect(await heard.until(kind('trouble'))).toEqual({ kind: 'trouble' });
    heard.leave();
  });

  it('makes no API calls while no page is connected', async () => {
    const { url, target } = await start();
    const heard = await listen(url, CONSOLE_STREAM_PATH);
    await heard.until(kind('groups'));
    heard.leave();
    // The look under way ends; another round trip to the server comes after its last call.
    let before = -1;
    while (before !== target.calls.length) {
      before = target.calls.length;
      for (let turn = 0; turn < 10; turn += 1) await ask(url, '/main.js', {});
    }
    expect(target.calls.length).toBe(before);
    const again = await listen(url, CONSOLE_STREAM_PATH);
    expect(await again.until(kind('groups'))).toMatchObject({ all: true });
    again.leave();
  });
});

describe("the console's server", () => {
  it("accepts its page's requests with the token that it issued", async () => {
    const { url, target } = await start();
    const response = await fetch(`${url}${CONSOLE_ACTION_PATH}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', [TOKEN_HEADER]: await tokenOf(url) },
      body: '{"kind":"resume","group":"web","revision":2}',
    });
    expect(await response.json()).toEqual({
      ok: true,
      result: { kind: 'done', message: 'approved the rollout of web' },
    });
    expect(target.calls).toContainEqual([
      'Group.Resume',
      { ID: 'web', Revision: 2, RequestId: expect.any(String) },
    ]);
  });

  it('never acts for another site, nor without its token', async () => {
    const { url, target } = await start();
    const good = { 'content-type': 'application/json', [TOKEN_HEADER]: await tokenOf(url) };
    const foreign: readonly Readonly<Record<string, string>>[] = [
      { ...good, host: 'evil.example' },
      { ...good, origin: 'http://evil.example' },
      { ...good, origin: 'null' },
      { ...good, 'sec-fetch-site': 'cross-site' },
      { ...good, 'sec-fetch-site': 'same-site' },
      { ...good, [TOKEN_HEADER]: 'guessed' },
      { 'content-type': 'application/json' },
    ];
    for (const headers of foreign)
      expect((await ask(url, CONSOLE_ACTION_PATH, headers, 'POST')).status).toBe(403);
    expect(
      (await ask(url, CONSOLE_ACTION_PATH, { ...good, 'content-type': 'text/plain' }, 'POST')).status,
    ).toBe(415);
    expect((await ask(url, CONSOLE_ACTION_PATH, good)).status).toBe(405);
    expect(target.calls.filter(([method]) => method === 'Group.Resume')).toEqual([]);
  });

  it('never returns data to another site', async () => {
    const { url } = await start();
    const foreign: readonly Readonly<Record<string, string>>[] = [
      { host: 'evil.example' },
      { origin: 'http://evil.example' },
      { 'sec-fetch-site': 'cross-site' },
    ];
    for (const headers of foreign) expect((await ask(url, CONSOLE_STREAM_PATH, headers)).status).toBe(403);
  });

  it("serves only its page's files, with headers against framing, sniffing and caching", async () => {
    const { url } = await start();
    writeFileSync(join(page, 'secret.txt'), 'secret');
    const shell = await ask(url, '/', {});
    expect(shell.status).toBe(200);
    expect(shell.headers).toMatchObject({
      'content-type': 'text/html; charset=utf-8',
      'content-security-policy': expect.stringContaining("default-src 'none'; script-src 'self';"),
      'x-content-type-options': 'nosniff',
      'x-frame-options': 'DENY',
      'cache-control': 'no-store',
    });
    expect((await ask(url, '/main.js', {})).headers['content-type']).toBe('text/javascript; charset=utf-8');
    for (const path of ['/secret.txt', '/..%2fmain.js', '/../package.json', '/sub/main.js', '/none.js']) {
      expect((await ask(url, path, {})).status).toBe(404);
    }
  });

  it('leaves the API of the local cloud as it is', async () => {
    const { url } = await start();
    const headers = { 'content-type': 'application/json' };
    expect((await ask(url, '/rpc', headers, 'POST')).status).toBe(200);
    expect((await ask(url, '/other', headers, 'POST')).status).toBe(404);
  });
});

describe('a console with a key', () => {
  it('admits a browser that presents the key, with an HttpOnly cookie', async () => {
    const { url } = await start('the-key');
    expect((await ask(url, '/', {})).status).toBe(401);
    expect((await ask(url, CONSOLE_STREAM_PATH, {})).status).toBe(401);
    expect((await ask(url, '/?key=other', {})).status).toBe(401);
    const admitted = await ask(url, '/?key=the-key', {});
    expect(admitted.status).toBe(303);
    const [cookie = ''] = (admitted.headers['set-cookie'] as string[] | undefined) ?? [];
    expect(cookie).toMatch(/; HttpOnly; SameSite=Strict; Path=\/$/);
    const heard = await listen(url, CONSOLE_STREAM_PATH, { cookie: cookie.split(';')[0] ?? '' });
    expect(await heard.until(kind('hello'))).toMatchObject({ stack: 'local' });
    heard.leave();
  });
});

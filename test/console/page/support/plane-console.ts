import { randomUUID } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';
import { buildPage } from '../../../../bin/build/build-page.js';
import type { ApiMethod, RpcRequest } from '../../../../lib/app/api-types.js';
import { controlPlaneClientOverRpc } from '../../../../lib/cli/target/rpc-target.js';
import { LOCAL_CLOUD_URL } from '../../../../lib/cli/target/target.js';
import { consoleSite } from '../../../../lib/console/console-site.js';
import { cloudEndpoint } from '../../../../lib/local/cloud-endpoint.js';
import { completed } from '../../../support/completed.js';
import type { LocalPlane } from '../../../support/local-plane.js';
import { axeViolations, launch, shoot } from './browser.js';

/** Opens the console of a control plane. Its calls and the test's move virtual time, so they take turns. At `Speed` 0 it asks no cluster. `rewrite` sees the parameters of its calls. */
export const openConsole = async (
  plane: LocalPlane,
  Speed = 0,
  rewrite = (params: Record<string, unknown>): object => params,
) => {
  let last: Promise<unknown> = Promise.resolve();
  const inTurn = <T>(work: () => Promise<T>): Promise<T> => {
    const result = last.then(work, work);
    last = result;
    return result;
  };
  const polls = new EventEmitter();
  const cloud = cloudEndpoint(plane.cloud, plane.faults, plane.bucket, plane.machines);
  const send = async (request: RpcRequest, to: 'rpc' | 'cloud'): Promise<unknown> => {
    if (request.method === 'Cloud.Clock') {
      polls.emit('poll');
      return { result: { Now: plane.clock.now(), Speed } };
    }
    if (to === 'cloud') return completed(plane.clock, () => cloud(request));
    return plane.api(request.method as ApiMethod, rewrite(Object(request.params))).then(
      (result) => ({ result }),
      (error: Error) => ({ error: JSON.parse(error.message) }),
    );
  };
  const target = controlPlaneClientOverRpc(
    { name: 'a target of the test', send: (request, to) => inTurn(() => send(request, to)) },
    { clock: plane.clock, random: { id: randomUUID }, signal: new AbortController().signal },
  );
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-page-'));
  await buildPage(directory);
  const site = consoleSite({
    target,
    where: 'local',
    stack: 'local',
    selection: { choices: [{ kind: 'local', url: LOCAL_CLOUD_URL }], stacks: ['local'], io: { env: {} } },
    version: '0',
    everyMs: 250,
    page: async () => directory,
  });
  const server = createServer((request, response) => site.handle(request, response) || response.end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const browser = await launch();
  onTestFinished(async () => {
    await browser.close();
    site.stop();
    server.close();
    await inTurn(plane.stop);
    rmSync(directory, { recursive: true });
  });
  const context = await browser.newContext({
    reducedMotion: 'reduce',
    permissions: ['clipboard-read', 'clipboard-write'],
  });
  context.setDefaultTimeout(45_000);
  const page = await context.newPage();
  await page.goto(`http://127.0.0.1:${Object(server.address()).port}/`);
  /** Moves virtual time, and waits until the console has sent what it has read afterwards. */
  const advance = async (seconds: number) => {
    await inTurn(() => plane.clock.advance(seconds * 1000));
    await once(polls, 'poll');
    await once(polls, 'poll');
  };
  return { page, inTurn, advance };
};

/** The page fits a phone and a desk in both themes, and axe finds nothing. */
export const checkLooks = async (page: Page, name: string) => {
  for (const width of [360, 1280])
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.setViewportSize({ width, height: 1300 });
      await page.emulateMedia({ colorScheme });
      await shoot(page, `${name}-${width}-${colorScheme}`);
      expect(await page.evaluate('document.documentElement.scrollWidth - innerWidth')).toBeLessThanOrEqual(0);
    }
  expect(await axeViolations(page)).toEqual([]);
};

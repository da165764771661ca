import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { buildPage } from '../../../../bin/build/build-page.js';
import type { SpecDocument } from '../../../../lib/app/api-types.js';
import type { Target } from '../../../../lib/cli/target/target.js';
import { consoleSite } from '../../../../lib/console/console-site.js';
import { type LocalPlane, startLocalPlane } from '../../../support/local-plane.js';
import { pets, spreadCattle } from '../../../support/scenario/scenario-specs.js';
import { aTarget } from '../../server/a-target.js';
import { axeViolations, hasBrowser, launch, shoot } from '../support/browser.js';

/** Opens the console of a control plane. Its calls and the test's move virtual time, so they take turns. */
const openConsole = async (plane: LocalPlane) => {
  let last: Promise<unknown> = Promise.resolve();
  const inTurn = <T>(work: () => Promise<T>): Promise<T> => {
    const result = last.then(work, work);
    last = result;
    return result;
  };
  const target: Target = {
    ...aTarget({}),
    call: (method, params) => inTurn(() => plane.api(method, params)),
    cloud: () =>
      inTurn(
        async () => ({ Now: plane.clock.now(), Speed: 0, Faults: [], Zones: [], Instances: [] }) as never,
      ),
  };
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-page-'));
  await buildPage(directory);
  const site = consoleSite({
    target,
    where: 'local',
    stack: 'local',
    version: '0',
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
  const page = await browser.newPage({
    reducedMotion: 'reduce',
    permissions: ['clipboard-read', 'clipboard-write'],
  });
  page.setDefaultTimeout(45_000);
  await page.goto(`http://127.0.0.1:${Object(server.address()).port}/`);
  return { page, inTurn };
};

const checkLooks = async (page: Page, name: string) => {
  for (const width of [390, 1440])
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.setViewportSize({ width, height: 1300 });
      await page.emulateMedia({ colorScheme });
      await shoot(page, `incident-${name}-${width}-${colorScheme}`);
      expect(await page.evaluate('document.documentElement.scrollWidth - innerWidth')).toBeLessThanOrEqual(0);
    }
  expect(await axeViolations(page)).toEqual([]);
};

it.skipIf(!hasBrowser)(
  'shows an incident once for each cause, with 3, 12 and 60 groups',
  async () => {
    const plane = await startLocalPlane();
    const { page, inTurn } = await openConsole(plane);
    const commit = (specs: readonly SpecDocument[], seconds: number) =>
      inTurn(async () => {
        for (const Spec of specs) await plane.api('Group.CommitGroup', { Spec });
        await plane.clock.advance(seconds * 1000);
      });
    const many = (name: string, length: number, InstanceType: string) =>
      Array.from({ length }, (_, n) => spreadCattle(`${name}-${n + 1}`, 1, { run: { InstanceType } }));
    const cards = () => page.locator('.attention .alarm-head .status').allTextContents();

    const load = { namespace: 'Chat', metric: 'Sessions', dimensions: {} };
    plane.cloud.cloudwatch.setMetric(load, 900);
    const Track = [{ Metric: { Namespace: 'Chat', Name: 'Sessions', Stat: 'Sum' }, PerInstance: 100 }];
    await commit(
      [
        pets('kv', ['10.0.2.20', '10.0.2.21', '10.0.2.22'], {
          plugin: 'etcd',
          run: { SubnetId: 'subnet-2' },
        }),
        spreadCattle('chat', 2, { properties: { Scaling: { Min: 2, Max: 6, Track } } }),
        spreadCattle('web', 3, { properties: { Hooks: { BeforeEnd: { Timeout: '1h' } } } }),
      ],
      600,
    );
    await inTurn(async () => {
      for (const { id } of plane.members('kv').slice(1)) plane.machines.cutOff(id);
      await plane.api('Group.Evacuate', { Zone: 'eu-west-1a', Reason: 'power failure' });
      await plane.clock.advance(420_000);
    });
    // The page counts time itself, and does not see the clock jump.
    await page.waitForSelector('.is-evacuated');
    await page.reload();
    await page.waitForSelector('.band:has-text("web") .zone.is-evacuated .cell.is-leaving');
    await checkLooks(page, '3');
    expect(await cards()).toEqual(['quorum lost', 'evacuation', 'at maximum']);
    expect(await page.textContent('.band:has-text("web") .launches')).toMatch(
      /^ami-0abc · t3.small.*revision 1 · changed \d+ m ago/,
    );
    expect(await page.locator('.band:has-text("kv") .why').count()).toBe(0);
    await page.click('[aria-label="Copy holdfast flavor healthy kv"]');
    await page.waitForSelector('.note:has-text("Copied")');
    expect(await page.evaluate('navigator.clipboard.readText()')).toBe('holdfast flavor healthy kv');

    await page.click('.band:has-text("chat")');
    await page.waitForSelector('.size-axis');
    await checkLooks(page, 'chart');
    await page.click('.rail a:has-text("kv")');
    await page.waitForSelector('[aria-label="quorum lost"]');
    await shoot(page, 'incident-quorum');
    expect(await page.locator('section.alarm').count()).toBe(1);
    await page.click('.rail-all');

    await commit(many('api', 9, 't3.small'), 120);
    await page.waitForSelector('.band:has-text("api-9") .cell');
    await checkLooks(page, '12');

    plane.faults.add({ kind: 'no-capacity', instanceType: 'm5.large' });
    await commit([...many('batch', 45, 'm5.large'), ...many('cron', 3, 't3.small')], 30);
    await page.waitForSelector('.alarm-head:has-text("45 groups")');
    await page.waitForSelector('.row:has-text("batch-9") .launches span');
    await checkLooks(page, '60');
    expect(await cards()).toEqual(['quorum lost', 'no capacity', 'evacuation', 'at maximum']);
  },
  400_000,
);

it.skipIf(!hasBrowser)(
  "shows a member's health over time",
  async () => {
    const plane = await startLocalPlane();
    const Flavor = { Plugin: 'vanilla', Properties: { HealthCheck: { HTTP: { Port: 80, Path: '/' } } } };
    await plane.api('Group.CommitGroup', { Spec: spreadCattle('web', 2, { properties: { Flavor } }) });
    await plane.clock.advance(600_000);
    const member = plane.members('web')[0]?.id ?? '';
    plane.machines.cutOff(member);
    await plane.clock.advance(480_000);
    plane.machines.reconnect(member);
    await plane.clock.advance(300_000);
    const { page } = await openConsole(plane);
    await page.click('.band:has-text("web")');
    await page.click(`button[aria-label*="${member}"]`);
    await page.waitForSelector('.health-history li');
    expect(await page.locator('.health-history li strong').allTextContents()).toEqual([
      'healthy',
      'unknown',
      'healthy',
      'booting',
    ]);
    await checkLooks(page, 'health');
  },
  120_000,
);

it.skipIf(!hasBrowser)(
  'says that stand-ins have restored the service, and marks them',
  async () => {
    const plane = await startLocalPlane();
    const { page, inTurn } = await openConsole(plane);
    const properties = {
      Flavor: { Plugin: 'vanilla', Properties: { HealthCheck: { HTTP: { Port: 80 } } } },
      Repair: { Grace: '2m' },
    };
    await inTurn(async () => {
      await plane.api('Group.CommitGroup', { Spec: spreadCattle('catalog', 4, { properties }) });
      await plane.clock.advance(300_000);
      for (const { id } of plane.members('catalog').slice(1)) plane.machines.kill(id);
      await plane.clock.advance(480_000);
    });
    const serving = '.alarm b:text-is("4 of 4 healthy, including 3 stand-ins")';
    await page.waitForSelector(serving);
    await page.reload();
    await page.waitForSelector('.band .cell');
    await shoot(page, 'incident-stand-ins-fleet');
    await page.click('.band');
    await page.waitForSelector(`.group-main ${serving}`);
    await checkLooks(page, 'stand-ins');
    expect(await page.locator('.instances .chip').allTextContents()).toEqual(Array(3).fill('stand-in'));
    // The timeline labels each past failure for screen readers.
    const [text = ''] = (await page.innerText('.group-main')).split('Commits, rollouts and failures');
    expect(text).toContain('at most 4 running, plus 3 stand-ins');
    expect(text).toContain('Each stand-in that stays healthy');
    for (const cause of [/no answer to the http check/g, /the limit is 1/g])
      expect(text.match(cause)).toHaveLength(1);
    expect(await page.locator('.alarm .button.danger').count()).toBe(0);
  },
  180_000,
);

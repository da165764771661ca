import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ROOT } from '../../../architecture/source-files.js';
import { cattle } from '../../../support/scenario/scenario-specs.js';
import { awsDoor } from '../support/aws-door.js';
import { axeViolations, hasBrowser, launch, shoot } from '../support/browser.js';
import { freePort, holdfast, type Running } from '../support/holdfast.js';

describe.skipIf(!hasBrowser)('the console of a real control plane', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-console-'));
  const errors: string[] = [];
  let cloud: Running;
  let browser: Browser;

  beforeAll(async () => {
    const port = await freePort();
    cloud = await holdfast(['up', '--port', port, '--fresh', '--directory', directory]);
    browser = await launch();
  });
  afterAll(async () => {
    await browser?.close();
    await cloud?.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  const open = async (url: string): Promise<Page> => {
    errors.length = 0;
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, colorScheme: 'dark' });
    page.on('pageerror', (error) => errors.push(String(error)));
    page.on('console', (message) => {
      if (message.type() === 'error') errors.push(message.text());
    });
    await page.goto(url);
    return page;
  };

  /** Serves the local cloud as the stack `prod`. */
  const withStack = async (
    flags: readonly string[],
    role: { readsOnly?: boolean },
    use: (url: string) => Promise<void>,
  ) => {
    const aws = await awsDoor({ prod: cloud.url }, role);
    const stack = await holdfast(['console', '--stack', 'prod', '--port', await freePort(), ...flags], {
      AWS_ENDPOINT_URL: aws.url,
      AWS_REGION: 'eu-west-1',
      AWS_ACCESS_KEY_ID: 'of-the-test',
      AWS_SECRET_ACCESS_KEY: 'of-the-test',
    });
    try {
      await use(stack.url);
    } finally {
      await stack.stop();
      await aws.close();
    }
  };

  it('shows a group of `holdfast up` whose instance is terminated', async () => {
    const page = await open(cloud.url);
    await page.waitForSelector('h1:has-text("Both groups are converged")');
    await shoot(page, 'local-converged');
    await page.click('.band:has-text("workers")');
    await page.click('button.cell.is-healthy');
    const broken = await page.textContent('.instance h2');
    await page.click('.instance button:text-is("Terminate")');
    await page.waitForSelector('button.cell:not(.is-healthy)');
    await shoot(page, 'local-broken');
    await page.waitForSelector('.group-title:has-text("converged")');
    await page.waitForFunction(() => document.querySelectorAll('button.cell.is-healthy').length === 4);
    expect(await page.locator(`button.cell[aria-label*="${broken}"]`).count()).toBe(0);
    expect(await page.textContent('.timeline')).toContain('instance.gone');
    expect(await axeViolations(page)).toEqual([]);
    expect(errors).toEqual([]);
    await page.close();
  });

  it('is served separately by `holdfast console --url`', async () => {
    const beside = await holdfast(['console', '--url', cloud.url, '--port', await freePort()]);
    try {
      const page = await open(beside.url);
      await page.waitForSelector('.band:has-text("managers")');
      expect(await page.locator('button:has-text("Faults")').count()).toBe(1);
      expect(errors).toEqual([]);
      await page.close();
    } finally {
      await beside.stop();
    }
  });

  it('is served by `holdfast console --stack` only with its key, and without fault injection', async () => {
    await withStack([], {}, async (url) => {
      expect((await fetch(new URL('/', url))).status).toBe(401);
      const page = await open(url);
      await page.waitForSelector('.target:has-text("stack prod on AWS in eu-west-1")');
      expect(page.url()).not.toContain('key=');
      await page.click('.band:has-text("managers")');
      await page.waitForSelector('button.cell.leads');
      await shoot(page, 'stack');
      expect(await page.locator('button:has-text("Faults"), button:text-is("Terminate")').count()).toBe(0);
      await page.click('text=Scale…');
      await page.fill('dialog input', '5');
      await page.click('dialog button[type=submit]');
      await page.waitForFunction(() => document.querySelectorAll('button.cell.is-healthy').length === 5);
      expect(await axeViolations(page)).toEqual([]);
      expect(errors).toEqual([]);
      await page.close();
    });
  });

  it('keeps its key in a cookie that scripts cannot read, and refuses another browser', async () => {
    await withStack([], {}, async (url) => {
      const page = await open(url);
      await page.waitForSelector('.band');
      expect(await page.context().cookies()).toMatchObject([{ httpOnly: true, sameSite: 'Strict' }]);
      expect(await page.evaluate('document.cookie')).toBe('');
      await page.click('.band:has-text("workers")');
      await page.reload();
      await page.waitForSelector('h1:text-is("workers")');
      const other = await browser.newPage();
      for (const path of ['/', '/?key=wrong', '/console/stream'])
        expect((await other.goto(new URL(path, url).href))?.status()).toBe(401);
      await Promise.all([page.close(), other.close()]);
    });
  });

  it.each([
    ['--read-only', ['--read-only'], {}],
    ['a role that may only read', [], { readsOnly: true }],
  ])('shows plans and links to EC2, and changes nothing, with %s', async (_, flags, role) => {
    await withStack(flags, role, async (url) => {
      const page = await open(url);
      await page.waitForSelector('.bar .chip:text-is("read-only")');
      await page.click('.band:has-text("workers")');
      await page.click('button.cell');
      const instance = await page.textContent('.instance h2');
      expect(await page.getAttribute('a:has-text("EC2 console")', 'href')).toContain(instance);
      const enabled = await page.locator('.group-main button.button:enabled').allTextContents();
      expect(enabled.filter((label) => label.endsWith('…'))).toEqual(['Edit spec…']);
      await page.click('text=Edit spec…');
      await page.waitForSelector('.plan-word:text-is("changes nothing")');
      const spec = await page.inputValue('dialog textarea');
      await page.fill('dialog textarea', spec.replace('"Size": 4', '"Size": 5'));
      await page.click('dialog button:text-is("Plan")');
      await page.waitForSelector('.plan-word:text-is("changes 1 group")');
      expect(await page.isDisabled('dialog button:text-is("Commit")')).toBe(true);
      await page.close();
    });
  });

  it('finds a group by tag or instance, shows whole names, and names a refused file once', async () => {
    const run = (...words: string[]) =>
      promisify(execFile)(process.execPath, [join(ROOT, 'bin', 'holdfast.js'), '--url', cloud.url, ...words]);
    const file = join(directory, 'groups.json');
    const name = 'checkout-service-eu-staging';
    const idle = Array.from({ length: 11 }, (_, index) => cattle(`checkout-service-${index}-prod`, 0));
    writeFileSync(
      file,
      JSON.stringify([...idle, cattle(name, 1, { properties: { Tags: { team: 'payments' } } })]),
    );
    await run('group', 'apply', '-f', file);
    writeFileSync(file, '{');
    await run('cloud', 'put', 'groups/broken.json', file).catch(() => 'it is refused');

    const page = await open(`${cloud.url}?filter=team%3Dpayments`);
    await page.waitForSelector('.group-filter :text-is("1 of 14")');
    await page.waitForSelector('.alarm-head strong:text-is("Config bucket")');
    await shoot(page, 'refused-file');
    expect((await page.textContent('.alarm-head + p'))?.match(/broken\.json/g)).toHaveLength(1);
    await page.click(`.part a:has-text("${name}")`);
    const label = await page.getAttribute('button.cell.is-healthy', 'aria-label');
    const [id = 'none'] = /i-\w+/.exec(label ?? '') ?? [];
    await page.fill('#group-filter', id);
    await page.reload();
    await page.waitForSelector('.group-filter :text-is("1 of 14")');
    expect(await page.inputValue('#group-filter')).toBe(id);
    await page.fill('#group-filter', '');
    await shoot(page, 'long-names');
    const isCut = await page.$$eval('.rail .group-name', (all) =>
      all.some((it) => it.scrollWidth > it.clientWidth),
    );
    expect([isCut, errors]).toEqual([false, []]);
    await page.close();
  });
});

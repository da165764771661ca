import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { awsDoor } from '../support/aws-door.js';
import { axeViolations, hasBrowser, launch, shoot } from '../support/browser.js';
import { freePort, holdfast } from '../support/holdfast.js';

const PROFILES = `[europe]
aws_access_key_id = of-europe
aws_secret_access_key = of-the-test
[america]
aws_access_key_id = of-america
aws_secret_access_key = of-the-test
`;

describe.skipIf(!hasBrowser)('the console of several stacks', () => {
  it('shows all their groups, changes only the selected one, and tolerates an unresponsive stack', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'holdfast-stacks-'));
    const up = async (name: string) =>
      holdfast(['up', '--port', await freePort(), '--fresh', '--directory', join(directory, name)]);
    const [europe, america] = await Promise.all([up('europe'), up('america')]);
    const aws = await awsDoor({ 'prod-eu': europe.url, 'prod-us': america.url });
    writeFileSync(join(directory, 'credentials'), PROFILES);
    const console = await holdfast(
      [
        ...['console', '--stack', 'prod-eu,prod-us', '--profile', 'europe,america'],
        ...['--region', 'eu-west-1,us-east-1', '--port', await freePort()],
      ],
      {
        AWS_ENDPOINT_URL: aws.url,
        AWS_SHARED_CREDENTIALS_FILE: join(directory, 'credentials'),
        AWS_ACCESS_KEY_ID: '',
        AWS_SECRET_ACCESS_KEY: '',
      },
    );
    const browser = await launch();
    try {
      const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, colorScheme: 'dark' });
      await page.goto(console.url);
      await page.waitForSelector('h1:has-text("All 4 groups are converged")');
      expect(await page.locator('.band strong').allTextContents()).toEqual([
        ...['prod-eu/managers', 'prod-eu/workers'],
        ...['prod-us/managers', 'prod-us/workers'],
      ]);
      expect(Object.fromEntries(aws.callers)).toEqual({
        'prod-eu': 'of-europe in eu-west-1',
        'prod-us': 'of-america in us-east-1',
      });

      await page.click('.band:has-text("prod-us/workers")');
      await page.click('text=Edit spec…');
      await page.waitForSelector('dialog textarea');
      expect(await page.inputValue('dialog select')).toBe('prod-us');
      const spec = await page.inputValue('dialog textarea');
      await page.fill('dialog textarea', spec.replace('"Size": 4', '"Size": 5'));
      await page.click('dialog button:text-is("Plan")');
      await page.waitForSelector('.plan[aria-label="Plan of prod-us/workers"]');
      await shoot(page, 'stacks-plan');
      expect(await axeViolations(page)).toEqual([]);
      await page.click('dialog button:text-is("Commit")');
      await page.waitForFunction(() => document.querySelectorAll('button.cell.is-healthy').length === 5);
      await page.click('text=Scale…');
      await page.fill('dialog input', '6');
      await page.click('dialog button[type=submit]');
      await page.waitForSelector('.note.is-done:has-text("prod-us/workers")');

      await america.stop();
      await page.click('.rail-all');
      await page.waitForSelector('.stale-note:has-text("prod-us")');
      await page.waitForSelector('.band:has-text("prod-us/workers"):has-text("not observed")');
      await page.waitForSelector('.band:has-text("prod-eu/workers"):has-text("converged")');
      await page.waitForSelector('h1:text-is("The fleet of prod-us is not observed")');
      expect(await page.locator('.page.is-stale').count()).toBe(0);
      await shoot(page, 'stacks-silent');
    } finally {
      await browser.close();
      await Promise.all([console, europe, america].map((it) => it.stop()));
      await aws.close();
      rmSync(directory, { recursive: true, force: true });
    }
  }, 300_000);
});

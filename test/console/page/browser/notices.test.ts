import { expect, it } from 'vitest';
import { startLocalPlane } from '../../../support/local-plane.js';
import { cattle } from '../../../support/scenario/scenario-specs.js';
import { hasBrowser } from '../support/browser.js';
import { checkLooks, openConsole } from '../support/plane-console.js';

it.skipIf(!hasBrowser)(
  'claims no health for software that nothing checks, and names an unwatched group',
  async () => {
    const plane = await startLocalPlane({ strict: false });
    const Flavor = { Plugin: 'vanilla', Properties: { HealthCheck: { HTTP: { Port: 80 } } } };
    const Specs = [cattle('batch', 2), cattle('old', 1), cattle('web', 1, { properties: { Flavor } })];
    await plane.api('Group.CommitGroups', { Specs });
    await plane.clock.advance(600_000);
    await plane.api('Group.Unwatch', { ID: 'old' });
    await plane.clock.advance(60_000);
    const { page } = await openConsole(plane);
    await page.waitForSelector('.band:has-text("batch") .cell');
    expect(await page.textContent('.headline p')).toBe(
      '1 healthy instance, 2 unchecked instances, 3 declared',
    );
    expect(await page.textContent('.band:has-text("batch")')).toMatch(/unchecked.*2\/2 running/);
    expect(await page.textContent('.band:has-text("web")')).not.toContain('unchecked');
    expect(await page.textContent('.band:has-text("old")')).not.toContain('healthy');
    await checkLooks(page, 'unchecked-fleet');

    await page.click('.attention .alarm:has-text("unwatched") a');
    expect(await page.textContent('.group-main .alarm')).toMatch(/not checked or repaired.*group watch old/);

    await page.click('.rail a:has-text("batch")');
    await page.waitForSelector('h1:text-is("batch")');
    await page.click('button.cell');
    await page.waitForSelector('.health-history li');
    expect(await page.innerHTML('.group-main')).not.toMatch(/(?<!is-)healthy/);
    await checkLooks(page, 'unchecked');
  },
  120_000,
);

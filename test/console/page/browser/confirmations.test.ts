import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { ROOT } from '../../../architecture/source-files.js';
import { startLocalPlane } from '../../../support/local-plane.js';
import { cattle } from '../../../support/scenario/scenario-specs.js';
import { hasBrowser } from '../support/browser.js';
import { checkLooks, openConsole } from '../support/plane-console.js';

const STALE = 'dialog .note:has-text("Review the new plan")';

const plan = async (page: Page, text: string) => {
  await page.fill('dialog textarea', text);
  await page.click('dialog button:text-is("Plan")');
};

describe.skipIf(!hasBrowser)('a confirmation', { timeout: 180_000 }, () => {
  it('terminates and replaces no more than its plan has shown, although the revision is the same', async () => {
    const plane = await startLocalPlane({ strict: false });
    const Updating = { Checkpoints: [{ At: '25%', Wait: 'approval' }] };
    const web = (ImageId: string) => cattle('web', 4, { run: { ImageId }, properties: { Updating } });
    const Track = [{ Metric: { Namespace: 'Api', Name: 'Sessions', Stat: 'Sum' }, PerInstance: 100 }];
    const api = cattle('api', 3, { properties: { Scaling: { Min: 2, Max: 10, Track } } });
    await plane.api('Group.CommitGroups', { Specs: [api, web('ami-0abc')] });
    await plane.clock.advance(300_000);
    const sent: object[] = [];
    const { page, inTurn, advance } = await openConsole(plane, 0, (params) => {
      sent.push(params);
      return params;
    });
    const described = (ID: string) => inTurn(() => plane.api('Group.DescribeGroup', { ID }));

    await page.click('.band:has-text("api")');
    await page.click('text=Scale…');
    await page.keyboard.type('2');
    await page.waitForSelector('dialog button[type=submit]:enabled');
    await inTurn(() => plane.api('Group.SetSize', { ID: 'api', Size: 9, Confirm: true }));
    await advance(120);
    await page.click('dialog button[type=submit]');
    await page.waitForSelector(STALE);
    await page.waitForSelector('dialog .plan:has-text("Terminating 7 instances")');
    expect(await described('api')).toMatchObject({ Revision: 1, Declared: 9 });
    await page.keyboard.press('Escape');

    await inTurn(() => plane.api('Group.CommitGroup', { Spec: web('ami-0def') }));
    await advance(300);
    await page.click('.rail a:has-text("web")');
    const other = await page.context().newPage();
    await other.goto(page.url());
    await page.click('text=Roll back…');
    await page.waitForSelector('dialog .plan:has-text("on 1 instances")');
    await other.dblclick('button:text-is("Approve")');
    await other.waitForSelector('.note.is-done');
    expect(sent.filter((params) => 'Checkpoint' in params)).toMatchObject([{ Revision: 2, Checkpoint: 0 }]);
    await advance(600);
    await page.fill('dialog input', 'web');
    await page.click('dialog button[type=submit]');
    await page.waitForSelector(STALE);
    expect(await described('web')).toMatchObject({ Revision: 2 });
  });

  it('follows a plan whose errors have their own lines, and ends in a short message', async () => {
    const plane = await startLocalPlane();
    const { page, inTurn, advance } = await openConsole(plane);
    const example = readFileSync(join(ROOT, 'examples/tasks/pet-zone.yaml'), 'utf8');
    const quoted = async () => {
      await page.waitForSelector('.plan-word:not(:has-text("Planning"))', { state: 'attached' });
      return page.locator('.issues pre').allTextContents();
    };
    await page.click('.empty button');
    await plan(page, 'groups: [');
    await page.waitForSelector('.issues:has-text("The check has stopped")');
    await plan(page, example.replace('t3.small', 't3.smal'));
    expect(await quoted()).toEqual([expect.stringContaining('InstanceType: t3.smal')]);
    expect(await page.textContent('.issues code')).toMatch(/RunInstancesInput.InstanceType$/);
    await plan(page, example);
    await page.click('dialog button:text-is("Commit")');
    expect(await page.textContent('.note.is-done')).not.toContain(';');
    await advance(300);
    await page.keyboard.press('p');
    await plan(page, example.replace(/(Volumes:\s+)\w+/, '$1renamed'));
    expect(await quoted()).toEqual([expect.stringMatching(/^renamed:/)]);
    await page.keyboard.press('Escape');

    await page.click('.band');
    const ID = (await page.textContent('.group-title h1')) ?? '';
    await inTurn(() => plane.api('Group.Destroy', { ID }));
    await advance(600);
    await page.waitForSelector(`h1:text-is("No group ${ID}")`);
    expect(await page.textContent('main')).toMatch(/billed.*unused.*vol-/);
    await checkLooks(page, 'destroyed');
  });
});

import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { startLocalPlane } from '../../../support/local-plane.js';
import { cattle } from '../../../support/scenario/scenario-specs.js';
import { hasBrowser } from '../support/browser.js';
import { checkLooks, openConsole } from '../support/plane-console.js';

const web = (ImageId: string, properties = {}) =>
  cattle('web', 2, { run: { ImageId }, properties: { Repair: { Grace: '5m' }, ...properties } });

const opened = async () => {
  const plane = await startLocalPlane({ strict: false });
  await plane.api('Group.CommitGroup', { Spec: web('ami-0abc') });
  await plane.clock.advance(300_000);
  const { page, inTurn } = await openConsole(plane);
  await page.click('.band');
  const described = () => inTurn(() => plane.api('Group.DescribeGroup', { ID: 'web' }));
  return { plane, page, inTurn, described };
};

const planEdit = async (page: Page, from: string, to: string) => {
  await page.click('text=Edit spec…');
  await page.waitForSelector('.plan-word:text-is("changes nothing")');
  await page.fill('dialog textarea', (await page.inputValue('dialog textarea')).replace(from, to));
  await page.click('dialog button:text-is("Plan")');
  await page.waitForSelector('.plan-word:text-is("changes 1 group")');
};

const STALE = 'dialog .note:has-text("Review the new plan")';

describe.skipIf(!hasBrowser)('the plans of a real control plane', { timeout: 180_000 }, () => {
  it('plans an edit again after somebody else has released, and commits only that plan', async () => {
    const { plane, page, inTurn, described } = await opened();
    await planEdit(page, '"5m"', '"6m"');
    await inTurn(() => plane.api('Group.CommitGroups', { Specs: [web('ami-0def')], Edited: true }));
    await page.click('dialog button:text-is("Commit")');
    await page.waitForSelector(STALE);
    expect(await described()).toMatchObject({ Revision: 2, Images: ['ami-0def'] });
    await page.waitForSelector('dialog .plan:has-text("Undoes the edit") time');
    await checkLooks(page, 'stale-plan');
    await page.click('dialog button:text-is("Commit")');
    await page.waitForSelector('dialog', { state: 'detached' });
    expect(await described()).toMatchObject({ Revision: 3, Images: ['ami-0abc'] });

    await planEdit(page, '"6m"', '"7m"');
    expect(await page.textContent('dialog .plan')).not.toContain('Undoes');
    await page.click('dialog button:text-is("Cancel")');
    await page.setViewportSize({ width: 360, height: 640 });
    await planEdit(page, 't3.small', 't3.large');
    expect(await page.$eval('dialog', (it) => it.scrollWidth - it.clientWidth)).toBe(0);
    expect((await page.locator('.plan-first').boundingBox())?.y).toBeLessThan(600);
  });

  it('plans a scale, a restart, a replacement and a rollback again after a scale', async () => {
    const { plane, page, inTurn, described } = await opened();
    const openers = [
      () => page.click('text=Restart…'),
      async () => {
        await page.click('button.cell.is-healthy');
        await page.click('text=Replace…');
      },
      async () => {
        await page.click('[role=tab]:text-is("Revisions")');
        await page.click('[aria-label="Roll back to revision 1"]');
      },
      () => page.click('text=Scale…'),
    ];
    await inTurn(() =>
      plane.api('Group.CommitGroup', { Spec: web('ami-0abc', { Repair: { Grace: '9m' } }) }),
    );
    for (const [index, open] of openers.entries()) {
      await open();
      await page.fill('dialog input', index === 3 ? '9' : 'web');
      await page.waitForSelector('dialog button[type=submit]:enabled');
      await inTurn(() => plane.api('Group.SetSize', { ID: 'web', Size: 3 + index }));
      await page.click('dialog button[type=submit]');
      await page.waitForSelector(STALE);
      expect(await described()).toMatchObject({ Revision: 3 + index, Declared: 3 + index });
      await page.keyboard.press('Escape');
    }
  });

  it('shows the image in force after a rollback', async () => {
    const { plane, page, inTurn } = await opened();
    await inTurn(async () => {
      await plane.api('Group.Freeze', { ID: 'web', Reason: 'no instance gets the release' });
      await plane.api('Group.CommitGroup', { Spec: web('ami-0bad') });
      await plane.clock.advance(60_000);
      await plane.api('Group.Rollback', { ID: 'web' });
      await plane.api('Group.Thaw', { ID: 'web' });
      await plane.clock.advance(300_000);
    });
    await page.waitForSelector('.group-head:has-text("revision 3"):has-text("ami-0abc")');
    expect(await page.textContent('.rollout .changes')).toContain('ami-0bad → ami-0abc');
    expect(await page.textContent('.rollout')).toMatch(/rolled back.*a user rolled revision 2 back/);
    expect(await page.textContent('.rollout')).not.toMatch(/superseded|0 of/);
    await checkLooks(page, 'rolled-back');
  });
});

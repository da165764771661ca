import { once } from 'node:events';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { plans, scalePlan, spec } from '../support/answers.js';
import { hasBrowser, shoot } from '../support/browser.js';
import { opened } from '../support/opened.js';

const focused = (page: Page) =>
  page.evaluate(() => {
    const { id, tagName, textContent } = document.activeElement ?? document.body;
    return id || (tagName === 'BUTTON' ? textContent : tagName);
  });

const drop = async (page: Page, text: string) => {
  const dataTransfer = await page.evaluateHandle((content) => {
    const transfer = new DataTransfer();
    transfer.items.add(new File([content], 'web.yaml'));
    return transfer;
  }, text);
  await page.dispatchEvent('main', 'drop', { dataTransfer });
};

/** Holds the server's answers back until `release`. */
const gate = () => {
  const released = new AbortController();
  return { held: once(released.signal, 'abort'), release: () => released.abort() };
};

const smallest = (page: Page, selector: string, property: 'fontSize' | 'height') =>
  page.$$eval(
    selector,
    (all, name) => Math.min(...all.map((it) => Number.parseFloat(getComputedStyle(it)[name]))),
    property,
  );

describe.skipIf(!hasBrowser)("the page's dialogs, by keyboard and on a phone", () => {
  const { open, server } = opened();

  it('reach both lists of a comparison by Tab, and the filter from the revisions', async () => {
    const page = await open('checkpoint');
    await page.click('[role=tab]:text-is("Revisions")');
    await page.click('[aria-label="Diff of revision 3"]');
    await page.waitForSelector('dialog select');
    for (const _ of ['From', 'To']) {
      await page.keyboard.press('Tab');
      expect(await focused(page)).toBe('SELECT');
    }
    await page.keyboard.press('Escape');
    await page.keyboard.press('/');
    expect(await focused(page)).toBe('event-filter');
  });

  it('replace the size with what is typed, and answer an Enter that precedes the plan', async () => {
    const page = await open('leader');
    const { held, release } = gate();
    server().answer(async (action) => {
      await held;
      return scalePlan(action.kind === 'scale' ? action.size : 0);
    });
    const scales = () => server().actions.filter((action) => action.kind === 'scale' && !action.pretend);
    await page.click('text=Scale…');
    await page.keyboard.type('5');
    expect(await page.inputValue('dialog input')).toBe('5');
    await page.keyboard.press('Enter');
    release();
    await page.waitForSelector('dialog:has-text("Adding 2 instances"):has-text("press Enter again")');
    expect(scales()).toEqual([]);
    await page.keyboard.press('Enter');
    await page.waitForSelector('.note');
    expect(scales()).toMatchObject([{ size: 5 }]);
  });

  it('keep the focus on Plan while a pasted config is planned', async () => {
    const page = await open('fleet');
    const { held, release } = gate();
    server().answer(() => held.then(() => plans(0)));
    await page.keyboard.press('p');
    await page.fill('textarea', 'groups: {}');
    await page.dispatchEvent('textarea', 'paste');
    await page.waitForSelector('text=Planning…');
    await page.keyboard.press('Tab');
    expect(await focused(page)).toBe('Plan');
    release();
    await page.waitForSelector('.diff');
    await page.keyboard.press('Enter');
    await expect.poll(() => server().actions).toHaveLength(2);
    expect(await focused(page)).toBe('Plan');
  });

  it('keep the edits of a dropped file, return to the file, and refuse an empty one', async () => {
    const page = await open('fleet');
    server().answer(() => plans(0));
    const editor = () => page.inputValue('dialog textarea');
    await drop(page, '');
    await page.waitForSelector('.note.is-failed:has-text("is empty")');
    expect(await page.locator('dialog').count()).toBe(0);

    await drop(page, 'the file');
    await page.fill('dialog textarea', 'my edit');
    for (const reopen of [() => page.keyboard.press('p'), () => drop(page, 'the file')]) {
      await page.keyboard.press('Escape');
      await reopen();
      expect(await editor()).toBe('my edit');
    }
    await page.click('text=Discard edits');
    expect(await editor()).toBe('the file');
    await page.fill('dialog textarea', 'my edit');
    await drop(page, 'the changed file');
    await expect.poll(editor).toBe('the changed file');
  });

  it('have readable text and large buttons on a phone, and explain every word', async () => {
    const page = await open('failed', { viewport: { width: 360, height: 800 } });
    server().answer((action) =>
      action.kind === 'spec' ? { ok: true, result: { kind: 'spec', text: spec('ami-0abc', 8) } } : plans(0),
    );
    await page.click('text=Edit spec…');
    await page.locator('.diff').scrollIntoViewIfNeeded();
    await shoot(page, 'plan-phone');
    for (const text of ['.command code', '.diff'])
      expect(await smallest(page, text, 'fontSize'), text).toBeCloseTo(12, 0);
    expect(await smallest(page, 'dialog .button', 'height')).toBeGreaterThanOrEqual(40);
    await page.keyboard.press('Escape');
    await page.keyboard.press('?');
    await page.waitForSelector('.help');
    expect(await page.locator('.help dt').allTextContents()).toEqual(
      expect.arrayContaining([
        'may be down',
        'converged, in amber',
        'kept',
        'unused',
        'replacement',
        'unverified',
      ]),
    );
  });
});

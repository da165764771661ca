import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import type { ActionResponse } from '../../../../lib/console/protocol.js';
import { plans, spec } from '../support/answers.js';
import { hasBrowser, shoot } from '../support/browser.js';
import { opened } from '../support/opened.js';
import { STORIES } from '../support/stories.js';

const PHONE = { viewport: { width: 360, height: 640 } };
const SPEC: ActionResponse = { ok: true, result: { kind: 'spec', text: spec('ami-0abc', 8) } };

/** Whether a user sees the element's first line, and can click it. */
const isInFront = (page: Page, selector: string) =>
  page.$eval(selector, (it) => {
    const { left, top } = it.getBoundingClientRect();
    return it.contains(document.elementFromPoint(left + 12, top + 12));
  });

describe.skipIf(!hasBrowser)('moving around the page', () => {
  const { open, server, errors } = opened();
  const editSpec = async (page: Page) => {
    server().answer((action) => (action.kind === 'spec' ? SPEC : plans(0)));
    await page.click('text=Edit spec…');
    await page.waitForSelector('dialog .plan');
  };

  it('goes back to the list and forward again, and reloads a group after the skip link', async () => {
    const page = await open('fleet');
    await page.click('.band:has-text("etcd")');
    await page.click('text=Freeze…');
    await page.goBack();
    await page.waitForSelector('.bands');
    expect(await page.locator('dialog').count()).toBe(0);
    await page.goForward();
    await page.waitForSelector('h1:text-is("etcd")');
    await page.press('.skip', 'Enter');
    expect(await page.evaluate('document.activeElement.id')).toBe('main');
    await page.reload();
    await page.waitForSelector('h1:text-is("etcd")');
  });

  it('acts and follows its own group in each of eight tabs, also after the newest is closed', async () => {
    const first = await open('leader');
    const tabs = [first];
    for (let count = 1; count < 8; count += 1) {
      const tab = await first.context().newPage();
      await tab.goto(`${server().url}/#/group/workers`);
      await tab.waitForSelector('h1:text-is("workers")');
      tabs.push(tab);
    }
    await first.click('text=Freeze…');
    await first.fill('dialog input', 'a test');
    await first.keyboard.press('Enter');
    await first.waitForSelector('.note.is-done');
    expect(await first.textContent('h1')).toBe('managers');

    const opens = server().streamsOpened();
    await tabs.pop()?.close();
    await expect.poll(() => server().streamsOpened()).toBeGreaterThan(opens);
    const told = STORIES.leader?.scene.messages('workers').find(({ kind }) => kind === 'group');
    if (told?.kind !== 'group') throw new Error('the story has no workers');
    server().tell({ kind: 'group', group: { ...told.group, instances: 77 } });
    for (const tab of tabs.slice(1)) await tab.waitForSelector('.figure dd:text-is("77")');
    expect(await first.textContent('h1')).toBe('managers');
    expect(errors).toEqual([]);
  });

  it('shows an action as pending, and then its timeout, in the dialog', async () => {
    const page = await open('leader', { before: (opening) => opening.clock.install() });
    server().answer(() => new Promise(() => {}));
    await page.click('text=Freeze…');
    await page.fill('dialog input', 'a test');
    await page.keyboard.press('Enter');
    await page.waitForSelector('dialog .pending');
    expect(await page.isDisabled('dialog button[type=submit]')).toBe(true);
    await page.clock.fastForward(91_000);
    await page.waitForSelector('dialog .note.is-failed:has-text("may still take effect")');
    expect(await page.inputValue('dialog input')).toBe('a test');
  });

  it("opens a spec at its start, and shows a failed commit's error in front on a phone", async () => {
    const page = await open('leader', PHONE);
    await editSpec(page);
    const editor = await page.$eval('textarea.source', (it) => [it.scrollTop, it.clientHeight > 300]);
    expect(editor).toEqual([0, true]);
    server().answer(() => ({
      ok: false,
      error: { code: 'NotSigned', message: 'needs signatures', issues: [] },
    }));
    await page.click('dialog button:text-is("Commit")');
    await page.waitForSelector('.note');
    await shoot(page, 'commit-failed-phone');
    expect(await isInFront(page, '.note')).toBe(true);
  });

  it('keeps a draft through a restart of Holdfast', async () => {
    const page = await open('leader');
    await editSpec(page);
    await page.fill('dialog textarea', 'my work');
    const hello = STORIES.leader?.scene.messages(undefined).find(({ kind }) => kind === 'hello');
    if (hello?.kind !== 'hello') throw new Error('the story has no hello');
    const reloaded = page.waitForEvent('load');
    server().tell({ ...hello, token: 'of the next process' });
    await reloaded;
    expect(await page.inputValue('dialog textarea')).toBe('my work');
  });

  it('forgets cancelled input, and shows a draft only for its own group', async () => {
    const page = await open('leader');
    await editSpec(page);
    await page.fill('dialog textarea', 'a shrink');
    await page.keyboard.press('Escape');
    await page.keyboard.press('p');
    expect(await page.inputValue('dialog textarea')).toBe('');
    await page.keyboard.press('Escape');
    await page.click('text=Edit spec…');
    await page.waitForSelector('.plan-word:text-is("your earlier draft")');
    expect(await page.isDisabled('dialog button:text-is("Commit")')).toBe(true);
    await page.click('dialog button:text-is("Cancel")');
    await editSpec(page);
    expect(await page.inputValue('dialog textarea')).toBe(spec('ami-0abc', 8));
    await page.keyboard.press('Escape');
    await page.fill('#event-filter', 'gone');
    await page.click('.rail a:has-text("workers")');
    await page.waitForSelector('h1:text-is("workers")');
    expect(await page.inputValue('#event-filter')).toBe('');
  });

  it('opens the faults and the events on the screen of a phone, and explains "converged"', async () => {
    const page = await open('leader', PHONE);
    server().tell({ kind: 'faults', faults: { zones: [], active: [], cutOff: ['i-1', 'i-2'] } });
    await page.waitForSelector('.bar button:has-text("Faults 2")');
    expect(await page.evaluate('document.documentElement.scrollWidth - innerWidth')).toBe(0);
    await page.click('button.cell');
    await page.click('text=Show events');
    await expect.poll(() => isInFront(page, '.side .tabs')).toBe(true);
    await page.click('.bar button:has-text("Faults")');
    await expect.poll(() => isInFront(page, '.faults h2')).toBe(true);
    await shoot(page, 'faults-phone');
    await page.click('text=Remove all');
    await page.click('[aria-label="Help and shortcuts"]');
    expect(await page.textContent('dialog')).toContain('convergedEvery declared instance');
  });
});

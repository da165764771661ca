import { describe, expect, it } from 'vitest';
import { axeViolations, hasBrowser, shoot } from '../support/browser.js';
import { opened } from '../support/opened.js';
import { NOW } from '../support/scenes.js';
import { STORIES } from '../support/stories.js';

describe.skipIf(!hasBrowser)('the page under frequent updates', () => {
  const { open, server, errors } = opened();

  it('reconnects after two missed heartbeats, and not before', async () => {
    // The clock is paused, so that real time does not add to the simulated silence.
    const page = await open('leader', { before: (opening) => opening.clock.pauseAt(Date.now() + 3_600_000) });
    await page.waitForSelector('.connection:has-text("live")');
    await page.clock.runFor(30_000);
    const faults = { zones: ['local-1a'], active: [], cutOff: [] };
    server().tell({ kind: 'heartbeat' }, { kind: 'faults', faults });
    await page.waitForSelector('.bar button:text-is("Faults")');
    await page.clock.runFor(30_000);
    expect(server().streamsOpened()).toBe(1);
    await page.clock.runFor(4_000);
    await page.waitForFunction(() => document.querySelector('.connection')?.textContent === 'live');
    expect(server().streamsOpened()).toBe(2);
  });

  it('says that it is stale, and catches up by itself', async () => {
    const page = await open('leader');
    server().breakStreams();
    await page.waitForSelector('.stale-note');
    expect(await page.title()).toBe('Not connected · Holdfast');
    await shoot(page, 'disconnected-dark');
    expect(await axeViolations(page)).toEqual([]);
    server().mend();
    await page.waitForSelector('.stale-note', { state: 'detached', timeout: 10_000 });
    server().tell({ kind: 'trouble', message: 'Throttled' });
    await page.waitForSelector('text=is not responding');
  });

  it('shows what is wrong with two hundred groups at once, and finds one', async () => {
    const page = await open('groups');
    expect(await page.textContent('h1')).toBe('3 groups need attention');
    expect(await page.locator('.row strong').allTextContents()).toEqual([
      ...['api-041', 'worker-077', 'web-120'],
      ...['cache-003', 'cache-053', 'cache-103', 'cache-153'],
    ]);
    // Most of them without scrolling, and all within two screens.
    expect(await page.evaluate('document.documentElement.scrollHeight / innerHeight')).toBeLessThan(2);
    await page.keyboard.press('/');
    await page.keyboard.type('search converged');
    expect(await page.textContent('.group-filter [role=status]')).toBe('40 of 200');
    await page.fill('#group-filter', 'nothing such');
    await page.waitForSelector('text=No group matches');
    await page.fill('#group-filter', 'web-12');
    await page.keyboard.press('Enter');
    expect(await page.evaluate('location.hash')).toBe('');
    await page.keyboard.type('0');
    await page.keyboard.press('Enter');
    await page.waitForSelector('h1:text-is("web-120")');
    expect(await page.locator('.rail li').count()).toBe(1);
    expect(errors).toEqual([]);
  });

  it('scrolls the list of groups to the open one', async () => {
    const page = await open('groups');
    await page.click('.tile:has-text("worker-197")');
    await page.waitForFunction(() => {
      const box = document.querySelector('.rail [aria-current]')?.getBoundingClientRect();
      return box !== undefined && box.top > 0 && box.bottom < innerHeight;
    });
    expect(await page.evaluate('scrollY')).toBe(0);
  });

  it('stays smooth while a thousand instances change', async () => {
    const page = await open('thousand');
    const told = STORIES.thousand?.scene.messages('thousand').find(({ kind }) => kind === 'group');
    if (told?.kind !== 'group') throw new Error('the story tells of no group');
    const { group } = told;
    // Of the thread alone: other work on the machine does not count.
    const session = await page.context().newCDPSession(page);
    await session.send('Performance.enable', { timeDomain: 'threadTicks' });
    const busySeconds = async () => {
      const { metrics } = await session.send('Performance.getMetrics');
      return metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN;
    };
    const before = await busySeconds();
    const updates = 20;
    for (let update = 1; update <= updates; update += 1) {
      const cells = group.cells.map((cell, index) =>
        index % 10 === update % 10
          ? { ...cell, bucket: 'booting' as const, reason: `update ${update}` }
          : cell,
      );
      server().tell({ kind: 'group', group: { ...group, cells, instances: update } });
      await page.waitForSelector(`.figure:has-text("instances") dd:text-is("${update}")`);
    }
    const each = (1_000 * ((await busySeconds()) - before)) / updates;
    console.log(`an update of 1,000 instances takes the page ${each.toFixed(1)} ms`);
    expect(await page.locator('button.cell.is-booting').count()).toBe(100);
    expect(each).toBeLessThan(100);
  });

  it('collapses a rollout into one line, and loads older events', async () => {
    const page = await open('leader');
    const event = (key: number, name: string) => ({
      key: String(key),
      time: NOW - 100_000 + key,
      event: name,
      reason: 'revision 1 to 2: 3 of 3 done',
    });
    const roll = [
      'rollout.started',
      'launch.ordered',
      'instance.launched',
      'instance.healthy',
      'rollout.succeeded',
    ];
    const events = roll.map((name, index) => event(20 + index, name));
    server().tell({ kind: 'events', group: 'managers', events, reset: true });
    await page.waitForFunction(() => document.querySelectorAll('.entry').length === 1);
    expect(await page.textContent('.entry')).toContain('rollout.succeeded');
    expect(await page.textContent('.entry summary')).toBe('5 events');
    await page.click('.entry summary');
    await page.waitForSelector('.several p:has-text("launch.ordered")');
    server().answer(() => ({
      ok: true,
      result: { kind: 'events', events: [event(10, 'group.committed')], all: true },
    }));
    await page.click('text=Show older events');
    await page.waitForSelector('.entry:has-text("group.committed")');
    expect(server().actions).toEqual([{ kind: 'events', group: 'managers', before: '20' }]);
    expect(await page.locator('button.older').count()).toBe(0);
    expect(await axeViolations(page)).toEqual([]);
  });

  it('adapts its layout when the window becomes narrow', async () => {
    const page = await open('checkpoint');
    await page.setViewportSize({ width: 400, height: 800 });
    await page.waitForFunction(() => document.documentElement.scrollWidth <= innerWidth);
  });
});

import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { startLocalPlane } from '../../../support/local-plane.js';
import { PET_ADDRESSES, pets } from '../../../support/scenario/scenario-specs.js';
import { hasBrowser } from '../support/browser.js';
import { checkLooks, openConsole } from '../support/plane-console.js';

const etcd = async () => {
  const plane = await startLocalPlane({ strict: false });
  const instance = { Volumes: { data: { Mount: '/var/lib/etcd', Ebs: { VolumeSize: 20 } } } };
  await plane.api('Group.CommitGroup', { Spec: pets('kv', PET_ADDRESSES, { plugin: 'etcd', instance }) });
  await plane.clock.advance(905_000);
  const [survivor = '', ...dead] = plane.members('kv').map(({ id }) => id);
  return { plane, survivor, dead };
};

const takeStep = async (page: Page, label: string) => {
  await page.click(`.next-steps button:text-is("${label}")`);
  await page.click('dialog button[type=submit]');
  await page.waitForSelector('dialog', { state: 'detached' });
};

describe.skipIf(!hasBrowser)('the page, in an outage of etcd', { timeout: 240_000 }, () => {
  it('says everywhere that the cluster is down, names the dead servers, and leads to the fix', async () => {
    const { plane, survivor, dead } = await etcd();
    for (const id of dead) plane.machines.kill(id);
    // No pass follows the wake yet, so only the console's own check knows of the outage.
    let wakes = 0;
    const { page, inTurn, advance } = await openConsole(plane, 1, ({ Fresh, ...params }) => {
      if (Fresh) wakes += 1;
      return params;
    });
    await page.click('.band:has-text("converged")');
    await page.waitForSelector('[aria-label=Cluster]:has-text("quorum lost")');
    const state = await page.locator('.rail, .group-main').allInnerTexts();
    expect(state.join()).not.toMatch(/converged|(?<!0 of )3 healthy|unknown/);
    expect(await page.textContent('.group-title .status')).toBe('cluster down');
    expect(await page.title()).toBe('kv: cluster down · Holdfast');
    expect(await page.textContent('.counts')).toBe('1 without quorum, 2 unhealthy');
    expect(await page.getAttribute('button.cell.is-no-quorum', 'aria-label')).toContain(survivor);
    expect(await page.textContent('.alarm')).toMatch(new RegExp(`no quorum without ${dead.join('.*')}`));
    await expect.poll(() => wakes).toBe(1);
    expect((await inTurn(() => plane.api('Group.DescribeGroup', { ID: 'kv' }))).Converged).toBe(true);
    await checkLooks(page, 'outage-first');
    await page.click('.bar .name');
    await advance(0);
    expect(await page.textContent('.attention')).toMatch(new RegExp(`no quorum without ${dead.join('.*')}`));
    await page.click('.band:has-text("cluster down")');

    await inTurn(async () => {
      await plane.api('Group.DescribeGroup', { ID: 'kv', Fresh: true });
      await plane.clock.advance(60_000);
    });
    await page.waitForSelector('.alarm[aria-label="quorum lost"]');
    expect(await page.locator('.alarm').count()).toBe(1);
    expect(await page.textContent('.alarm')).toContain(`no server answers on ${dead.join(', ')};`);
    expect(await page.innerText('.next-steps')).toMatch(
      /start each server.*no write is lost.*can lose data/s,
    );
    expect(await page.innerText('.group-main')).not.toContain('unknown');
    await checkLooks(page, 'outage-confirmed');

    expect(await page.locator('text=Scale…').count()).toBe(0);
    await page.click('text=Restart…');
    expect(await page.textContent('dialog .plan')).toContain('starts as soon as the quorum returns');
    await checkLooks(page, 'outage-restart');
    await page.click('dialog button:text-is("Cancel")');
    await page.click('button.cell.is-unhealthy');
    expect(await page.textContent('.instance')).toMatch(/etcd does not answer.*Healthunhealthy/);
    await page.click('button.cell.is-no-quorum');
    expect(await page.innerText('.instance')).not.toMatch(/Standby|Detach/);
    await page.click('text=Replace…');
    expect(await page.textContent('dialog .plan')).toContain('Waiting to replace 1 instance');
    await page.keyboard.press('Escape');

    await page.click('.bar .name');
    await page.waitForSelector('h1:text-is("1 group is down")');
    await checkLooks(page, 'outage-list');
    expect(await page.textContent('.alarm b')).toBe('0 of 3 healthy');
    await takeStep(page, 'Terminate 2 instances…');
    await inTurn(() => plane.clock.advance(300_000));
    await page.click('.band:has-text("converged")');
    await page.waitForSelector('[aria-label=Cluster]:has-text("quorum kept")');
    expect(await page.locator('[aria-label="breaker open"] li').allTextContents()).toEqual([
      expect.stringContaining('the breaker closes by itself'),
    ]);
    expect(await page.locator('text=Override…').count()).toBe(0);
  });

  it('starts the stopped members from the card', async () => {
    const { plane, dead } = await etcd();
    for (const id of dead) plane.cloud.ec2.others.stop(id);
    await plane.clock.advance(180_000);
    const { page, inTurn } = await openConsole(plane);
    await page.click('.band:has-text("cluster down")');
    await takeStep(page, 'Start 2 instances…');
    await inTurn(() => plane.clock.advance(300_000));
    await page.waitForSelector('.group-title:has-text("converged")');
  });

  it('says more than "breaker open" after two terminations, and warns before an override', async () => {
    const { plane, dead } = await etcd();
    for (const id of dead) plane.cloud.ec2.others.terminate(id);
    await plane.until('the breaker opens', async () => {
      const { Breaker } = await plane.api('Group.DescribeGroup', { ID: 'kv' });
      return Breaker !== undefined;
    });
    const { page } = await openConsole(plane);
    await page.click('.band:has-text("cluster down")');
    await page.waitForSelector('.alarm');
    expect(await page.locator('.alarm > .status').allTextContents()).toEqual([
      'cluster down',
      'breaker open',
    ]);
    await checkLooks(page, 'outage-terminated');
    await page.click('text=Override…');
    expect(await page.textContent('dialog')).toMatch(/can lose data.*You lose .*data outside Volumes/);
  });
});

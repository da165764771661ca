import { describe, expect, it } from 'vitest';
import { spec } from '../support/answers.js';
import { axeViolations, hasBrowser, shoot } from '../support/browser.js';
import { opened } from '../support/opened.js';

const focusedLabel = 'document.activeElement.getAttribute("aria-label")';

describe.skipIf(!hasBrowser)('the page, used by an operator', () => {
  const { open, server, errors } = opened();

  it("shows a cell's reason on hover and focus, and moves between cells with the arrow keys", async () => {
    const page = await open('breaker');
    await page.hover('button.cell.is-unhealthy');
    expect(await page.textContent('.tip')).toContain('its engine does not answer');
    await shoot(page, 'tip-dark');
    await page.mouse.move(5, 5);
    await page.focus('button.cell[tabindex="0"]');
    expect(await page.textContent('.tip')).toContain('joined the swarm');
    const first = await page.evaluate(focusedLabel);
    await page.keyboard.press('ArrowRight');
    const second = await page.evaluate(focusedLabel);
    expect(second).not.toBe(first);
    expect(await page.textContent('.tip')).toContain('unhealthy');
    expect(await page.locator('button.cell[tabindex="0"]').count()).toBe(1);
    await page.keyboard.press('Enter');
    await page.waitForSelector('.instance');
    await shoot(page, 'instance-dark');
    expect(await axeViolations(page)).toEqual([]);
    await page.keyboard.press('Escape');
    expect(await page.locator('.instance').count()).toBe(0);
  });

  it('sorts the instance table, and protects an instance without losing the input on a refusal', async () => {
    const page = await open('breaker');
    const column = (number: number) =>
      page.locator(`.instances tbody td:nth-child(${number})`).allTextContents();
    expect((await column(2)).slice(3, 6)).toEqual(['unhealthy', 'unknown', 'healthy']);
    await page.click('.sort:text-is("Address")');
    await page.click('.sort:text-is("Address")');
    expect(await page.textContent('th[aria-sort=descending]')).toBe('Address');
    expect((await column(5)).slice(0, 2)).toEqual(['192.168.4.17', '192.168.4.16']);
    expect((await column(6)).filter((market) => market === 'Spot')).toHaveLength(2);
    expect(await page.locator('button.cell.is-spot').count()).toBe(2);

    const instance = await page.textContent('.instances tbody button');
    await page.click('.instances tbody button');
    expect(await page.textContent('.instance h2')).toBe(instance);
    server().answer(() => ({
      ok: false,
      error: { code: 'InvalidInput', message: 'at most a week', issues: [] },
    }));
    await page.click('text=Protect…');
    expect(await page.isDisabled('dialog button[type=submit]')).toBe(true);
    await page.getByLabel('Reason').fill('<b>report</b>');
    await page.getByLabel('Duration').fill('400h');
    expect(await axeViolations(page)).toEqual([]);
    await page.keyboard.press('Enter');
    await page.waitForSelector('.note:has-text("at most a week")');
    expect(await page.getByLabel('Reason').inputValue()).toBe('<b>report</b>');
    expect(server().actions).toEqual([
      { kind: 'set-aside', group: 'web', instance, as: 'protected', reason: '<b>report</b>', for: '400h' },
    ]);
  });

  it('shows the warning of a replacement before it is confirmed', async () => {
    const page = await open('breaker');
    await page.click('.instances tbody button');
    const warnings = ['it has the last known copy'];
    const plan = { group: 'web', plan: 'Replacing 1 instance', changed: true, destroys: 0, warnings };
    server().answer(() => ({ ok: true, result: { kind: 'plans', plans: [plan] } }));
    await page.click('.instance .buttons button:has-text("Replace")');
    expect(await page.textContent('dialog')).toContain('Replacing 1 instanceit has the last known copy');
    expect(server().actions).toMatchObject([{ kind: 'replace', pretend: true }]);
  });

  it('shows what waits, and offers only to detach or terminate a retained instance', async () => {
    const page = await open('waiting');
    expect(await page.textContent('[aria-label=Waiting]')).toMatch(/window is closed until .*, in 3 d 1 h$/);
    await page.click('button.cell.is-standby');
    const offered = await page.locator('.instance .buttons button').allTextContents();
    expect(offered.filter((label) => label.endsWith('…'))).toEqual(['Detach…', 'Terminate…']);
    await page.click('text=Terminate…');
    expect(await page.textContent('dialog[open]')).toContain('its logs and data are lost');
  });

  it('shows the steps and the changes of a rollout, and approves its checkpoint', async () => {
    const page = await open('checkpoint');
    expect(await page.locator('.steps li').count()).toBe(6);
    expect(await page.textContent('.steps [aria-current]')).toContain('Checkpoint 50% approval');
    expect(await page.textContent('.rollout .changes')).toContain('ImageId ami-0abc → ami-0def');
    await page.dblclick('text=Approve');
    await page.waitForSelector('.note');
    expect(server().actions).toEqual([{ kind: 'resume', group: 'web', revision: 3 }]);
  });

  it('offers a rollback first when a new revision failed, and shows the cause', async () => {
    const page = await open('failed');
    expect(await page.textContent('.rollout .button.main')).toBe('Roll back…');
    expect(await page.textContent('.rollout')).toContain('rollout failed');
    expect(await page.locator('.rollout .next-steps code').allTextContents()).toEqual([
      'holdfast group rollback web',
      expect.stringContaining('get-console-output --instance-id i-0a219072000'),
      'holdfast group resume web',
    ]);
    expect(await page.textContent('.rollout')).toContain('never healthy since its launch');
  });

  it('lists on the fleet page what needs attention, worst first', async () => {
    const page = await open('fleet');
    expect(await page.locator('.attention .alarm-head .status').allTextContents()).toEqual([
      'quorum lost',
      'awaiting approval',
      'evacuation',
    ]);
    expect(await page.textContent('.attention .alarm:last-child')).toContain(
      '<b>power</b> failure; 5 still in the zone',
    );
    await page.click('.attention a:text-is("etcd")');
    await page.waitForSelector('.group-main .attention:has-text("local-1a")');
    expect(await page.textContent('[aria-label="quorum lost"] code')).toBe('holdfast flavor healthy etcd');
    await page.click('.rail-all');
    await page.waitForSelector('.bands');
    const notice = {
      level: 'notice',
      name: 'alarms reach nobody',
      cause: 'no subscription',
      next: [],
    } as const;
    await expect
      .poll(() => {
        server().tell({ kind: 'attention', items: [notice] });
        return page.textContent('.attention');
      })
      .toBe('All groupsalarms reach nobodyno subscription');
  });

  it('keeps the focus in a dialog, closes it by Escape and gives the focus back', async () => {
    const page = await open('breaker');
    await page.focus('text=Override…');
    await page.keyboard.press('Enter');
    await page.waitForSelector('dialog');
    for (let press = 0; press < 8; press += 1) {
      await page.keyboard.press('Tab');
      // After the last field, the browser's own controls get the focus.
      expect(await page.evaluate('document.activeElement.matches("dialog *, body")')).toBe(true);
    }
    await page.keyboard.press('Escape');
    expect(await page.locator('dialog').count()).toBe(0);
    expect(await page.evaluate('document.activeElement.textContent')).toBe('Override…');
  });

  it('moves the focus to the page when the button that opened the dialog is gone', async () => {
    const page = await open('breaker');
    await page.focus('text=Override…');
    await page.keyboard.press('Enter');
    await page.waitForSelector('dialog');
    await page.evaluate("document.querySelector('.alarm .button').remove()");
    await page.keyboard.press('Escape');
    expect(await page.locator('dialog').count()).toBe(0);
    expect(await page.evaluate('document.activeElement.id')).toBe('main');
  });

  it('offers fault injection on the local cloud, but not on AWS', async () => {
    const page = await open('leader');
    await page.keyboard.press('f');
    await page.click('button:text-is("local-1b")');
    await page.click('[aria-label="Remove: no room in local-1b"]');
    await page.click('button:text-is("× 10")');
    await expect
      .poll(() => server().actions)
      .toEqual([
        { kind: 'fill-zone', zone: 'local-1b' },
        { kind: 'remove-fault', id: 1 },
        { kind: 'clock', speed: 10 },
      ]);
    await shoot(page, 'faults-dark');
    expect(await axeViolations(page)).toEqual([]);
    const other = await open('aws');
    expect(await other.locator('text=Faults').count()).toBe(0);
    expect(await other.locator('text=Scale…').isDisabled()).toBe(true);
    await other.click('button.cell');
    expect(await other.getAttribute('a:has-text("Shell")', 'href')).toMatch(
      /^https:\/\/eu-west-1\.console\.aws\.amazon\.com\/systems-manager\/session-manager\/i-/,
    );
  });

  it('filters events by instance, lists revisions and the spec, and shows help', async () => {
    const page = await open('checkpoint', { colorScheme: 'light' });
    const all = await page.locator('.entry').count();
    await page.locator('.entry .link:visible').first().click();
    expect(await page.locator('.entry').count()).toBeLessThan(all);
    server().answer(() => ({ ok: true, result: { kind: 'spec', text: spec('ami-0abc', 8) } }));
    await page.click('[role=tab]:text-is("Revisions")');
    const untried = page.locator('.revision:has(.chip:text-is("untried")) strong');
    // Revision 1 never had a healthy instance either, but it was tried and failed.
    expect(await untried.allTextContents()).toEqual(['Revision 3']);
    expect(await page.locator('.revision:has-text("Revision 2") .changes li').allTextContents()).toEqual([
      'Flavor.Properties.Tags.team added <i>shop</i>',
      'and 2 more',
    ]);
    expect(await page.textContent('.revision:has-text("Revision 1")')).toMatch(
      /failed i-0a219072000.*Redeploy…/,
    );
    await shoot(page, 'revisions-light');
    expect(await axeViolations(page)).toEqual([]);
    await page.keyboard.press('ArrowRight');
    await page.waitForSelector('textarea.spec');
    expect(await axeViolations(page)).toEqual([]);
    await page.keyboard.press('?');
    await page.waitForSelector('dialog');
    await shoot(page, 'help-light');
    expect(await axeViolations(page)).toEqual([]);
    expect(errors).toEqual([]);
  });

  it("shows the caller and whether it is verified, regardless of the caller's name", async () => {
    const page = await open('leader');
    const said = (entry: string) =>
      page.locator(entry).evaluate((it) => {
        const { textContent, title } = it.querySelector('bdi') ?? {};
        return [textContent, title, it.querySelector('bdi + .chip')?.textContent];
      });
    const alice = [
      'assumed-role/Admin/alice',
      'arn:aws:sts::123456789012:assumed-role/Admin/alice',
      'verified',
    ];
    const mallory = '<b>arn:aws:iam::123456789012:root</b> proved';
    expect(await said('.entry:has-text("group.thawed")')).toEqual(alice);
    expect(await said('.entry:has-text("group.frozen")')).toEqual([mallory, '', 'unverified']);
    expect(await said('.entry:has-text("group.committed")')).toEqual([...['groups/web.json', ''], 'upload']);
    expect(await page.locator('.entry:has-text("group.converged") bdi').count()).toBe(0);
    await shoot(page, 'by-dark');
    await page.fill('#event-filter', 'alice');
    expect(await page.locator('.entry').count()).toBe(1);
    await page.click('[role=tab]:text-is("Revisions")');
    expect(await said('.revision:has-text("Revision 2")')).toEqual(alice);
    expect(await said('.revision:has-text("Revision 1")')).toEqual([mallory, '', 'unverified']);
    expect(await page.textContent('.revision:has-text("Revision 3")')).toContain('by s3:groups/web.json');
    expect(await page.locator('.revision-message').allTextContents()).toEqual([
      'Patch <b>OpenSSL</b>\nand restart',
    ]);
    expect(errors).toEqual([]);
  });

  it('switches groups by keyboard, and switches its theme', async () => {
    const page = await open('leader');
    await page.keyboard.press('j');
    await page.waitForSelector('h1:text-is("workers")');
    expect(await page.title()).toBe('workers: converged · Holdfast');
    await page.keyboard.press('g');
    await page.waitForSelector('h1:has-text("converged")');
    expect(await page.title()).toBe('Both groups are converged · Holdfast');
    await page.keyboard.press('t');
    await page.keyboard.press('t');
    expect(await page.evaluate('document.documentElement.dataset.theme')).toBe('light');
  });
});

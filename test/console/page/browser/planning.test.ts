import { describe, expect, it } from 'vitest';
import { plans, refused, scalePlan } from '../support/answers.js';
import { axeViolations, hasBrowser, shoot } from '../support/browser.js';
import { opened } from '../support/opened.js';

describe.skipIf(!hasBrowser)('previews of changes', () => {
  const { open, server } = opened();

  it('rolls back only after its plan was shown and the name typed', async () => {
    const page = await open('failed', { colorScheme: 'light' });
    server().answer((action) =>
      action.kind === 'rollback' && action.pretend
        ? plans(0)
        : { ok: true, result: { kind: 'done', message: 'rolling back' } },
    );
    await page.click('text=Roll back…');
    await page.waitForSelector('dialog');
    const doIt = page.locator('dialog button[type=submit]');
    expect(await doIt.isDisabled()).toBe(true);
    await page.fill('dialog input', 'wep');
    expect(await doIt.isDisabled()).toBe(true);
    await shoot(page, 'question-light');
    expect(await axeViolations(page)).toEqual([]);
    await page.fill('dialog input', 'web');
    await doIt.click();
    await page.waitForSelector('.note');
    expect(server().actions.at(-1)).toEqual({ kind: 'rollback', group: 'web', basedOn: { web: 3 } });
  });

  it('previews a new size before it scales, and forgets it after Escape', async () => {
    const page = await open('leader');
    server().answer((action) =>
      action.kind === 'scale' && action.pretend
        ? scalePlan(action.size)
        : { ok: true, result: { kind: 'done', message: 'scaled' } },
    );
    await page.click('text=Scale…');
    const doIt = page.locator('dialog button[type=submit]');
    await page.waitForSelector('dialog:has-text("Noop")');
    expect(await doIt.isDisabled()).toBe(true);
    await page.fill('dialog input', '5');
    await page.waitForSelector('dialog:has-text("Adding 2 instances")');
    await shoot(page, 'scale-dark');
    expect(await axeViolations(page)).toEqual([]);
    await page.keyboard.press('Escape');
    expect(server().actions.every((action) => action.kind === 'scale' && action.pretend)).toBe(true);
    await page.click('text=Scale…');
    expect(await page.inputValue('dialog input')).toBe('3');
    await page.fill('dialog input', '5');
    await doIt.click();
    await page.waitForSelector('.note');
    expect(server().actions.at(-1)).toEqual({
      kind: 'scale',
      group: 'managers',
      size: 5,
      basedOn: { managers: 3 },
    });
  });

  it('keeps what was typed into a spec, a config and a filter after Escape', async () => {
    const page = await open('leader');
    server().answer((action) =>
      action.kind === 'spec' ? { ok: true, result: { kind: 'spec', text: '{}' } } : plans(0),
    );
    await page.keyboard.press('p');
    await page.fill('textarea', 'groups: {}');
    await page.keyboard.press('Escape');
    await page.click('text=Edit spec…');
    expect(await page.inputValue('dialog textarea')).toBe('{}');
    await page.fill('dialog textarea', '{"my": "work"}');
    await page.keyboard.press('Escape');
    await page.click('text=Edit spec…');
    expect(await page.inputValue('dialog textarea')).toBe('{"my": "work"}');
    await page.click('text=Discard edits');
    expect(await page.inputValue('dialog textarea')).toBe('{}');
    await page.keyboard.press('Escape');
    await page.keyboard.press('p');
    expect(await page.inputValue('dialog textarea')).toBe('groups: {}');
    await page.keyboard.press('Escape');
    await page.fill('#event-filter', 'gone');
    await page.keyboard.press('Escape');
    expect(await page.inputValue('#event-filter')).toBe('gone');
  });

  it('compares revisions line by line, in the selected time zone', async () => {
    const page = await open('checkpoint', { timezoneId: 'Asia/Kolkata' });
    server().answer((action) => ({
      ok: true,
      result: {
        kind: 'spec',
        text: action.kind === 'spec' && action.revision === 2 ? 'a: 1\nb: 2\n' : 'a: 1\nb: 3\n',
      },
    }));
    await page.click('[role=tab]:text-is("Revisions")');
    expect(await page.textContent('.revisions')).toContain('2026-03-01 19:29:20');
    await page.click('.clock');
    expect(await page.textContent('.revisions')).toContain('2026-03-01 13:59:20');
    expect(await page.textContent('.clock')).toContain('UTC');
    await page.click('[aria-label="Diff of revision 3"]');
    await page.waitForSelector('.diff');
    await shoot(page, 'compare-dark');
    expect(await axeViolations(page)).toEqual([]);
    expect(await page.textContent('dialog .diff-removed')).toContain('b: 2');
    expect(await page.textContent('dialog .diff-added')).toContain('b: 3');
    await page.selectOption('dialog select >> nth=0', '1');
    await page.waitForSelector('text=The specs are the same');
    expect(server().actions.filter(({ kind }) => kind === 'spec')).toHaveLength(4);
  });

  it('plans a config before it commits it', async () => {
    const page = await open('fleet');
    const error = { code: 'ConfirmationNeeded', message: 'terminates 6 instances at once', issues: [] };
    server().answer((action) =>
      action.kind === 'commit' && !action.confirm ? { ok: false, error } : plans(6),
    );
    await page.keyboard.press('p');
    await page.fill('textarea', '{"groups": {}}');
    await page.click('dialog button:text-is("Plan")');
    await page.waitForSelector('.diff');
    await shoot(page, 'plan-dark');
    expect(await page.textContent('dialog .diff-added')).toContain('2');
    expect(await axeViolations(page)).toEqual([]);
    await page.click('dialog button:text-is("Commit")');
    await page.waitForSelector('dialog:has-text("Commit anyway?"):has-text("terminates 6 instances")');
    await page.fill('dialog input', 'web');
    await page.click('dialog button[type=submit]');
    await page.waitForSelector('.note');
    expect(server().actions.at(-1)).toEqual({
      kind: 'commit',
      text: '{"groups": {}}',
      confirm: true,
      basedOn: { web: 3 },
    });
  });

  it('shows every error in a config with its position', async () => {
    const page = await open('fleet', { colorScheme: 'light' });
    server().answer(() => refused);
    await page.keyboard.press('p');
    await page.fill('textarea', '{\n  "Sise": 3\n}');
    await page.click('dialog button:text-is("Plan")');
    await page.waitForSelector('.issues');
    await shoot(page, 'issues-light');
    expect(await page.locator('.issues li').count()).toBe(2);
    expect(await page.textContent('.issues pre')).toBe('"Sise": 3');
    expect(await axeViolations(page)).toEqual([]);
  });

  it.each(['fleet', 'the plan box'])(
    'plans a file that is dropped onto %s, and commits nothing',
    async (onto) => {
      const page = await open('fleet');
      server().answer(() => plans(0));
      if (onto !== 'fleet') await page.keyboard.press('p');
      const target = onto === 'fleet' ? '.bands' : 'dialog textarea';
      await page.waitForSelector(target);
      const dataTransfer = await page.evaluateHandle(() => {
        const transfer = new DataTransfer();
        transfer.items.add(new File(['groups: {}\n'], 'web.yaml'));
        return transfer;
      });
      await page.dispatchEvent(target, 'dragover', { dataTransfer });
      await page.waitForSelector('.drop:popover-open');
      await shoot(page, `drop-${onto === 'fleet' ? onto : 'box'}`);
      await page.dispatchEvent(target, 'drop', { dataTransfer });
      await page.waitForSelector('.diff');
      expect(await page.locator('.drop').count()).toBe(0);
      expect(await page.inputValue('dialog textarea')).toBe('groups: {}\n');
      expect(server().actions).toEqual([{ kind: 'plan', text: 'groups: {}\n' }]);
    },
  );
});

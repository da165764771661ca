import { describe, expect, it } from 'vitest';
import { startLocalPlane } from '../../../support/local-plane.js';
import { onEc2, petDocument, TWO_VOLUMES } from '../../../support/scenario/pet-data.js';
import { hasBrowser } from '../support/browser.js';
import { checkLooks, openConsole } from '../support/plane-console.js';

const withPet = async () => {
  const plane = await startLocalPlane({ strict: false });
  await plane.api('Group.CommitGroup', { Spec: petDocument({ volumes: TWO_VOLUMES }) });
  await plane.clock.advance(900_000);
  const opened = await openConsole(plane);
  const { page } = opened;
  await page.click('.band');
  await page.waitForSelector('.snapshot-sets li:has-text("scheduled")');
  const attached = () => plane.cloud.ec2.volumes().filter(({ attachment }) => attachment);
  const submit = async () => {
    await page.fill('dialog input', 'db');
    await page.click('dialog button[type=submit]');
  };
  return {
    ...opened,
    plane,
    attached,
    attachedIds: () => attached().map(({ id }) => id),
    submit,
    confirm: async () => {
      await submit();
      await page.waitForSelector('dialog', { state: 'detached' });
    },
  };
};

const RESTORED = '.note.is-done:has-text("main has the restored volumes")';
const RESTORE_SCHEDULED = '.snapshot-sets li:has-text("scheduled") button';

describe.skipIf(!hasBrowser)("a pet's data on the page", { timeout: 240_000 }, () => {
  it('is restored with a visible end, and returns to any of its volumes', async () => {
    const { plane, page, advance, attached, attachedIds, confirm } = await withPet();
    const original = attachedIds();
    const take = async () => {
      await page.click('text=Take snapshot…');
      await Promise.all([page.waitForResponse('**/act'), page.click('dialog button[type=submit]')]);
      await advance(10);
    };
    const finish = async () => {
      await confirm();
      await advance(600);
      await page.waitForSelector(RESTORED);
    };

    await take();
    await page.waitForSelector('.note.is-done:has-text("the snapshot of 1 pet has begun")');
    await advance(600);
    const restore = page.locator('.snapshot-sets li:has-text("manual") button');
    const shown = await page.locator('.snapshot-sets li:has-text("manual") .code').allTextContents();
    await restore.click();
    expect(await page.textContent('dialog .plan')).toMatch(
      new RegExp(
        `/srv of main returns to the data of.*/wal of main.*stays on ${original[0]}.*is terminated at once`,
      ),
    );
    await checkLooks(page, 'snapshots-restore');
    await confirm();
    expect(await page.textContent('.notes')).toBe('Restoring main of db…');
    const starting = page.locator('[aria-label=Restores] :text("restored, and starting")');
    for (let step = 0; step < 20 && (await starting.count()) === 0; step += 1) await advance(5);
    expect(await page.textContent('.alarm[aria-label=restoring]')).toContain('main has the data of');
    await checkLooks(page, 'restore-starting');
    await page.waitForSelector(RESTORED);
    await advance(600);
    expect(await page.textContent('[aria-label=Restores] .status')).toBe('restored');
    expect(attached().map(({ snapshot }) => snapshot)).toEqual(shown.slice(0, 2));
    const volumes = page.locator('section[aria-label=Volumes]');
    expect(await volumes.textContent()).not.toMatch(/unused|delete-volume/);
    expect(await volumes.textContent()).toMatch(new RegExp(`from ${shown[0]} of \\d`));

    const restored = attachedIds();
    await page.click('[aria-label="Undo the restore of main"]');
    expect(await page.textContent('dialog')).toMatch(
      /Undo: return main to its data of \d.*has the writes until/,
    );
    await finish();
    expect(attachedIds()).toEqual(original);
    await page.click('[aria-label="Redo the restore of main"]');
    expect(await page.textContent('dialog .plan')).toContain(`${restored[0]}, which began as ${shown[0]}`);
    await finish();

    await page.click('.snapshot-sets button');
    await finish();
    expect(new Set(await volumes.locator('tr:has-text("vol-") .volume-data').allTextContents()).size).toBe(5);
    await volumes.scrollIntoViewIfNeeded();
    await checkLooks(page, 'snapshots');
    await page.click(`[aria-label="Return main to ${original[1]}"]`);
    await finish();
    expect(attachedIds()).toEqual(original);

    plane.faults.add(onEc2('deny', 'CreateSnapshots'));
    await take();
    await page.waitForSelector('dialog .note.is-failed:has-text("no snapshot was taken of main")');
  });

  it('stays as it is after a failed, a cancelled or a stale restore', async () => {
    const { plane, page, inTurn, advance, attachedIds, submit, confirm } = await withPet();
    const original = attachedIds();
    plane.faults.add(onEc2('deny', 'CreateVolume'));
    await page.click(RESTORE_SCHEDULED);
    await confirm();
    await advance(60);
    await page.waitForSelector('.note.is-failed:has-text("the restore of main has failed")');
    expect(await page.textContent('.alarm[aria-label="restore failed"]')).toContain('CreateVolume');
    expect(await page.textContent('[aria-label=Restores] .status')).toBe('failed');
    await checkLooks(page, 'restore-failed');
    plane.faults.clear();

    await inTurn(() => plane.api('Group.Freeze', { ID: 'db', Reason: 'an audit' }));
    await page.click(RESTORE_SCHEDULED);
    await confirm();
    await advance(60);
    await page.reload();
    await page.click('button:text-is("Thaw")');
    expect(await page.textContent('dialog')).toMatch(/restore of main from snap-.*begins at the thaw/);
    await page.keyboard.press('Escape');
    expect(await page.textContent('.group-title')).not.toContain('converged');
    await checkLooks(page, 'restore-frozen');
    await page.click('text=Cancel the restore of main…');
    await confirm();
    await advance(60);
    await page.click('button:text-is("Thaw")');
    await page.waitForSelector('.note.is-done:has-text("thawed")');
    await advance(600);
    expect(attachedIds()).toEqual(original);

    await page.click(RESTORE_SCHEDULED);
    await page.waitForSelector('dialog .plan');
    const From = [(await page.textContent('.snapshot-sets .code')) ?? ''];
    await inTurn(() => plane.api('Volume.Restore', { ID: 'db', From }));
    await advance(600);
    const others = attachedIds();
    await submit();
    await page.waitForSelector('dialog .note:has-text("Review the new plan")');
    expect(await page.textContent('dialog .plan')).toContain(`stays on ${others[0]}`);
    await advance(600);
    expect(attachedIds()).toEqual(others);
  });
});

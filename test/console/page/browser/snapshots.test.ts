import { expect, it } from 'vitest';
import { startLocalPlane } from '../../../support/local-plane.js';
import { onEc2, petDocument, TWO_VOLUMES } from '../../../support/scenario/pet-data.js';
import { hasBrowser } from '../support/browser.js';
import { checkLooks, openConsole } from '../support/plane-console.js';

it.skipIf(!hasBrowser)(
  "takes a pet's snapshot, restores it after the CLI's question, and undoes that",
  async () => {
    const plane = await startLocalPlane({ strict: false });
    await plane.api('Group.CommitGroup', { Spec: petDocument({ volumes: TWO_VOLUMES }) });
    await plane.clock.advance(900_000);
    const { page, inTurn } = await openConsole(plane);
    const advance = (seconds: number) => inTurn(() => plane.clock.advance(seconds * 1000));
    const attached = () => plane.cloud.ec2.volumes().filter(({ attachment }) => attachment);
    const original = attached().map(({ id }) => id);
    const take = async () => {
      await page.click('text=Take snapshot…');
      await Promise.all([page.waitForResponse('**/act'), page.click('dialog button[type=submit]')]);
      await advance(10);
    };
    const confirm = async () => {
      await page.fill('dialog input', 'db');
      await page.click('dialog button[type=submit]');
      await page.waitForSelector('.note.is-done:has-text("has begun")');
      await advance(600);
    };

    await page.click('.band');
    await page.waitForSelector('.snapshot-sets li:has-text("scheduled")');
    await take();
    await page.waitForSelector('.note.is-done:has-text("the snapshot of 1 pet has begun")');
    await advance(600);
    const restore = page.locator('.snapshot-sets li:has-text("manual") button');
    await restore.scrollIntoViewIfNeeded();
    await checkLooks(page, 'snapshots');
    const shown = await page.locator('.snapshot-sets li:has-text("manual") .code').allTextContents();

    await restore.click();
    expect(await page.textContent('dialog .plan')).toMatch(
      new RegExp(
        `/srv of main returns to the data of.*/wal of main.*stays on ${original[0]}.*is terminated at once`,
      ),
    );
    await checkLooks(page, 'snapshots-restore');
    await confirm();
    expect(attached().map(({ snapshot }) => snapshot)).toEqual(shown.slice(0, 2));

    await page.click('text=Undo the restore of main…');
    await confirm();
    expect(attached().map(({ id }) => id)).toEqual(original);

    plane.faults.add(onEc2('deny', 'CreateSnapshots'));
    await take();
    await page.waitForSelector('dialog .note.is-failed:has-text("no snapshot was taken of main")');
  },
  240_000,
);

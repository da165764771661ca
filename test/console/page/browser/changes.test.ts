import { describe, expect, it } from 'vitest';
import type { GroupDetail } from '../../../../lib/console/protocol.js';
import { hasBrowser } from '../support/browser.js';
import { opened } from '../support/opened.js';
import {
  blocked,
  cellsOf,
  detailOf,
  NOW,
  progressing,
  rolloutOf,
  scene,
  summaryOf,
} from '../support/scenes.js';

describe.skipIf(!hasBrowser)('the page, after a commit', () => {
  const { open, server } = opened();
  const show = (changes: Partial<GroupDetail>) => {
    const cells = cellsOf(['healthy']);
    const details = [detailOf(summaryOf('web', cells, changes), cells, changes)];
    return open('empty', { before: async () => server().play(scene({ details })) });
  };

  it('shows a closed window in the overview, and once on the page of its group', async () => {
    const [why, until] = ['its maintenance window is closed', NOW + 3_600_000];
    const page = await show({
      state: progressing('rolling', 'revision 2: 0 of 1 done'),
      waits: [{ what: 'replace 1', why, until }],
      rollout: rolloutOf({ waitsFor: `on hold: ${why}`, until }),
    });
    expect(await page.textContent('.band .why')).toContain(`${why} until`);
    await page.click('.band');
    await page.waitForSelector('.rollout');
    expect((await page.textContent('main'))?.split(why)).toHaveLength(2);
  });

  it("shows a failed commit's message, with its direction controls written out", async () => {
    const page = await show({
      ...blocked('web', 'rollout failed', 'no boot'),
      failedMessage: 'New\u202e image',
    });
    expect(await page.textContent('.attention')).toContain('New\\u202e image');
  });

  it('rolls back to the default target without naming it', async () => {
    const revision = { revision: 1, configHash: 'a', at: NOW, origin: 'api', current: false, steady: false };
    const page = await show({ revisions: [{ ...revision, isRollbackTarget: true }] });
    await page.click('.band');
    await page.click('button:has-text("Revisions")');
    await page.click('[aria-label="Roll back to revision 1"]');
    await page.waitForSelector('dialog[open]');
    expect(server().actions.at(-1)).toEqual({ kind: 'rollback', group: 'web', pretend: true });
  });
});

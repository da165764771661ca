import { describe, expect, it } from 'vitest';
import { axeViolations, hasBrowser, shoot } from '../support/browser.js';
import { opened } from '../support/opened.js';
import { STORIES } from '../support/stories.js';

const DESK = { width: 1440, height: 900 };
const LOOKS = [
  { look: 'phone', colorScheme: 'dark', viewport: { width: 360, height: 800 } },
  { look: 'dark', colorScheme: 'dark', viewport: DESK },
  { look: 'light', colorScheme: 'light', viewport: DESK },
] as const;

describe.skipIf(!hasBrowser)('the page in a browser', () => {
  const { open, errors } = opened();

  it.each(Object.keys(STORIES))(
    'shows %s completely, readably and without errors: on a phone, dark and light',
    async (name) => {
      const page = await open(name, { viewport: LOOKS[0].viewport });
      for (const { look, colorScheme, viewport } of LOOKS) {
        await page.setViewportSize(viewport);
        await page.emulateMedia({ colorScheme });
        await page.waitForTimeout(150);
        await shoot(page, `${name}-${look}`);
        expect(errors, look).toEqual([]);
        expect(
          await page.evaluate('document.documentElement.scrollWidth - innerWidth'),
          look,
        ).toBeLessThanOrEqual(0);
        expect(await axeViolations(page), look).toEqual([]);
      }
    },
    300_000,
  );
});

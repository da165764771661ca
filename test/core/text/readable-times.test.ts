import { expect, it } from 'vitest';
import { formatIsoTimesForDisplay } from '../../../lib/core/text/readable-times.js';

it('writes each time of a message in UTC, and changes no other word', () => {
  expect(
    formatIsoTimesForDisplay('frozen before launch 2, from 2026-12-26T23:07:42.180Z to 2027-01-11T00:00:00Z'),
  ).toBe('frozen before launch 2, from 2026-12-26 23:07:42 UTC to 2027-01-11 00:00:00 UTC');
});

import { describe, expect, it } from 'vitest';
import { recursToday } from '../../../../lib/core/scaling/pattern/recurs.js';

/** From yesterday backwards: `x` came, `-` did not, `?` is unknown. A space follows each day of today's weekday. */
const sightings = (text: string) =>
  [...text.replaceAll(' ', '')].map((sign) => (sign === '?' ? undefined : sign === 'x'));

describe('recursToday', () => {
  it.each([
    ['on the second day', 'x'],
    ['after a holiday', '-xxxxxx xxxxxxx'],
    ['after a gap', '????xxx'],
    ['on a Monday', '--xxxxx --xxxxx'],
    ['on the Monday after a Monday off', '--xxxx- --xxxxx'],
    ['once a week', '------x ------x'],
    ['once a week, after a week off', '------- ------x ------x'],
    ['on the third day of a new pattern', 'xx----- ------- -------'],
  ])('expects a step %s', (_, text) => {
    expect(recursToday(sightings(text))).toBe(true);
  });

  it.each([
    ['that came once', 'x------ -------'],
    ['that came once, a week ago', '------x -------'],
    ['on a Saturday', 'xxxxx-- xxxxx--'],
    ['that has failed to come three times', '---xxxx xxxxxxx xxxxxxx'],
    ['that has failed to come on three workdays', '------- --xxxxx --xxxxx'],
    ['without history', '???????'],
  ])('expects no step %s', (_, text) => {
    expect(recursToday(sightings(text))).toBe(false);
  });
});

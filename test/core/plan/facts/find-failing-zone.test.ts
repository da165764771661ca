import { expect, it } from 'vitest';
import { classifyMembers } from '../../../../lib/core/member/classify.js';
import { findFailingZone } from '../../../../lib/core/plan/facts/find-failing-zone.js';
import {
  destroyOrder,
  groupOf,
  healthy,
  MINUTE,
  NOON,
  revisionOf,
  terminated,
  unhealthy,
  unknown,
} from '../../../support/planner/planner-samples.js';

it('counts a repaired member against its zone for ten minutes', () => {
  const zoneAfter = (minutes: number) => {
    const members = [
      healthy('i-1', { zone: 'b' }),
      unhealthy('i-2', MINUTE, { zone: 'a' }),
      terminated('i-3', minutes * MINUTE, {
        zone: 'a',
        health: 'unhealthy',
        healthSince: NOON - 21 * MINUTE,
        destroyedByUs: true,
      }),
    ];
    return findFailingZone(classifyMembers(members, groupOf(), revisionOf(), NOON), undefined, NOON)?.zone;
  };
  expect([9, 10].map(zoneAfter)).toEqual(['a', undefined]);
});

it('counts a terminated silent member for ten minutes, and only against a known zone', () => {
  const zoneAfter = (minutes: number, known: string | undefined, fields = {}) => {
    const members = [
      healthy('i-1', { zone: 'b' }),
      unknown('i-2', 21 * MINUTE, { zone: 'a' }),
      terminated('i-3', minutes * MINUTE, {
        zone: 'a',
        health: 'unknown',
        healthSince: NOON - 21 * MINUTE,
        destroyedByUs: true,
        ...fields,
      }),
    ];
    return findFailingZone(classifyMembers(members, groupOf(), revisionOf(), NOON), known, NOON)?.zone;
  };
  expect([zoneAfter(9, 'a'), zoneAfter(10, 'a')]).toEqual(['a', undefined]);
  expect([zoneAfter(9, undefined), zoneAfter(9, 'b')]).toEqual([undefined, undefined]);
  expect(zoneAfter(9, 'a', { unasked: 'throttled' })).toBeUndefined();
});

it('finds the next failing zone in spite of a terminated silent member of the known one', () => {
  const members = [
    healthy('i-1', { zone: 'a' }),
    terminated('i-2', MINUTE, { zone: 'a', health: 'unknown', destroyedByUs: true }),
    ...['i-3', 'i-4'].map((id) => unhealthy(id, MINUTE, { zone: 'b' })),
  ];
  expect(findFailingZone(classifyMembers(members, groupOf(), revisionOf(), NOON), 'a', NOON)?.zone).toBe('b');
});

it('blames no zone while a repaired member of another one still counts', () => {
  const repaired = terminated('i-2', MINUTE, { zone: 'a', health: 'unhealthy', destroyedByUs: true });
  const failed = ['i-3', 'i-4'].map((id) => unhealthy(id, MINUTE, { zone: 'b' }));
  const members = [healthy('i-1', { zone: 'a' }), repaired, ...failed];
  expect(findFailingZone(classifyMembers(members, groupOf(), revisionOf(), NOON), 'a', NOON)).toBeUndefined();
});

it('keeps a known zone while its last healthy peer leaves', () => {
  const failed = ['i-2', 'i-3'].map((id) => unhealthy(id, MINUTE, { zone: 'a' }));
  const group = groupOf({ orders: [destroyOrder('i-1')] });
  const members = classifyMembers([healthy('i-1', { zone: 'b' }), ...failed], group, revisionOf(), NOON);
  expect(findFailingZone(members, 'a', NOON)?.zone).toBe('a');
  expect(findFailingZone(members, undefined, NOON)).toBeUndefined();
});

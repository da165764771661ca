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

it('keeps a known zone while its last healthy peer leaves', () => {
  const failed = ['i-2', 'i-3'].map((id) => unhealthy(id, MINUTE, { zone: 'a' }));
  const group = groupOf({ orders: [destroyOrder('i-1')] });
  const members = classifyMembers([healthy('i-1', { zone: 'b' }), ...failed], group, revisionOf(), NOON);
  expect(findFailingZone(members, 'a', NOON)?.zone).toBe('a');
  expect(findFailingZone(members, undefined, NOON)).toBeUndefined();
});

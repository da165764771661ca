import { expect, it } from 'vitest';
import { operatorText } from '../../../lib/core/text/operator-text.js';

it.each([
  [
    'the freeze (audit) holds back: launch 1, launch 1',
    'the freeze (audit) does not let Holdfast launch 2 instances',
  ],
  ['not done: launch 1: 1 failed launch', 'waiting to launch 1 instance: 1 failed launch'],
  [
    'not done: launch 10.0.1.20: its volume is in error (an operator is needed)',
    'waiting to launch 10.0.1.20: its volume is in error',
  ],
  [
    '7 more than declared; not done: destroy 7 more: x',
    '7 more than declared; waiting to terminate 7 more instances: x',
  ],
  [
    'cannot destroy i-1: quorum is lost: x; recover it with holdfast flavor recover kv',
    'cannot terminate i-1: quorum is lost: x',
  ],
  ['destroyed by a user with 1 instances', 'destroyed by a user with 1 instance'],
  [
    'Adding 1 instances to 1,001 instances, 0.1 instances, 0 of 1 instances',
    'Adding 1 instance to 1,001 instances, 0.1 instances, 0 of 1 instances',
  ],
  ['rolling; waits: the next step', 'rolling; in progress'],
  ['waits: 2 new to become healthy', 'waiting for 2 new instances to become healthy'],
  ['waits: launch 3: no capacity', 'waiting to launch 3 instances: no capacity'],
  ['waits: its maintenance window is closed', 'on hold: its maintenance window is closed'],
  [
    'from 2026-12-26T23:07:42.180Z to 2027-01-11T00:00:00Z',
    'from 2026-12-26 23:07:42 UTC to 2027-01-11 00:00:00 UTC',
  ],
])('rewords "%s"', (stored, shown) => {
  expect(operatorText(stored)).toBe(shown);
  expect(operatorText(shown)).toBe(shown);
});

it.each(['frozen: before product launch 2', 'not done: the audit', 'holdfast instance destroy i-1'])(
  'leaves "%s" as it is',
  (text) => {
    expect(operatorText(text)).toBe(text);
  },
);

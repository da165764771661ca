import { describe, expect, it } from 'vitest';
import { nearestSpelling } from '../../../lib/core/text/nearest.js';

const KEYS = ['Allocation', 'Instance', 'Flavor', 'Updating', 'Repair', 'Protect'];

describe('nearestSpelling', () => {
  it.each([
    ['allocation', 'Allocation'],
    ['Alocation', 'Allocation'],
    ['Instnace', 'Instance'],
    ['Flavour', 'Flavor'],
    ['Update', undefined],
    ['Updatign', 'Updating'],
    ['Kubernetes', undefined],
    ['', undefined],
    ['x'.repeat(10_000), undefined],
  ])('corrects %s to %s', (word, meant) => {
    expect(nearestSpelling(word, KEYS)).toBe(meant);
  });

  it('prefers the nearer of two', () => {
    expect(nearestSpelling('SubnetID', ['SubnetIds', 'SubnetId'])).toBe('SubnetId');
  });
});

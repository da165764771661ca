import { describe, expect, it } from 'vitest';
import { buildSizeChart, sizesSinceCreation } from '../../../lib/console/page/format/size-chart.js';

const view = {
  from: 0,
  until: 288,
  sizes: [
    { at: 0, size: 10 },
    { at: 144, size: 20 },
  ],
  limits: [{ at: 0, min: 0, max: 1000 }],
};

describe('the size chart', () => {
  it('scales to the recorded sizes, and clips limits far above them', () => {
    const { top, size, limits, need } = buildSizeChart(view);
    expect(top).toBe(23);
    expect(size).toBe('M0 33.9H144L144 7.8H288');
    expect(limits).toBe('M0 0H288V60H0Z');
    expect(need).toBe('');
  });

  it('draws the running instances, and is tall enough for them', () => {
    const { top, running } = buildSizeChart({ ...view, running: [{ at: 0, count: 40 }] });
    expect([top, running]).toEqual([46, 'M0 7.8H288']);
  });

  it('extends into the future with a forecast, up to the next scale-out', () => {
    const expected = { everyMs: 144, instances: [10, 10, 10, 40] };
    expect(buildSizeChart({ ...view, expected })).toMatchObject({
      end: 384,
      top: 23,
      present: 'M216 0V60',
      growth: '',
    });
    expect(buildSizeChart({ ...view, expected }, { at: 432, instances: 40 })).toMatchObject({
      end: 504,
      top: 46,
      growth: 'M246.9 0V60',
      expected: expect.stringMatching(/L246.9 7.8H288$/),
    });
  });

  it('has a gap where the needed size is unknown', () => {
    const needs = { everyMs: 72, instances: [23, null, 0, 23] };
    expect(buildSizeChart({ ...view, needs }).need).toBe('M0 8.9H72M144 60H216L216 8.9H288');
  });

  it('starts at the first known data point', () => {
    const young = {
      ...view,
      sizes: [{ at: 100, size: 3 }],
      needs: { everyMs: 72, instances: [null, 2, 3, 3] },
    };
    expect(sizesSinceCreation(young)).toMatchObject({ from: 72, needs: { instances: [2, 3, 3] } });
    expect(sizesSinceCreation({ ...view, sizes: young.sizes }).from).toBe(100);
  });
});

import { describe, expect, it } from 'vitest';
import {
  EMPTY_CPU_SAMPLE,
  fillInCpuSamples,
  nextCpuWarmUpEndsAt,
  totalCpuLoad,
} from '../../../lib/core/scaling/cpu-load.js';
import type { MetricPoints } from '../../../lib/core/scaling/read-points.js';
import { booting, HOUR, healthy, MINUTE, NOON } from '../../support/planner/planner-samples.js';

const CPU = { cpu: EMPTY_CPU_SAMPLE, perInstance: 60 };
const serving = (id: string, zone: string, since = NOON - HOUR) => healthy(id, { zone, healthSince: since });
const sampled = (members: readonly ReturnType<typeof serving>[]) => {
  const [source] = fillInCpuSamples([CPU], members, NOON);
  return source?.cpu;
};

describe('the CPU sample', () => {
  it('has the members in service for five minutes, and a pass is planned for when the next one qualifies', () => {
    const members = [serving('i-1', 'a'), serving('i-2', 'a', NOON - MINUTE), booting('i-3', MINUTE)];
    expect(sampled(members)).toEqual({ instances: ['i-1'], of: 1, warming: true });
    expect(nextCpuWarmUpEndsAt(members, NOON)).toBe(NOON + 4 * MINUTE);
    expect(nextCpuWarmUpEndsAt(members.slice(0, 1), NOON)).toBeUndefined();
  });

  it('has at most 20 members, spread over the zones', () => {
    const members = Array.from({ length: 500 }, (_, index) =>
      serving(`i-${String(index).padStart(3, '0')}`, index < 480 ? 'a' : index < 490 ? 'b' : 'c'),
    );
    const sample = sampled(members);
    expect(sample?.of).toBe(500);
    expect(sample?.instances).toHaveLength(20);
    const zones = sample?.instances.map((id) => members.find((member) => member.id === id)?.zone);
    expect(['a', 'b', 'c'].map((zone) => zones?.filter((it) => it === zone).length)).toEqual([7, 7, 6]);
  });
});

describe('totalCpuLoad', () => {
  const flat = (value: number): MetricPoints => Array(16).fill(value);
  const every5 = (value: number): MetricPoints =>
    flat(value).map((it, index) => (index % 5 === 2 ? it : undefined));

  it('is the mean of the sample times the number of members in service', () => {
    expect(totalCpuLoad({ instances: [], of: 10 }, [flat(40), every5(60)])).toEqual({
      least: 500,
      most: 500,
    });
  });

  it('counts a one-minute spike only in its upper bound', () => {
    const odd = [...flat(40).slice(1), 100];
    expect(totalCpuLoad({ instances: [], of: 1 }, [odd])).toEqual({ least: 40, most: 100 });
  });

  it('has no upper bound while a member has no data or others are warming up, and is unknown without any data', () => {
    expect(totalCpuLoad({ instances: [], of: 2 }, [flat(40), []])).toEqual({ least: 80 });
    expect(totalCpuLoad({ instances: [], of: 1, warming: true }, [flat(40)])).toEqual({
      least: 40,
      isSettling: true,
    });
    expect(totalCpuLoad({ instances: [], of: 1 }, [[]])).toBeUndefined();
  });
});

import type { ScalingSpec } from '../spec/group-spec.js';
import { MAX_CPU_SAMPLE_SIZE } from './cpu-load.js';

const MINUTES_A_MONTH = 43_800;
/** Prices of us-east-1: amazon.com/cloudwatch/pricing and /sqs/pricing. */
const DOLLARS_A_METRIC = 0.01 / 1_000;
const DOLLARS_A_REQUEST = 0.4 / 1_000_000;

/** The maximum monthly cost of reading these sources, in dollars. */
export const monthlyTrackingCost = ({
  track,
  max,
  everySeconds = 60,
}: Pick<ScalingSpec, 'track' | 'max' | 'everySeconds'>): number => {
  const reads = (MINUTES_A_MONTH * 60) / everySeconds;
  return track.reduce((sum, source) => {
    if ('queue' in source) return sum + reads * DOLLARS_A_REQUEST;
    return sum + reads * DOLLARS_A_METRIC * ('cpu' in source ? Math.min(max, MAX_CPU_SAMPLE_SIZE) : 1);
  }, 0);
};

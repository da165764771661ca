import { seededRandom } from '../../../lib/local/seeded-random.js';
import { dice } from './dice.js';
import { mixedStoryOf } from './mixed.js';
import { storyOf } from './plain.js';
import type { Step, Story } from './story.js';

const CALLS = [
  ...['SSM', 'Elastic Load Balancing v2', 'EventBridge', 'CloudWatch'].map((service) => ({ service })),
  ...['SendCommand', 'GetCommandInvocation', 'DescribeInstanceStatus', 'SendMessage'].map((operation) => ({
    operation,
  })),
];
const FAULTS = [
  { kind: 'deny' },
  { kind: 'hang' },
  { kind: 'rate', perSecond: 0 },
  { kind: 'rate', perSecond: 0.2 },
] as const;

/** A plain or mixed story, in which services are also denied, throttled or hanging for minutes after some of its steps. */
export const failingStoryOf = (seed: number): Story => {
  const luck = dice(seededRandom(seed * 7013 + 41));
  const story = (seed % 2 === 0 ? mixedStoryOf : storyOf)(luck.from(1, 2 ** 30));
  const faults = Array.from(
    { length: 3 },
    (): Step => ({
      at: luck.one(story.steps).at + 1,
      do: 'fault',
      rule: { ...luck.one(FAULTS), ...luck.one(CALLS), forMs: luck.from(60, 600) * 1000 },
    }),
  );
  return { ...story, steps: [...story.steps, ...faults].sort((a, b) => a.at - b.at) };
};

import type { Action } from '../story.js';
import { anyMember, cattleOf, OF, type SceneOf } from './scene.js';

/** Spot has no capacity, or EC2 reclaims each new Spot instance while it boots. */
export const spotScene: SceneOf = (luck) => ({
  wanted: {
    ...cattleOf(luck),
    repair: { Grace: '5m' },
    spotShare: { OnDemandBase: luck.from(0, 1), Fallback: luck.one([true, true, false, 1, '50%']) },
  },
  event: () => {
    const forMs = luck.from(200, 700) * 1000;
    const shortage: Action = luck.chance(0.6)
      ? { do: 'reclaim-boots', ms: forMs }
      : { do: 'fault', rule: { kind: 'no-capacity', market: 'spot', forMs } };
    return [
      [0, shortage],
      ...Array.from({ length: luck.from(1, 3) }, () => [5, { do: 'interrupt', ...anyMember(luck) }] as const),
    ];
  },
});

/** Every instance in one zone fails or falls silent, also those that are launched there meanwhile. */
export const zoneScene: SceneOf = (luck) => {
  const zone = luck.one(['eu-west-1a', 'eu-west-1b', 'eu-west-1c']);
  return {
    wanted: { ...cattleOf(luck), kind: 'spread', size: 6, repair: { Grace: luck.one(['3m', '10m']) } },
    event: () => [
      [0, { do: 'fail-zone', zone, how: luck.one(['impair', 'silence']), ms: luck.from(200, 800) * 1000 }],
      ...(luck.chance(0.15)
        ? [[luck.upTo(300), { do: 'evacuate', plane: OF.plane, zone, for: '10m' }] as const]
        : []),
    ],
  };
};

/** Short evacuations empty a zone, and the group returns to it. */
export const rebalanceScene: SceneOf = (luck) => ({
  wanted: {
    ...cattleOf(luck),
    kind: 'spread',
    size: luck.from(3, 6),
    repair: { Grace: '3m', Rebalance: true },
    ...(luck.chance(0.3) && { spotShare: { Share: '50%' } }),
  },
  pauseSeconds: luck.one([0, 900]),
  event: () => [
    [0, { do: 'evacuate', plane: OF.plane, zone: luck.one(['eu-west-1a', 'eu-west-1b']), for: '2m' }],
  ],
});

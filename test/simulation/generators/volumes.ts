import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { type Dice, dice } from './dice.js';
import type { Step, Wanted } from './story.js';

/** One story in this many has pets with volumes that outlive them. */
const ONE_IN = 10;
const REST = 3;

const OF = { plane: 'one', group: 'ledger' } as const;
const CALLS = [
  'CreateVolume',
  'CreateVolume',
  'AttachVolume',
  'AttachVolume',
  'DescribeVolumes',
  'ModifyVolume',
];
const SNAPSHOT_CALLS = [
  'CreateSnapshots',
  'DeleteSnapshot',
  'CreateVolume',
  'CreateTags',
  'TerminateInstances',
];
const ZONES = ['eu-west-1a', 'eu-west-1b', 'eu-west-1c'];

/** Adds a group with its own random numbers, so that the rest of the story stays as it is. */
export const volumesIn = (seed: number, lengthMs: number): readonly Step[] => {
  if (seed % ONE_IN !== REST) return [];
  const luck = dice(seededRandom(seed * 5003 + 71));
  const snapshotLuck = dice(seededRandom(seed * 5009 + 73));
  const wanted: Wanted = {
    ...(snapshotLuck.chance(0.6) && { keys: { Backup: { Snapshots: { Every: '10m', Keep: 1 } } } }),
    kind: 'named',
    size: luck.from(1, 3),
    version: 0,
    disk: { sizeGib: 10 },
    repair: { Grace: luck.one(['1m', '3m']) },
  };
  return [
    { at: luck.upTo(5_000), do: 'commit', ...OF, wanted },
    ...Array.from({ length: luck.from(3, 7) }, () => trouble(luck, lengthMs)),
    ...Array.from({ length: luck.from(1, 3) }, () => mishap(luck, lengthMs)),
    ...Array.from({ length: luck.from(0, 3) }, () => changed(luck, wanted, lengthMs)),
    ...(luck.chance(0.5) ? releases(luck, wanted, lengthMs) : []),
    ...(snapshotLuck.chance(0.7) ? restores(snapshotLuck, lengthMs) : []),
  ];
};

/** A user takes a set, restores snapshots, and may return to a replaced volume. Each restore meets a fault of its calls. */
const restores = (luck: Dice, lengthMs: number): readonly Step[] => [
  { at: 120_000 + luck.upTo(lengthMs / 2), do: 'take-snapshots', ...OF },
  ...Array.from({ length: luck.from(1, 3) }, (): readonly Step[] => {
    const at = 240_000 + luck.upTo(lengthMs);
    const restore = { do: 'restore', ...OF, luck: luck.fraction() } as const;
    return [
      { at: at - luck.upTo(20_000), do: 'fault', rule: snapshotFault(luck) },
      { ...restore, at, from: 'snapshot' },
      ...(luck.chance(0.4)
        ? [{ ...restore, at: at + luck.from(1, 300) * 1000, from: 'volume' } as const]
        : []),
    ];
  }).flat(),
];

const snapshotFault = (luck: Dice): FaultRule => {
  const call = { service: 'EC2', operation: luck.one(SNAPSHOT_CALLS), times: luck.from(1, 3) } as const;
  return luck.one<FaultRule>([
    { kind: 'answer-lost', ...call },
    { kind: 'throttle', ...call },
    { kind: 'crash', when: luck.one(['before', 'after']), service: 'EC2', operation: call.operation },
    {
      kind: 'read-lag',
      operation: luck.one(['DescribeSnapshots', 'DescribeVolumes']),
      ms: 120_000,
      forMs: 300_000,
    },
    { kind: 'snapshot-fails', times: 1 },
    { kind: 'slow-snapshot', ms: luck.from(30, 600) * 1000, times: 1 },
  ]);
};

const trouble = (luck: Dice, lengthMs: number): Step => ({
  at: luck.upTo(lengthMs),
  do: 'fault',
  rule: faultOf(luck),
});

const faultOf = (luck: Dice): FaultRule => {
  const operation = luck.one(CALLS);
  const times = luck.from(1, 3);
  switch (luck.from(0, 8)) {
    case 0:
      return { kind: 'answer-lost', service: 'EC2', operation, times };
    case 1:
      return { kind: 'late-effect', service: 'EC2', operation, ms: luck.from(1, 8) * 1000, times };
    case 2:
      return { kind: 'crash', when: luck.one(['before', 'after']), service: 'EC2', operation };
    case 3:
      return { kind: 'slow-volume-release', ms: luck.from(10, 600) * 1000, times };
    case 4:
      return { kind: 'attach-sticks', times: 1 };
    case 5:
      return { kind: 'volume-fails', state: times === 1 ? 'error' : 'deleted', times };
    case 6:
      return { kind: 'no-capacity', zone: luck.one(ZONES), forMs: luck.from(60, 900) * 1000 };
    case 7:
      return { kind: 'read-lag', operation: 'DescribeVolumes', ms: luck.from(5, 170) * 1000, forMs: 300_000 };
    default:
      return { kind: 'throttle', service: 'EC2', operation, times };
  }
};

const mishap = (luck: Dice, lengthMs: number): Step => ({
  at: 120_000 + luck.upTo(lengthMs),
  do: luck.weighted({
    terminate: 5,
    stop: 1,
    impair: 2,
    'take-volume': 1,
    'wipe-volume': 2,
    'lose-volume': 1,
  }),
  ...OF,
  luck: luck.fraction(),
});

const changed = (luck: Dice, wanted: Wanted, lengthMs: number): Step => ({
  at: 120_000 + luck.upTo(lengthMs),
  do: 'commit',
  ...OF,
  wanted: {
    ...wanted,
    size: luck.from(1, 3),
    version: luck.from(0, 2),
    disk: { sizeGib: luck.one([10, 20, 30]) },
  },
});

/** Releases that add, remove and rename the volume. Some find no capacity or never become healthy, and some are rolled back. */
const releases = (luck: Dice, { disk: _, ...wanted }: Wanted, lengthMs: number): readonly Step[] => {
  const count = luck.from(2, 4);
  return Array.from({ length: count }, (__, index): readonly Step[] => {
    const at = 120_000 + Math.round((index * lengthMs) / count) + luck.upTo(60_000);
    const name = luck.one(['', 'data', 'other']);
    const release: Wanted = {
      ...wanted,
      spreads: true,
      updating: { HealthTimeout: '2m' },
      ...(name !== '' && { disk: { sizeGib: 30, name } }),
      ...luck.one([{}, {}, { scarce: true }, { bad: true }] as const),
    };
    const rollback: Step = { at: at + luck.from(10, 400) * 1000, do: 'rollback', ...OF };
    return [{ at, do: 'commit', ...OF, wanted: release }, ...(luck.chance(0.4) ? [rollback] : [])];
  }).flat();
};

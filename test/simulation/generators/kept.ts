import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { type Dice, dice } from './dice.js';
import type { Step, Wanted } from './story.js';

/** One story in this many has a cluster whose members keep their disks. */
const ONE_IN = 10;
const REST = 7;

const OF = { plane: 'one', group: 'kept' } as const;

const KINDS = ['etcd', 'etcd', 'zookeeper', 'mysql', 'cluster', 'zookeeper', 'mysql'] as const;
/** Every fourth of these clusters begins unencrypted, and takes the next step of encryption with each commit. */
const ENCRYPTION = ['none', 'allowed', 'preferred'];

/** These stories need instances that run the software models. */
export const hasKept = (seed: number): boolean => seed % ONE_IN === REST;

/** Adds a group with its own random numbers, so that the rest of the story stays as it is. */
export const keptIn = (seed: number, lengthMs: number): readonly Step[] => {
  if (!hasKept(seed)) return [];
  const luck = dice(seededRandom(seed * 6007 + 71));
  const turn = Math.floor(seed / ONE_IN);
  const kind = KINDS[turn % KINDS.length] ?? 'etcd';
  const config = (version: number) => ({
    version,
    ...(turn % 4 === 2 && kind !== 'cluster' ? { encryption: ENCRYPTION[version] } : {}),
  });
  const wanted: Wanted = {
    kind,
    size: luck.one([3, 3, 5]),
    ...config(0),
    disk: { sizeGib: 10 },
    repair: { Grace: '2m' },
    ...(luck.chance(0.3) ? { updating: { MaxUnavailable: 2 } } : {}),
  };
  // Members are known to have data once they have been in service for a while.
  const later = () => 500_000 + luck.upTo(lengthMs);
  return [
    { at: luck.upTo(5_000), do: 'commit', ...OF, wanted },
    ...Array.from({ length: luck.from(2, 5) }, () => harm(luck, later())).flat(),
    ...Array.from({ length: luck.from(0, 3) }, () => fault(luck, later())),
    ...Array.from(
      { length: luck.from(1, 2) },
      (_, index): Step => ({ at: later(), do: 'commit', ...OF, wanted: { ...wanted, ...config(index + 1) } }),
    ),
  ];
};

/** Sometimes several members are lost at once, and the quorum with them. */
const harm = (luck: Dice, at: number): readonly Step[] => {
  const how = luck.weighted({ terminate: 5, 'kill-software': 2, impair: 1, replace: 2, 'lose-volume': 0.5 });
  const times = how === 'terminate' && luck.chance(0.4) ? luck.from(2, 5) : 1;
  return Array.from({ length: times }, () => ({ at, do: how, ...OF, luck: luck.fraction() }));
};

const fault = (luck: Dice, at: number): Step => ({ at, do: 'fault', rule: faultOf(luck) });

const faultOf = (luck: Dice): FaultRule => {
  const service = 'EC2';
  switch (luck.from(0, 4)) {
    case 0:
      return { kind: 'slow-volume-release', ms: luck.from(10, 400) * 1000, times: 2 };
    case 1:
      return { kind: 'no-capacity', zone: 'eu-west-1a', forMs: luck.from(60, 600) * 1000 };
    case 2:
      return { kind: 'crash', when: luck.one(['before', 'after']), service, operation: 'TerminateInstances' };
    case 3:
      return { kind: 'crash', when: luck.one(['before', 'after']), service: 'SSM', operation: 'SendCommand' };
    default:
      return { kind: 'answer-lost', service, operation: 'AttachVolume', times: luck.from(1, 3) };
  }
};

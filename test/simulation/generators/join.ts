import { seededRandom } from '../../../lib/local/seeded-random.js';
import { dice } from './dice.js';
import { faultsOf } from './faults.js';
import { placesOf } from './spec-of.js';
import type { Step, Story, Wanted } from './story.js';

/** One story in this many takes over a running cluster. */
const ONE_IN = 61;
const REST = 45;

const KINDS = ['etcd', 'zookeeper', 'mysql'] as const;
const OLD = { plane: 'one', group: 'old' } as const;
const NEW = { plane: 'one', group: 'joins' } as const;
/** By this time the old cluster is in service, and unwatched. */
const JOINS_AT = 240_000;

/** A group joins a cluster while calls fail and one new member is lost. Then the old members are retired, or the group is destroyed. */
export const joinStory = (seed: number): Story | undefined => {
  if (seed % ONE_IN !== REST) return undefined;
  const luck = dice(seededRandom(seed * 5003 + 37));
  // The software and the ending alternate, so that the first few stories cover each of them.
  const turn = Math.floor(seed / ONE_IN);
  const old: Wanted = { kind: KINDS[turn % KINDS.length] ?? 'etcd', size: 3, version: 0 };
  const wanted: Wanted = { ...old, joins: OLD.group, repair: { Grace: '2m' } };
  const later = () => JOINS_AT + 1_000 + luck.upTo(400_000);
  const faults = () =>
    faultsOf(luck, ['crash', 'answer-lost', 'throttle', 'command-lost', 'slow-join', 'events']);
  const end: readonly Step[] =
    turn % 2 === 1
      ? [{ at: later(), do: 'destroy', ...NEW }]
      : placesOf(OLD.plane, OLD.group, 3).map((address) => ({ at: later(), do: 'retire', ...NEW, address }));
  const steps: readonly Step[] = [
    { at: 0, do: 'commit', ...OLD, wanted: { ...old, encryption: 'none' } },
    { at: JOINS_AT - 60_000, do: 'unwatch', ...OLD },
    { at: JOINS_AT, do: 'commit', ...NEW, wanted },
    ...[...faults(), ...faults()].map((rule): Step => ({ at: later(), do: 'fault', rule })),
    { at: later(), do: luck.one(['terminate', 'kill-software', 'replace']), ...NEW, luck: luck.fraction() },
    ...end,
  ];
  return { seed, skewMs: 0, lagMs: 0, models: true, steps };
};

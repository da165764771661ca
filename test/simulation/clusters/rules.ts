import type { Cell } from './cells.js';

/** What the status must name while an operation waits. */
export type Wait = 'quorum lost' | 'disk failing' | 'zone evacuated' | 'no majority';

export type Outcome =
  | { readonly kind: 'completes' }
  /** The operation completes once the fault has ended, and a paused rollout was resumed. */
  | { readonly kind: 'pauses' }
  | { readonly kind: 'waits'; readonly cause: Wait }
  | { readonly kind: 'does not apply'; readonly why: string };

const waits = (cause: Wait): Outcome => ({ kind: 'waits', cause });
const skips = (why: string): Outcome => ({ kind: 'does not apply', why });

const rolls = ({ operation }: Cell) => ['roll', 'rollback', 'restart', 'encrypt'].includes(operation);
const losesInstance = ({ fault }: Cell) => fault === 'follower-lost' || fault === 'leader-lost';
const losesFounder = ({ operation, fault }: Cell) => operation === 'found' && fault === 'leader-lost';

/**
 * The fault takes one of the two members that are listed while the third is replaced. A member of etcd or ZooKeeper that has a
 * volume stays listed, so its successor restores the majority. Galera needs both members of its last primary component.
 */
const breaksQuorum = (it: Cell): boolean =>
  it.when === 'during' &&
  it.fault !== 'all-rebooted' &&
  (it.disk === 'root' || (it.flavor === 'mysql' && !losesInstance(it)));

/** The first rule that applies gives a cell its outcome. Without one, the operation completes although the fault lasts. */
const RULES: readonly (readonly [(cell: Cell) => boolean, Outcome])[] = [
  [(it) => it.flavor === 'swarm' && it.disk === 'volumes', skips('a swarm has no Volumes')],
  [(it) => it.flavor === 'swarm' && it.operation === 'encrypt', skips('a swarm is always encrypted')],
  [(it) => it.flavor === 'swarm' && it.operation === 'restore', skips('a swarm has no backups')],
  [(it) => it.flavor === 'mysql' && it.fault === 'leader-lost', skips('Galera has no leader')],
  [(it) => it.operation === 'found' && it.when === 'before', skips('no member exists before the founding')],
  // The successor cannot join without a quorum, and misses its HealthTimeout.
  [(it) => rolls(it) && breaksQuorum(it), { kind: 'pauses' }],
  // A Galera member drains itself, and a failed drain counts against the rollout.
  [
    (it) => rolls(it) && it.flavor === 'mysql' && it.disk === 'root' && it.fault === 'cut-off',
    { kind: 'pauses' },
  ],
  [(it) => it.operation === 'evacuate' && it.flavor === 'swarm' && breaksQuorum(it), waits('quorum lost')],
  // A successor would get the same volume.
  [(it) => it.fault === 'disk-full' && it.disk === 'volumes', waits('disk failing')],
  // An address binds a pet to its zone, where nothing is launched or repaired.
  [
    (it) => it.operation === 'evacuate' && it.flavor !== 'swarm' && it.fault !== 'all-rebooted',
    waits('zone evacuated'),
  ],
  // ZooKeeper's other members report the lost majority, so the young cluster's founder returns on its volume.
  [(it) => losesFounder(it) && it.flavor === 'zookeeper' && it.disk === 'volumes', { kind: 'completes' }],
  // The founder had the only copy of the cluster. Its volume counts as blank until a member has been healthy with it.
  [losesFounder, waits('quorum lost')],
  // The member that has restored had the only copy of the backup's data.
  [
    (it) =>
      it.operation === 'restore' && it.when === 'during' && it.fault === 'leader-lost' && it.disk === 'root',
    waits('no majority'),
  ],
];

export const expectedOf = (cell: Cell): Outcome =>
  RULES.find(([applies]) => applies(cell))?.[1] ?? { kind: 'completes' };

import type { Cause, CauseDetailsByKind, CauseKind } from '../../../lib/core/problem/cause.js';
import type {
  DetailsByRolloutObstacle,
  RolloutObstacleKind,
} from '../../../lib/core/problem/cause-facts/stuck-facts.js';

type RequiredKeys<Facts> = {
  [Key in keyof Facts]-?: undefined extends Facts[Key] ? never : Key;
}[keyof Facts];

type RequiredFacts = {
  readonly [Kind in CauseKind as Record<never, never> extends CauseDetailsByKind[Kind] ? never : Kind]: Pick<
    CauseDetailsByKind[Kind],
    RequiredKeys<CauseDetailsByKind[Kind]>
  >;
};

const resource = 'thing';
const key = 'Some.Key';
const instances = 'i-0a1b2c3d4e5f60001';

/**
 * The facts that every release has stored with each kind, taken from the finders of 0.4.0 to 0.12.0; earlier releases stored no causes.
 * A fact that becomes required does not compile here. Add it only for a kind that is not released yet, and make it optional otherwise.
 */
export const ALWAYS_STORED: RequiredFacts = {
  'image-missing': { key },
  'alias-outdated': { key },
  'resource-missing': { key },
  'template-outdated': { key },
  'zones-too-few': { key },
  'disk-too-small': { key },
  'no-subnet': { resource },
  'volume-lost': { resource },
  'volume-conflict': { resource },
  'target-group-missing': { resource },
  'target-group-unused': { resource },
  'target-group-failing': { resource },
  'deregistration-refused': { resource },
  'termination-refused': { resource },
  'no-logical-id': { resource },
  'only-member-down': { resource },
  'never-founded': { resource },
  'never-formatted': { resource },
  'members-abandoned': { resource },
  'parameters-lost': { resource },
  'second-cluster': { resource },
  'member-not-removed': { resource },
  'false-claim': { resource },
  'disk-full': { resource },
  'restore-open': { resource },
  'restore-failed': { resource, sources: 'snap-1' },
  'disk-nearly-full': { resource },
  'disk-not-grown': { resource },
  'disk-read-only': { resource },
  'disk-stalled': { resource },
  'etcd-unreachable': { resource },
  'no-healthy-target': { resource },
  'last-shard': { resource },
  'cannot-catch-up': { resource },
  'bad-data': { resource },
  'load-unknown': { resource },
  'period-too-long': { resource },
  'retirement-scheduled': { instances },
  'reboot-scheduled': { instances },
  'instance-retained': { instances },
  'majority-stopped': { instances },
  'cluster-stopped': { instances },
  'overlay-down': { instances },
  'two-leaders': { instances },
  'leader-unconfirmed': { instances },
  'volume-impaired': { instances },
  'zone-failing': { resource, count: 3 },
  'zone-avoided': { resource, retryAt: 1 },
  'majority-terminated': { count: 1 },
  'last-copy': { way: 'three' },
  'only-old-data': { survivor: instances },
  'pet-emptied': { retryAt: 1 },
  'volume-change-refused': { resource, key },
  'at-maximum': { count: 3, key },
};

/** The obstacles of a stuck rollout, with the facts that every release has stored. */
export const STORED_OBSTACLES: {
  readonly [On in RolloutObstacleKind]: Pick<
    DetailsByRolloutObstacle[On],
    RequiredKeys<DetailsByRolloutObstacle[On]>
  >;
} = {
  'alarm-missing': { resource },
  'alarm-without-data': { resource },
  'alarm-firing': { resource },
  'alarms-unreadable': {},
  clock: { resource },
  agent: {},
  drain: {},
  hook: { resource },
  quorum: {},
  protection: { resource },
  evacuation: { resource },
  failures: {},
};

/** Returns a cause as the table gives it back, without a check of its type: the facts that its kind always has, and these. */
export const storedCause = (kind: string, facts: object = {}): Cause => {
  const always: Readonly<Record<string, object>> = ALWAYS_STORED;
  return JSON.parse(JSON.stringify({ kind, ...always[kind], ...JSON.parse(JSON.stringify(facts)) }));
};

import { describe, expect, it } from 'vitest';
import { instanceId, logicalId } from '../../../../lib/core/base/ids.js';
import type { ClusterView } from '../../../../lib/core/cluster/cluster.js';
import type { GroupRecord } from '../../../../lib/core/group/group-record.js';
import type { Observation } from '../../../../lib/core/group/observation.js';
import { applyHealthReports } from '../../../../lib/core/member/apply-health.js';
import type { InstanceRecord } from '../../../../lib/core/member/instance.js';
import { planGroup } from '../../../../lib/core/plan/plan-group.js';
import { REMOVAL_GUARD_NAMES, type RemovalGuardName } from '../../../../lib/core/plan/remove/guards.js';
import { hashOfLaunchSettings } from '../../../../lib/core/revision/candidate.js';
import { launchCheckKey } from '../../../../lib/core/revision/checked-revision.js';
import type { GroupSpec } from '../../../../lib/core/spec/group-spec.js';
import type { WaitReason } from '../../../../lib/core/wait.js';
import {
  booting,
  type Change,
  count,
  type Declared,
  destroyed,
  groupOf,
  HOUR,
  halted,
  healthy,
  MINUTE,
  NOON,
  revisionOf,
  rolloutOf,
  unhealthy,
  V1,
  V2,
  ZONES,
} from '../../../support/planner/planner-samples.js';

/** A group in which one guard keeps the member i-1. */
interface Case {
  readonly reason?: WaitReason;
  readonly declared?: Declared;
  readonly hooks?: GroupSpec['hooks'];
  readonly snapshots?: GroupSpec['snapshots'];
  readonly members?: readonly InstanceRecord[];
  readonly group?: Partial<GroupRecord>;
  readonly observed?: Partial<Observation>;
}

const instance = instanceId('i-1');
const at = NOON - MINUTE;
const until = NOON + HOUR;
const advised = (change: Change = {}) =>
  healthy('i-1', { leavingBy: { kind: 'advice', at, reason: 'rebalance' }, ...change });
const OTHERS = [healthy('i-2'), healthy('i-3')];
const MEMBERS = [advised(), ...OTHERS];
const LOOSE: Declared = { updating: { maxUnavailable: count(3) }, repair: { maxUnhealthy: count(3) } };
const QUORUM: Declared = { ...LOOSE, quorum: 3 };

const withAddresses = (members: readonly InstanceRecord[]) =>
  members.map((member, n) => ({ ...member, privateIp: `10.0.0.${n}` }));
const list = (...reached: boolean[]): ClusterView => ({
  kind: 'read',
  members: reached.map((reachable, n) => ({
    name: `${n}`,
    address: `10.0.0.${n}`,
    role: 'voter',
    votes: true,
    reachable,
    leader: false,
  })),
});

const planned = (
  { declared = LOOSE, hooks, snapshots, members = MEMBERS, group, observed }: Case,
  now = NOON,
) => {
  const revision = revisionOf(declared);
  const spec = { ...revision.spec, hooks, snapshots };
  return planGroup(groupOf(group), { ...revision, spec }, { members, foreign: [], ...observed }, now);
};

const CASES: Readonly<Record<RemovalGuardName, Case>> = {
  restore: {
    members: [advised({ logicalId: logicalId('a') }), ...OTHERS],
    group: { restores: [{ slot: logicalId('a'), at, parts: [] }] },
  },
  snapshot: {
    snapshots: { everySeconds: 3_600, keep: 1 },
    members: [advised({ snapshots: { since: at, losesData: true } }), ...OTHERS],
  },
  protection: { group: { aside: [{ instance, as: 'protected', reason: 'job', at, until }] } },
  zone: {
    declared: { pools: ZONES.slice(0, 1) },
    members: [unhealthy('i-1', HOUR, { zone: 'a', subnet: 'subnet-a' }), ...OTHERS],
    group: { evacuations: [{ zone: 'a', reason: 'outage', at, until }] },
  },
  successor: {
    observed: { longScript: { why: 'too long', cause: { kind: 'launch-refused' }, steadyFits: false } },
  },
  rollout: {
    declared: { ...LOOSE, hash: V2, lifetimeSeconds: 86_400 },
    members: [healthy('i-1', { launchedAt: NOON - 48 * HOUR, configHash: V2 }), ...OTHERS],
    group: { configHash: V2, rollout: rolloutOf({ status: 'stopped' }) },
  },
  breaker: {
    declared: {},
    members: [unhealthy('i-1'), unhealthy('i-2'), unhealthy('i-3')],
    group: {
      breaker: planned({ declared: {}, members: ['i-1', 'i-2', 'i-3'].map((id) => unhealthy(id)) }).breaker,
    },
  },
  window: { observed: { window: { open: false } } },
  refusal: {
    group: {
      noRoom: [
        {
          until,
          reason: 'no such profile',
          failure: {
            of: hashOfLaunchSettings(revisionOf(LOOSE)),
            stage: 'launch',
            count: 0,
            at: NOON,
            cause: { kind: 'resource-missing', key: 'Instance.Properties.Subnets' },
          },
        },
      ],
    },
  },
  rejoin: {
    declared: QUORUM,
    members: withAddresses([
      unhealthy('i-1', HOUR, { configHash: V2 }),
      healthy('i-2'),
      unhealthy('i-3', MINUTE),
    ]),
    observed: {
      cluster: list(false, true, true),
      quorum: { quorumRegainedAt: at },
      identity: { path: '/holdfast/us/db', id: 'a', members: [instance] },
    },
  },
  hook: {
    members: [advised(), healthy('i-2')],
    group: {
      backoff: {
        failures: 1,
        notBefore: until,
        lastAt: at,
        reason: 'no answer',
        byHook: true,
        configHash: V1,
      },
    },
  },
  listed: { reason: 'tags', members: [unhealthy('i-1', HOUR, { untagged: true }), ...OTHERS] },
  budget: { declared: {}, members: [advised(), healthy('i-2'), booting('i-3')] },
  quorum: {
    declared: QUORUM,
    members: withAddresses([unhealthy('i-1'), healthy('i-2'), unhealthy('i-3', MINUTE)]),
    observed: { cluster: list(true, true, false) },
  },
  'launch-check': { observed: { launchCheck: 'possible' } },
  retention: {
    hooks: { beforeEnd: { timeoutSeconds: 60, retains: true } },
    group: {
      aside: Array.from({ length: 10 }, (_, n) => ({
        instance: instanceId(`i-r${n}`),
        as: 'standby',
        reason: 'its hook failed',
        retained: true,
        at,
        until,
      })),
    },
  },
  checked: { observed: { unchecked: new Map([[instance, 'throttled']]) } },
  undrained: {
    reason: 'drain-failed',
    declared: { ...LOOSE, hash: V2 },
    group: { configHash: V2, rollout: rolloutOf({ status: 'stopped', undrained: [instance] }) },
  },
};

const observing =
  (change: Partial<Observation>) =>
  (given: Case): Case => ({ ...given, observed: { ...given.observed, ...change } });
const ofMembers =
  (change: Partial<InstanceRecord> | typeof unanswered, applies: (id: string) => boolean = () => true) =>
  ({ members = MEMBERS, ...given }: Case): Case => ({
    ...given,
    members: members.map((member) =>
      applies(member.id)
        ? { ...member, ...(typeof change === 'function' ? change(member) : change) }
        : member,
    ),
  });
const isOwn = (id: string) => id === instance;
const unanswered = (member: InstanceRecord): InstanceRecord => {
  const report = { health: 'unknown', reason: 'no answer', unanswered: true } as const;
  return applyHealthReports([member], new Map([[member.id, report]]), at, new Set()).records[0] ?? member;
};

/** What a pass can fail to learn. Without the group's item, EC2's instances or its volumes, it does not plan at all. */
const LOSSES: Readonly<Record<string, (given: Case) => Case>> = {
  'a member list': observing({ cluster: undefined }),
  'a readable member list': observing({ cluster: { kind: 'unreadable', reason: 'no answer' } }),
  "the member's health": ofMembers(unanswered, isOwn),
  "the others' health": ofMembers(unanswered, (id) => !isOwn(id)),
  "the member in EC2's answer": ofMembers({ absentSince: at }, isOwn),
  "the others in EC2's answer": ofMembers({ absentSince: at }, (id) => !isOwn(id)),
  addresses: ofMembers({ privateIp: undefined }),
  zones: ofMembers({ zone: undefined, subnet: undefined }),
};

it('removes the member of these cases when no guard applies', () => {
  expect(destroyed(planned({}))).toEqual([instance]);
});

it.each(REMOVAL_GUARD_NAMES)('the guard %s keeps its member whichever input is missing', (guard) => {
  const given = CASES[guard];
  const waits = planned(given).waits.filter(({ work }) => work.instances?.includes(instance));
  expect(waits.map(({ reason }) => reason)).toContain(given.reason ?? guard);
  const fatal = Object.entries(LOSSES).filter(([, lose]) =>
    destroyed(planned(lose(given))).includes(instance),
  );
  expect(fatal.map(([input]) => input)).toEqual([]);
});

it('keeps a member for an hour while launch checks give no answer', () => {
  const launchCheck = { key: launchCheckKey(revisionOf(LOOSE)), inconclusiveSince: NOON - 59 * MINUTE };
  const given: Case = { group: { launchCheck }, observed: { launchCheck: 'done' } };
  expect(destroyed(planned(given))).toEqual([]);
  expect(destroyed(planned(given, NOON + MINUTE))).toEqual([instance]);
});

it('closes the breaker ten minutes after the failed members have stopped answering', () => {
  const given = ofMembers(unanswered, (id) => !isOwn(id))(CASES.breaker);
  expect(destroyed(planned(given, at + 10 * MINUTE - 1))).toEqual([]);
  expect(destroyed(planned(given, at + 10 * MINUTE))).toEqual([instance]);
});

describe('without a member list', () => {
  const ALONE: Declared = { size: 1, quorum: 1, updating: { allowQuorumLoss: true } };
  const stopped = ['i-1', 'i-2', 'i-3'].map((id) => halted(id));
  const named = { instance, reason: 'named by a user' };

  it.each<[string, Case]>([
    ['under an overridden breaker', { declared: { quorum: 3 }, group: { breakerOverrideUntil: until } }],
    ['at a smaller size', { declared: ALONE }],
    ['with AllowQuorumLoss', { declared: ALONE, members: stopped.slice(0, 1) }],
    ['that was named while it ran', { group: { destroying: [named] } }],
    ['beside one healthy member of three', { members: [...stopped.slice(0, 2), healthy('i-3')] }],
  ])('keeps a stopped member %s', (_, given) => {
    expect(destroyed(planned({ declared: QUORUM, members: stopped, ...given }))).toEqual([]);
  });

  it.each<[string, Case]>([
    ['that was named while it was stopped', { group: { destroying: [{ ...named, stopped: true }] } }],
    ['that never booted', { declared: { size: 1, quorum: 1 }, members: [booting('i-1', HOUR)] }],
    ['beside a healthy majority', { members: [halted('i-1'), ...OTHERS] }],
  ])('removes a member %s', (_, given) => {
    expect(destroyed(planned({ declared: QUORUM, members: stopped, ...given }))).toEqual([instance]);
  });
});

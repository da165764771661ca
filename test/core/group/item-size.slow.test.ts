import { describe, expect, it } from 'vitest';
import { dynamoGroupStore } from '../../../lib/aws/dynamo/dynamo-group-store.js';
import { groupAttributes } from '../../../lib/aws/dynamo/dynamo-items.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import {
  type ListAttribute,
  MAX_ITEM_BYTES,
  maxReachableItemBytes,
  maxTerminationOrders,
  trimToItemLimits,
} from '../../../lib/core/group/item-size.js';
import { MAX_UNHEALTHY_REPORTS } from '../../../lib/core/member/reported.js';
import { MAX_SET_ASIDE_ENTRIES } from '../../../lib/core/member/set-aside.js';
import { MAX_DOWN_PETS } from '../../../lib/core/plan/report/down-pets.js';
import { PROBLEM_NAMES } from '../../../lib/core/problem/problem.js';
import { RECENT_REVISIONS_LISTED } from '../../../lib/core/revision/history.js';
import { MAX_STACK_RESOURCES } from '../../../lib/core/revision/stack-resources.js';
import { MAX_STACK_UPDATES } from '../../../lib/core/revision/stack-updates.js';
import { MAX_UNDRAINED_MEMBERS } from '../../../lib/core/rollout/rollout-failures.js';
import { MAX_REPAIRED_PETS } from '../../../lib/core/state/costly-repairs.js';
import { MAX_NAMED_IN_WAIT, MAX_STORED_WAITS } from '../../../lib/core/state/stored-waits.js';
import { MAX_TAG_SETS } from '../../../lib/core/tags/tagging.js';
import { MAX_IMPAIRED_VOLUMES } from '../../../lib/core/volumes/impaired-volumes.js';
import { itemSizeBytes } from '../../../lib/local/dynamodb/capacity.js';
import { sampleRollout } from '../../contract/rollout-store-contract.js';
import { NEW_YEAR as at, sampleGroup } from '../../contract/sample-group.js';
import { aCloud } from '../../local/a-cloud.js';
import { destroyed, healthy, plan } from '../../support/planner/planner-samples.js';

const many = <Item>(count: number, make: (n: number) => Item): Item[] =>
  Array.from({ length: count }, (_, n) => make(n));
const named = (prefix: string, length: number) => (n: number) => `${prefix}${n}`.padEnd(length, 'x');
const [instance, volume, uuid, slot, hash] = [
  named('i-', 19),
  named('vol-', 21),
  named('', 36),
  named('', 128),
  named('', 64),
];
const text = '語'.repeat(2_000);
const by = { kind: 'caller', name: 'a'.repeat(2_048) };
const volumeName = 'n'.repeat(30);
const pool = { subnet: named('subnet-', 24)(0), instanceType: 'm7i-flex.48xlarge', market: 'on-demand' };
const scaled = { size: 10_000, since: at, because: text, below: { since: at, need: 1 }, alarms: [] };

interface Claims {
  readonly pets?: number;
  readonly volumes?: number;
  readonly named?: number;
  readonly aside?: boolean;
  readonly adopting?: number;
  readonly unwatched?: boolean;
}

/** The keys of a value that hold lists, so that a new list in `status`, `rollout` or `scaled` has to be filled, too. */
type Lists<Value> = {
  [Key in keyof Value as NonNullable<Value[Key]> extends readonly unknown[] ? Key : never]-?: unknown[];
};

/** Every list of a group, longer than anything allows where only the store bounds it. A new list does not compile until it is here. */
const lists = (claims: Claims, terminations: number) => {
  const { pets = 0, volumes = 0, named: destroying = 0, aside, adopting = 0, unwatched } = claims;
  const place = (n: number) => ({ slot: slot(n), name: volumeName, zone: 'ap-southeast-2a', at });
  const isBusy = adopting === 0 && !unwatched;
  const ordered = isBusy ? Math.floor(volumes / 2) : 0;
  const hook = {
    token: uuid(0),
    timeoutSeconds: 172_800,
    at,
    asked: true,
    called: true,
    trouble: text,
    over: text,
  };
  const order = (n: number) => ({ id: uuid(n), at, reason: text, told: true });
  return {
    answers: many(16, (n) => ({
      requestId: `${n}`.padEnd(128, '語'),
      answer: {
        ID: slot(0),
        Plan: text.repeat(10),
        Warnings: many(50, () => text),
        Volumes: many(400, place),
      },
    })),
    history: many(RECENT_REVISIONS_LISTED + 5, (number) => ({
      ...{ number, specHash: hash(0), configHash: hash(0), at, origin: `s3:${'k'.repeat(1_024)}`, by },
      signatures: many(15, (n) => ({ key: named('SHA256:', 50)(n), name: 'signer@example.com', at })),
    })),
    status: {
      ...{ declared: pets, instances: pets, quorumLost: text, clusterAlarm: text },
      ...{
        quorumCause: { kind: 'majority-stopped', instances: many(9, instance).join(' '), since: at },
        divergenceCause: { kind: 'tags-lost', resource: text, instances: many(50, instance).join(' ') },
        untidied: { since: at, reason: text, byHand: text },
        spot: { because: text },
        warm: { because: text },
        cluster: { path: 'p'.repeat(200), recovery: 'needs-command', restoresAlone: true },
      },
      ...({
        reasons: many(20, () => text),
        reasonTags: many(20, () => ({ kind: 'skipped', volumes: many(3, volume) })),
        problems: PROBLEM_NAMES.map((name) => ({
          name,
          why: text,
          cause: {
            kind: 'target-group-missing',
            resource: text,
            key: 'k'.repeat(60),
            since: at,
            retryAt: at,
          },
        })),
        // A name is in only one of the three lists.
        notices: [],
        repairedPets: many(MAX_REPAIRED_PETS, (n) => ({ id: instance(n), name: 'n'.repeat(64), at })),
        pending: [
          {
            name: 'action refused',
            why: text,
            cause: { kind: 'tags-lost', instances: many(50, instance).join(' ') },
          },
        ],
        waits: many(MAX_STORED_WAITS, () => ({
          kind: 'terminate',
          cause: 'spot-exchange',
          reason: 'termination-refused',
          count: 10_000,
          instances: many(MAX_NAMED_IN_WAIT, instance),
          why: text,
          until: at,
          polled: true,
          blocked: true,
          listed: true,
        })),
        wouldDo: many(10_000, () => text.slice(0, 50)),
        targetGroups: many(5, named('arn:', 160)),
        volumes: many(volumes, volume),
        impairedVolumes: many(MAX_IMPAIRED_VOLUMES, instance),
        downPets: many(MAX_DOWN_PETS, (n) => ({ name: slot(n), since: at, rolloutAt: at, overdueAt: at })),
      } satisfies Lists<GroupRecord['status']>),
    },
    impaired: many(10_000, instance),
    launchCheck: { key: hash(0), refusal: { why: text, missingSubnets: many(32, named('subnet-', 24)) } },
    tagging: {
      sets: many(MAX_TAG_SETS, (n) => ({
        id: 'f'.repeat(12),
        source: { revision: 1_000_000 + n, specHash: 'f'.repeat(64) },
        accepted: 'in-place',
        removed: true,
      })),
      refusal: { why: text, since: at, retryAt: at },
      launchRefusal: { why: text, sets: many(MAX_TAG_SETS, () => 'f'.repeat(12)), until: at },
    },
    shrinking: many(20, (n) => ({ size: 10_000 - n, since: at })),
    foreign: many(10_000, instance),
    strangers: many(5_000, (n) => ({ name: instance(n), absentSince: at })),
    rollout: {
      ...sampleRollout({ reason: text, waitsFor: text }),
      ...({ failed: many(100, instance), undrained: many(MAX_UNDRAINED_MEMBERS, instance) } satisfies Lists<
        NonNullable<GroupRecord['rollout']>
      >),
    },
    evacuations: many(20, (n) => ({ zone: named('zone', 24)(n), reason: text, at, until: at, by })),
    scaled: { ...scaled, lifted: { to: scaled, load: scaled } } satisfies Lists<
      NonNullable<GroupRecord['scaled']>
    > &
      Record<string, unknown>,
    upload: {
      key: 'k'.repeat(1_024),
      sequencer: hash(0),
      allocation: { kind: 'logicalIds', logicalIds: many(1_000, slot) },
    },
    noRoom: many(adopting > 0 ? 0 : 1_000, () => ({ ...pool, until: at, reason: text })),
    closedTokens: many(adopting > 0 ? 0 : 5_000, (n) => ({
      token: uuid(n),
      at,
      slot: slot(n),
      rollout: uuid(0),
    })),
    orders: [
      ...many(isBusy ? 10 : 0, (n) => ({
        ...{
          ...order(n),
          ...pool,
          kind: 'launch',
          launch: hash(n),
          zone: 'ap-southeast-2a',
          count: 1,
          slot: slot(n),
        },
        ...{ rollout: uuid(0), afterRestart: at, configHash: hash(0), notAfter: at, heldBy: text },
      })),
      ...many(isBusy ? terminations : 0, (n) => ({
        ...{
          ...order(n),
          kind: 'drain',
          instance: instance(n),
          deregisteredAt: at,
          isDead: true,
          hook,
          commandId: uuid(n),
        },
        ...{
          node: instance(0),
          step: 1,
          trouble: text,
          unstarted: { reason: text, retryAt: at, agent: instance(0) },
          agentFailed: true,
          waits: true,
          callFailure: { why: text, since: at, mayHaveRun: true },
          silentSince: at,
          awaitsPartnersSince: at,
          deadline: at,
          context: 'rolling_update',
        },
      })),
    ],
    volumes: many(volumes - ordered, (n) => ({
      ...{ ...place(n), id: volume(n), letter: 'p', blank: true, current: true, reset: 'throughput' },
      unchangedUntil: { at, reason: text, refused: 99_999 },
    })),
    volumeOrders: many(ordered, (n) => ({
      ...{ ...place(volumes - n), id: uuid(n), request: hash(n), filled: true, notAfter: at, reason: text },
      madeAt: at,
    })),
    freedDisks: many(unwatched ? Math.min(pets, volumes) : 0, (n) => ({
      ...{ id: instance(n), launchedAt: at, disks: { volumes: [volume(n)], wrong: text, why: 'refused' } },
    })),
    young: { instances: many(unwatched ? pets : 0, instance), until: at },
    freedPets: many(unwatched ? pets : 0, instance),
    adopting: many(adopting, instance),
    shrunkFor: many(Math.min(destroying, 10), instance),
    destroying: many(destroying, (n) => ({
      instance: instance(n),
      reason: 'named by a user, to shrink the group',
      shrunk: true,
    })),
    reported: many(aside ? MAX_UNHEALTHY_REPORTS : 0, (n) => ({
      instance: instance(n),
      reason: text.slice(0, 200),
      at,
      by: { ...by, name: hash(0) },
    })),
    restores: [],
    restoreOutcomes: [],
    setRequests: [],
    aside: many(aside ? MAX_SET_ASIDE_ENTRIES : 0, (n) => ({
      instance: instance(n),
      as: 'protected',
      reason: text.slice(0, 200),
      at,
      until: at,
    })),
    basis: { kind: 'logicalIds', logicalIds: many(unwatched ? 0 : pets, slot) },
    finished: many(RECENT_REVISIONS_LISTED + 5, Number),
    untried: many(RECENT_REVISIONS_LISTED + 5, Number),
    triedImages: many(8, instance),
    rolledBackTo: {
      revision: 1,
      configHashes: Array(8).fill('f'.repeat(64)),
      images: Array(4).fill('ami-0123456789abcdef0'),
      templateVersion: '10000',
      acceptedBefore: 1_800_000_000_000,
      adoptions: many(32, (n) => 10_000 + n),
    },
    barredConfigs: many(15, hash),
    stackResources: many(MAX_STACK_RESOURCES, () => ({
      id: 'f'.repeat(32),
      document: 'f'.repeat(16),
      request: 'f'.repeat(16),
    })),
    stackUpdates: many(MAX_STACK_UPDATES, (n) => ({
      version: 'f'.repeat(32),
      replaces: 'f'.repeat(32),
      committed: 'f'.repeat(64),
      at: 1_800_000_000_000,
      before: { number: n, specHash: 'f'.repeat(64) },
    })),
    refounding: {
      at,
      leftOut: many(20, instance),
      fenced: many(20, instance),
      failure: text.slice(0, 400),
    },
    served: many(5, (n) => ({
      names: { [named('resolve:ssm:', 256)(0)]: instance(n), [slot(0)]: '1' },
      since: at,
      until: at,
    })),
  } satisfies Record<ListAttribute, unknown>;
};

const failing = { failures: 9, notBefore: at, lastAt: at, reason: text };
const frozen = { reason: text.slice(0, 500), since: at, until: at };
const OTHERS = {
  ...{
    id: slot(0),
    freeze: frozen,
    fleetFreeze: frozen,
    backoff: failing,
    warmBackoff: failing,
    volumeBackoff: { ...failing, reason: text.slice(0, 450), revision: 99_999 },
    standInBackoff: failing,
    fallbackBackoff: failing,
  },
  ...{
    breaker: {
      openSince: at,
      repairsAt: at,
      reason: text,
      size: 10_000,
      grownAt: at,
      growth: { size: 10_000, from: at, launches: 10_000 },
    },
    spotFull: { until: at, reason: text },
  },
  ...{
    backup: { since: at, failed: { times: 1, at, reason: text } },
    lookedUp: { at, found: {}, why: text },
  },
};

const NOTHING_DECLARED = { spec: { allocation: { kind: 'size', size: 0 } } } as never;

/** The group with as many terminations as the planner would order. */
const largest = (claims: Claims): GroupRecord => {
  const group = (terminations: number) =>
    ({
      ...sampleGroup(),
      ...OTHERS,
      watch: claims.unwatched ? 'free' : 'watched',
      ...lists(claims, terminations),
    }) as never as GroupRecord;
  return trimToItemLimits(
    group(Math.min(200, maxTerminationOrders(trimToItemLimits(group(0)), NOTHING_DECLARED))),
  );
};

describe("a group's item at its largest", () => {
  it.each<[string, Claims]>([
    ['10,000 cattle', {}],
    ['the adoption of 10,000 cattle and their warm pool', { adopting: 10_100 }],
    ['a rollout of 1,000 pets with the longest IDs', { pets: 1_000 }],
    ['a rollout of 400 such pets with volumes', { pets: 400, volumes: 400 }],
    ['an unwatch of these', { pets: 400, volumes: 400, unwatched: true }],
    ['530 volumes on record', { volumes: 530 }],
    ['all the members that may be reported and set aside', { aside: true }],
    ['2,500 instances that are named for replacement', { named: 2_500 }],
  ])('is accepted and fits DynamoDB with %s', async (_, claims) => {
    const group = largest(claims);
    const reachable = maxReachableItemBytes(group, NOTHING_DECLARED);
    expect(reachable).toBeLessThanOrEqual(MAX_ITEM_BYTES);
    const cloud = await aCloud();
    const store = dynamoGroupStore({ client: cloud.clients('test').dynamo, table: cloud.dynamo.tableName });
    await store.create(group);
    expect(itemSizeBytes(groupAttributes(group.id, group))).toBeLessThanOrEqual(reachable);
  });
});

it('keeps the orders, the volumes and the newest response intact while it truncates texts', () => {
  const { orders, volumes } = lists({ volumes: 40 }, 50);
  const answers = many(16, (n) => ({ requestId: `${n}`, answer: { Plan: text } }));
  const bounded = trimToItemLimits({ orders, volumes, answers } as never as GroupRecord);
  expect(bounded.orders.map(({ id }) => id)).toEqual(orders.map(({ id }) => id));
  expect(bounded.volumes).toMatchObject(volumes.map(({ id, slot, name }) => ({ id, slot, name })));
  expect(bounded.answers.map(({ requestId }) => requestId)).toEqual(
    answers.map(({ requestId }) => requestId),
  );
  expect(bounded.answers[0]).toEqual(answers[0]);
  expect(bounded.answers[1]?.answer).toEqual({ Plan: expect.stringMatching(/^語+…$/) });
});

it("leaves as much room for users' requests as release 0.9.0, whose groups may have used it all", () => {
  expect(maxReachableItemBytes({ watch: 'watched' }, undefined)).toBeLessThanOrEqual(190_200);
});

it('leaves an ordinary group unchanged', () => {
  const group = sampleGroup({ rollout: sampleRollout() });
  expect(trimToItemLimits(group)).toEqual(group);
});

it('limits the planner to fewer concurrent terminations as the item fills, but at least one', () => {
  const members = many(300, (n) => healthy(instance(n)));
  const ordered = (volumes: number) =>
    destroyed(
      plan({}, members, {
        watch: 'destroying',
        volumes: lists({ volumes, unwatched: true }, 0).volumes as never,
      }),
    ).length;
  expect(ordered(0)).toBe(200);
  expect(ordered(400)).toSatisfy((count: number) => count > 10 && count < 200);
  expect(ordered(900)).toBe(10);
});

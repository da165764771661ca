/** Groups in which the planner's features meet: most members are healthy, and each feature is on in some of the groups. */

import fc from 'fast-check';
import { type Instant, instanceId, logicalId, rolloutId, volumeId } from '../../../lib/core/base/ids.js';
import { FAR_FUTURE, type GroupRecord } from '../../../lib/core/group/group-record.js';
import type { Observation } from '../../../lib/core/group/observation.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import { hashOfLaunchSettings } from '../../../lib/core/revision/candidate.js';
import { launchCheckKey } from '../../../lib/core/revision/checked-revision.js';
import type { Revision } from '../../../lib/core/spec/group-spec.js';
import { type HistoryOption, withHistory } from './arbitrary-history.js';
import {
  absent,
  booting,
  type Change,
  count,
  destroyOrder,
  groupOf,
  HOUR,
  healthy,
  launchOrder,
  MINUTE,
  NOON,
  revisionOf,
  rolloutOf,
  SECOND,
  shuttingDown,
  terminated,
  unhealthy,
  unknown,
  V1,
  V2,
  ZONES,
} from './planner-samples.js';
import { choicesOf } from './seeded-choices.js';

export interface Situated {
  readonly group: GroupRecord;
  readonly revision: Revision;
  /** The observation at a time. Only the window and the limits depend on it. */
  readonly observedAt: (now: Instant) => Observation;
}

const SLOTS = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];
const DAY = 24 * HOUR;

/** A group is a function of its seed, which is cheaper than a tree of arbitraries and is all that a failure has to print. */
export const situatedOf = (seed: number, option: HistoryOption = {}): Situated => {
  const { oneIn, pick } = choicesOf(seed);
  const soon = () => NOON + pick(20 * SECOND, 3 * MINUTE, 25 * MINUTE, 5 * HOUR);

  const isPets = oneIn(3);
  const size = pick(1, 2, 3, 3, 3, 4, 5);
  const slots = SLOTS.slice(0, size);
  const quorum = oneIn(isPets ? 2 : 12);
  const hasVolumes = isPets && oneIn(3);
  const hasInterfaces = isPets && oneIn(4);
  const isRolled = oneIn(3);
  const spot = !isPets && oneIn(4);
  const isWarm = !isPets && !spot && oneIn(6);
  const scales = !isPets && oneIn(4);
  const zoneOf = (index: number) => SLOTS[index % 3] ?? 'a';
  // Decided by the seed itself, so that the other groups stay as they are.
  const retains = !isPets && !quorum && seed % 7 === 0;
  const withPeak = (least: number) => (seed % 5 === 1 ? { least, most: 3 * least } : least);
  const retained = Array.from({ length: retains ? 8 + (seed % 3) : 0 }, (_, at) =>
    healthy(`i-r${at}`, { standby: true }),
  );
  const plain = revisionOf({
    ...(isPets ? { pets: slots } : { size }),
    pools: ZONES,
    hash: isRolled ? V2 : V1,
    repair: { enabled: !oneIn(10), launchFirst: !isPets && pick(true, false, undefined, undefined) },
    updating: {
      maxUnavailable: count(pick(0, 1, 1, 2)),
      maxSurge: count(pick(0, 0, 1, 2)),
      allowQuorumLoss: oneIn(4),
      ...(oneIn(6) && { deadlineSeconds: 1800 }),
      ...(oneIn(8) && { strategy: 'opportunistic' }),
    },
    ...(oneIn(4) && { lifetimeSeconds: DAY / 1000 }),
    ...(spot && { spot: { onRebalance: pick('replace', 'ignore'), sharePercent: pick(50, 100) } }),
    ...(isWarm && { warm: { size: pick(1, 2), ...(oneIn(2) && { readyAfterSeconds: 120 }) } }),
    ...(quorum && { quorum: size }),
    ...(quorum && isPets && seed % 2 === 0 && { keep: size < 3 ? 1 : 2 }),
    ...(hasVolumes && {
      volumes: [{ name: 'data', mount: '/data', type: 'gp3', sizeGib: pick(10, 10, 20) }],
    }),
    ...(hasInterfaces && {
      interfaces: Object.fromEntries(
        slots.map((slot, at) => [
          slot,
          { id: `eni-${slot}`, subnet: `subnet-${zoneOf(at)}`, zone: zoneOf(at), address: `10.0.0.${at}` },
        ]),
      ),
    }),
  });
  const scaling = {
    min: 1,
    max: 8,
    schedules: [],
    track: [{ queue: 'jobs', perInstance: 10 }],
    scaleIn: { enabled: true, afterSeconds: 120 },
  };
  const revision: Revision = {
    ...plain,
    number: isRolled ? 2 : 1,
    spec: {
      ...plain.spec,
      ...(scales && { scaling }),
      ...(retains && { hooks: { beforeEnd: { timeoutSeconds: 60, retains } } }),
      ...(oneIn(10) && { refreshSeconds: DAY / 1000 + pick(-60, 600) }),
      ...(!isPets && oneIn(12) && { ephemeral: true, scaleInTimeoutSeconds: 300 }),
    },
  } as Revision;
  const rollout = isRolled
    ? rolloutOf({
        total: size,
        ...(seed % 3 === 1 && { undrained: [instanceId('i-0')] }),
        status: pick('running', 'running', 'running', 'paused'),
        ...pick({}, {}, { phase: 'canary' }, {
          phase: 'canary-bake',
          waitUntil: soon(),
          canaries: 1,
        } as const),
      })
    : undefined;

  const members: InstanceRecord[] = Array.from(
    { length: Math.max(0, size + pick(-1, 0, 0, 0, 0, 1, 2)) },
    (_, at) => {
      const id = `i-${at}`;
      const slot = at >= size && oneIn(2) ? 'a' : (SLOTS[at] ?? 'a');
      const change: Change = {
        zone: zoneOf(at),
        subnet: `subnet-${zoneOf(at)}`,
        configHash: isRolled && oneIn(3) ? V2 : V1,
        ...(isPets && { logicalId: slot }),
        ...(hasInterfaces && { networkInterface: oneIn(3) ? 'eni-old' : `eni-${slot}` }),
        ...(spot && !oneIn(4) && { spot: true }),
        ...(oneIn(30) && { untagged: true }),
        ...(oneIn(8) && { leavingBy: { kind: 'advice', at: NOON - MINUTE, reason: 'rebalance' } }),
        ...(oneIn(25) && {
          leavingBy: { kind: 'interruption', at: NOON + pick(30, 100) * SECOND, reason: 'interruption' },
        }),
      };
      if (!oneIn(4))
        return healthy(id, { ...change, launchedAt: NOON - pick(5 * HOUR, 23.5 * HOUR, 2 * DAY) });
      if (oneIn(8)) return shuttingDown(id, change);
      const make = pick(booting, booting, unhealthy, unhealthy, unknown, absent, terminated);
      const proving = make === booting && rollout && change.configHash === V2 && { proving: rollout.id };
      return make(id, pick(20 * SECOND, 5 * MINUTE, 11 * MINUTE), { ...change, ...proving });
    },
  );
  const lost = oneIn(6) ? [terminated('i-x', 2 * MINUTE), terminated('i-y', 4 * MINUTE)] : [];
  const warm = (isWarm ? [0, 1].slice(pick(0, 1, 2)) : []).map((at) =>
    booting(`i-w${at}`, MINUTE, {
      configHash: pick(V1, revision.spec.configHash),
      ...pick({ warm: 'ready', state: 'stopped' } as const, { warm: 'preparing' } as const),
    }),
  );
  const live = members.filter(({ goneAt }) => goneAt === undefined);
  const some = (n: number) => live.filter(() => oneIn(n));
  const failure = {
    of: hashOfLaunchSettings(revision),
    stage: 'launch',
    at: NOON - 10 * SECOND,
    cause: { kind: 'never-healthy' },
  } as const;
  const volumes = (hasVolumes ? slots : []).map((slot, at) => ({
    id: volumeId(`vol-${slot}`),
    slot: logicalId(slot),
    name: 'data',
    zone: zoneOf(at),
    letter: 'p',
    at: NOON - DAY,
    ...(oneIn(3) && { unchangedUntil: { at: soon(), reason: 'modified recently' } }),
  }));
  const group = groupOf({
    configHash: revision.spec.configHash,
    revision: revision.number,
    ...(oneIn(30) && { watch: 'destroying' }),
    ...(rollout && { rollout, steady: { number: 1, specHash: plain.specHash, configHash: V1 } }),
    ...(oneIn(7) && { freeze: { reason: 'audit', since: NOON - HOUR, ...(oneIn(2) && { until: soon() }) } }),
    ...(oneIn(8) && { evacuations: [{ zone: 'a', reason: 'outage', at: NOON - HOUR, until: soon() }] }),
    ...(lost.length > 0 && oneIn(2) && { breaker: { openSince: NOON - 2 * MINUTE, reason: 'failures' } }),
    ...(oneIn(20) && { breakerOverrideUntil: soon() }),
    ...(scales && { scaled: { size, since: NOON - HOUR, because: 'its load' } }),
    ...(scales && oneIn(6) && { held: { size, until: soon() } }),
    ...(oneIn(8) && {
      backoff: {
        failures: 2,
        notBefore: soon(),
        lastAt: NOON - SECOND,
        reason: 'r',
        configHash: revision.spec.configHash,
        ...(oneIn(3) && { byHook: true }),
      },
    }),
    ...(oneIn(10) && {
      launchCheck: {
        key: launchCheckKey(revision),
        ...pick<object>(
          { inconclusiveSince: NOON - 50 * MINUTE },
          {
            refusal: {
              why: 'no image',
              cause: failure.cause,
              extent: 'all',
              missingSubnets: [],
              since: NOON - HOUR,
              confirmed: true,
            },
          },
        ),
      },
    }),
    ...(hasVolumes && { volumes }),
    noRoom: [
      ...(oneIn(6) ? ZONES.slice(pick(0, 0, 1)) : []).map(({ subnet }) => ({
        subnet,
        until: NOON + 45 * SECOND,
        reason: 'full',
        ...(spot && { market: 'spot' as const }),
      })),
      ...(oneIn(10)
        ? [{ until: NOON + 5 * SECOND, reason: 'refused', failure: { ...failure, count: pick(0, 1) } }]
        : []),
    ],
    aside: [
      ...some(8).map(({ id }) => ({
        instance: id,
        as: pick('protected', 'protected', 'standby'),
        reason: 'job',
        at: NOON - HOUR,
        until: soon(),
      })),
      ...retained.map(({ id }) => ({
        instance: id,
        as: 'standby',
        retained: true,
        reason: 'failed',
        at: NOON - HOUR,
        since: NOON - HOUR,
        until: FAR_FUTURE,
      })),
    ],
    destroying: some(15).map(({ id }) => ({ instance: id, reason: 'named' })),
    orders: [
      ...some(30).map(({ id }) => destroyOrder(id, oneIn(2) ? { blocked: 'protected' } : {})),
      ...(!isPets && oneIn(15) ? [launchOrder('o-1')] : []),
    ],
  } as Partial<GroupRecord>);

  const listed = live.map(({ id, health }, at) => ({
    name: id,
    instance: id,
    role: 'member',
    votes: true,
    reachable: health === 'healthy',
    leader: at === 0,
  }));
  const cluster = pick<object>(
    { kind: 'read', members: listed },
    { kind: 'read', members: listed },
    { kind: 'read', members: listed },
    { kind: pick('lost', 'unreadable'), reason: 'r' },
  );
  const fixed = {
    members: [...members, ...lost, ...warm, ...retained],
    foreign: [],
    freshId: rolloutId('fresh'),
    ...(isRolled && { steady: { ...plain, spec: { ...plain.spec, configHash: V1 } } }),
    ...(quorum && { cluster }),
    ...(scales && { totals: [withPeak(10 * pick(1, size, size, size + 1))] }),
    ...(oneIn(2) && { launchCheck: pick('done', 'possible') }),
    ...(oneIn(20) && {
      kept: new Map([[instanceId('i-0'), 'its drain was refused']]),
      ...(size % 2 === 0 && { unchecked: new Map([[instanceId('i-1'), 'its check was throttled']]) }),
    }),
    ...(hasVolumes && {
      volumes: volumes
        .filter(() => !oneIn(8))
        .map(({ id, slot, zone }) => ({
          id,
          zone,
          state: 'in-use',
          sizeGib: 10,
          type: 'gp3',
          attachments: [],
          tags: { 'infrakit.logical_id': slot, 'holdfast.volume': 'data' },
        })),
    }),
  } as Observation;
  const window = oneIn(3) ? { open: oneIn(4), changesAt: soon() } : undefined;
  const [min, scheduleAt] = [pick(1, size + 1), soon()];
  const launchTurn = oneIn(15) ? soon() : 0;
  const observedAt = (now: Instant): Observation => ({
    ...fixed,
    ...(window && { window: now < window.changesAt ? window : { open: !window.open } }),
    ...(scales && { limits: now < scheduleAt ? { min: 1, max: 8, changesAt: scheduleAt } : { min, max: 8 } }),
    ...(now < launchTurn && { launchTurn }),
  });
  return withHistory({ group, revision, observedAt }, seed, option);
};

export const seeds = fc.noShrink(fc.integer({ min: 1, max: 2 ** 30 }));

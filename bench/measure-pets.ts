import { DEFAULT_EC2_DELAYS } from '../lib/local/ec2/world.js';
import { AWS_TIMINGS, DEAD_MACHINE } from '../test/support/aws-timings.js';
import { bestTimeText, type Figure, type Measurement } from './figure.js';
import { CALL_MS } from './measure-fleet.js';
import { DYNAMO_CALL_MS, EC2_CALL_MS } from './measure-rest.js';
import { TARGET_HEALTHY_SECONDS } from './repaired-groups.js';
import { type Failure, HOST_RECOVERY_MS, type Shape, startServedGroup } from './served-group.js';

interface Case {
  readonly name: string;
  readonly shape: Shape;
  readonly event: Failure | 'rollout' | 'downtime of a rollout';
  /** The seconds of a control plane that notices everything at once and never waits. */
  readonly best: number;
  readonly atMost?: number;
  readonly missedBecause?: string;
}

const BOOT = (DEFAULT_EC2_DELAYS.bootMs + AWS_TIMINGS.installMs) / 1000;
/** A pet's successor needs its address and volume, so it launches after the shutdown. */
const REPLACEMENT = DEFAULT_EC2_DELAYS.shuttingDownMs / 1000 + BOOT;
const NEW_TARGET = BOOT + TARGET_HEALTHY_SECONDS;
/** One canary, and then the other eleven in threes. */
const BATCHES = 5;

const PET: Shape = { kind: 'pet', size: 1, checked: true };
const ETCD: Shape = { kind: 'etcd', size: 3 };
const WEB: Shape = { kind: 'cattle', size: 4, balanced: true };

const pet = { name: 'pet', shape: PET, best: REPLACEMENT };
const etcd = { name: 'etcd member', shape: ETCD, best: REPLACEMENT };
const balanced = {
  name: 'pet behind a load balancer',
  shape: { ...PET, balanced: true },
  best: REPLACEMENT + TARGET_HEALTHY_SECONDS,
} as const;
const stopping = { ...pet, name: 'pet with a StopCommand', shape: { ...PET, hasStopCommand: true } } as const;
const primary = { ...pet, name: 'PostgreSQL primary', shape: { kind: 'postgres', size: 3 } } as const;
const tuned = ({ name, shape, best }: Omit<Case, 'event'>, UnhealthyTimeout = '2m') => ({
  name: `${name}, UnhealthyTimeout ${UnhealthyTimeout}`,
  shape: { ...shape, more: { Repair: { UnhealthyTimeout } } },
  best,
});

const CASES: readonly Case[] = [
  { ...pet, event: 'terminated', atMost: REPLACEMENT + 5 },
  { ...pet, event: 'host fails' },
  { ...tuned(pet), event: 'host fails', atMost: 580 },
  { ...pet, event: 'EC2 recovers its host' },
  { ...tuned(pet), event: 'EC2 recovers its host' },
  { ...tuned(stopping, '5m'), event: 'host fails' },
  { ...pet, event: 'software dies' },
  { ...tuned(pet), event: 'software dies', atMost: 410 },
  { ...pet, event: 'downtime of a rollout' },
  { ...balanced, event: 'host fails' },
  { ...tuned(balanced), event: 'host fails', atMost: 550 },
  { ...balanced, event: 'downtime of a rollout' },
  { ...etcd, event: 'terminated', atMost: REPLACEMENT + 5 },
  {
    ...etcd,
    event: 'host fails',
    atMost: 420,
    missedBecause: 'a default of 2m would terminate members that restart slowly',
  },
  { ...tuned(etcd), event: 'host fails', atMost: 410 },
  { ...etcd, event: 'software dies' },
  {
    ...tuned({ ...etcd, name: 'etcd of one member', shape: { ...ETCD, size: 1 } }),
    event: 'host fails',
    atMost: 780,
  },
  { ...tuned(primary, '5m'), event: 'host fails' },
  { name: 'etcd, 3 members', shape: ETCD, event: 'rollout', best: 3 * REPLACEMENT },
  { name: 'etcd, 5 members', shape: { ...ETCD, size: 5 }, event: 'rollout', best: 5 * REPLACEMENT },
  {
    name: '10 pets without Volumes, snapshots of a minute',
    shape: { ...PET, size: 10, lacksVolumes: true, snapshotMs: 60_000 },
    event: 'rollout',
    best: 10 * REPLACEMENT,
    atMost: 1_200,
  },
  { name: 'web, 1 of 4', shape: WEB, event: 'software dies', best: NEW_TARGET },
  {
    name: 'web, 1 of 4, HealthCheck',
    shape: { ...WEB, checked: true },
    event: 'software dies',
    best: NEW_TARGET,
  },
  { name: 'web, 1 of 1', shape: { ...WEB, size: 1 }, event: 'software dies', best: NEW_TARGET },
  {
    name: 'web, 12 by quarters',
    shape: { ...WEB, size: 12, more: { Updating: { MaxUnavailable: '25%' } } },
    event: 'rollout',
    best: BATCHES * (AWS_TIMINGS.drainSeconds + NEW_TARGET),
  },
];

/** `down` is set where clients are served before the repair has ended. */
const secondsOf = async ({ shape, event }: Case): Promise<{ seconds: number; down?: number }> => {
  const group = await startServedGroup(shape, { recoversHosts: event === 'EC2 recovers its host' });
  try {
    if (event === 'rollout') return { seconds: (await group.roll()).seconds };
    if (event === 'downtime of a rollout') return { seconds: (await group.roll()).short };
    const { seconds, down } = await group.fail(event);
    return event === 'host fails' && shape.size > 1 ? { seconds, down } : { seconds };
  } finally {
    await group.stop();
  }
};

/** Repairs and rollouts of pets and clusters with volumes, and of cattle for comparison. */
export const measurePets: Measurement = {
  name: 'pets',
  title: "Time until full service, at AWS's timings",
  run: async () => {
    const figures: Figure[] = [];
    for (const one of CASES) {
      const { name, event, best, atMost, missedBecause } = one;
      const { seconds: value, down } = await secondsOf(one);
      figures.push({
        what: `${name}: ${event}`,
        value,
        unit: 's',
        detail: bestTimeText(best),
        ...(atMost && { limit: { atMost } }),
        missedBecause,
      });
      if (down !== undefined)
        figures.push({ what: `${name}: ${event}, time without service`, value: down, unit: 's' });
    }
    return {
      figures,
      notes: [
        `The limit assumes instant detection and no wait: ${DEFAULT_EC2_DELAYS.shuttingDownMs / 1000} s to shut a pet down, ${DEFAULT_EC2_DELAYS.bootMs / 1000} s to start an instance, ${AWS_TIMINGS.installMs / 1000} s to install, and ${TARGET_HEALTHY_SECONDS} s until a target is healthy. The limit of the twelve includes their drains.`,
        `A call is assumed to take ${EC2_CALL_MS} ms to EC2, ${CALL_MS} ms to Systems Manager or a load balancer, and ${DYNAMO_CALL_MS} ms to DynamoDB or SQS. Each event begins 5 s after a sweep. EC2 shows a failed host after ${DEAD_MACHINE.deadCheckMs / 1000} s. It recovers one, after ${HOST_RECOVERY_MS / 1000} s, only where a row says so. It shuts one down in ${DEAD_MACHINE.deadShutdownMs / 1000} s, or ${DEAD_MACHINE.powerOffMs / 1000} s after Holdfast has cut its power.`,
        'Pets and cluster members have a volume, and pets a `HealthCheck`. Service is read from the simulated software and the load balancer each second. A rollout counts until it has succeeded.',
      ],
    };
  },
};

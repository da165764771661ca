import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';
import type { Dice } from './dice.js';

const SERVICES = ['EC2', 'DynamoDB', 'DynamoDB', 'SSM', 'SQS', 'EventBridge', 'Lambda', 'S3', 'SFN'];
/** The calls whose failure matters most. */
const CALLS = [
  { service: 'EC2', operation: 'RunInstances' },
  { service: 'EC2', operation: 'RunInstances' },
  { service: 'EC2', operation: 'TerminateInstances' },
  { service: 'EC2', operation: 'DescribeInstances' },
  { service: 'EC2', operation: 'CreateTags' },
  { service: 'DynamoDB', operation: 'update' },
  { service: 'DynamoDB', operation: 'update' },
  { service: 'DynamoDB', operation: 'takeLease' },
  { service: 'DynamoDB', operation: 'putInstances' },
  { service: 'DynamoDB', operation: 'command' },
  { service: 'DynamoDB', operation: 'create' },
  { service: 'DynamoDB', operation: 'read' },
  { service: 'DynamoDB', operation: 'putEvents' },
  { service: 'DynamoDB', operation: 'wake' },
  { service: 'SQS', operation: 'SendMessage' },
  { service: 'SSM', operation: 'SendCommand' },
];
const ZONES = ['eu-west-1a', 'eu-west-1b', 'eu-west-1c'];

/** Calls that may take effect long after their caller has timed out. */
const LATE_CALLS = [
  { service: 'EC2', operation: 'RunInstances' },
  { service: 'EC2', operation: 'TerminateInstances' },
  { service: 'DynamoDB', operation: 'update' },
  { service: 'DynamoDB', operation: 'update' },
  { service: 'DynamoDB', operation: 'command' },
];

/**
 * A call to EC2 may take effect until its sender's deadline, plus a delay in the network. A write is conditional, so it may take
 * effect much later.
 */
const late = (luck: Dice, times: number): FaultRule => {
  const call = luck.one(LATE_CALLS);
  return { kind: 'late-effect', ms: luck.from(1, call.service === 'EC2' ? 8 : 60) * 1000, ...call, times };
};

/** One fault of a kind that the story has. */
export const faultsOf = (luck: Dice, temper: readonly FaultRule['kind'][]): readonly FaultRule[] => {
  const kind = luck.one(temper);
  const forMs = luck.from(20, 300) * 1000;
  const times = luck.from(1, 6);
  const call = luck.one(CALLS);
  switch (kind) {
    case 'read-lag':
      return [{ kind, ms: luck.from(1, 180) * 1000, forMs }];
    case 'stale-read':
      return [{ kind, ms: luck.from(1, 150) * 1000, chance: luck.fraction(), forMs }];
    case 'throttle':
      // Health checks get no answer for a long time, while everything else works.
      if (luck.chance(0.2))
        return [{ kind, service: 'EC2', operation: 'DescribeInstanceStatus', forMs: 3 * forMs }];
      return luck.chance(0.5) ? [{ kind, service: luck.one(SERVICES), forMs }] : [{ kind, ...call, times }];
    case 'outage':
      // Occasionally EC2 is unavailable for an hour.
      return luck.chance(0.1)
        ? [{ kind, service: 'EC2', forMs: 3_600_000 }]
        : [{ kind, service: luck.one(SERVICES), forMs: luck.from(10, 180) * 1000 }];
    case 'deny':
    case 'hang':
      return [{ kind, service: call.service, forMs }];
    case 'rate':
      return [{ kind, service: call.service, perSecond: luck.one([0, 0.1, 1]), forMs }];
    case 'answer-lost':
      return [{ kind, ...call, times }];
    case 'late-effect':
      return [late(luck, times)];
    case 'crash':
      return luck.chance(0.5)
        ? [{ kind, when: luck.one(['before', 'after']), call: luck.from(1, 60) }]
        : [{ kind, when: luck.one(['before', 'after']), call: luck.from(1, 3), ...call }];
    case 'empty-page':
      return [{ kind, operation: 'DescribeInstances', times }];
    case 'foreign-resources':
      return [{ kind, snapshots: 5_000, volumes: 2_000, instances: 4_000, pageMs: 1_500, forMs }];
    case 'no-capacity':
      return luck.chance(0.6) ? [{ kind, zone: luck.one(ZONES), forMs }] : [{ kind, forMs }];
    case 'launch-limit':
      return [{ kind, burst: 5, forMs }];
    case 'vcpu-quota':
      return [{ kind, vcpus: luck.from(0, 8), forMs }];
    case 'deleted':
      return [{ kind, id: luck.one(['subnet-1', 'subnet-2', 'subnet-3']), forMs }];
    case 'type-refuses-image':
      return [{ kind, instanceType: 't3.small', forMs }];
    case 'partial':
      return [{ kind, atMost: luck.from(1, 2), times }];
    case 'launch-dies':
      return [
        {
          kind,
          code: 'Client.VolumeLimitExceeded',
          message: 'Volume limit exceeded',
          afterMs: luck.from(1, 30) * 1000,
          times,
        },
      ];
    case 'checks-never-pass':
      return [{ kind, status: luck.one(['impaired', 'initializing', 'insufficient-data']), times }];
    case 'slow-boot':
      return [{ kind, ms: luck.from(10, 200) * 1000, times }];
    case 'slow-shutdown':
    case 'stuck-shutdown': {
      // `Force` ends half of them.
      const seconds = luck.from(30, 400);
      return [{ kind: seconds % 2 === 0 ? 'stuck-shutdown' : kind, ms: seconds * 1000, times }];
    }
    case 'slow-address-release':
      return [{ kind, ms: luck.from(5, 90) * 1000, times }];
    case 'slow-snapshot':
    case 'slow-volume-release':
      return [{ kind, ms: luck.from(5, 600) * 1000, times }];
    case 'snapshot-fails':
    case 'attach-sticks':
    case 'volume-fails':
      return [{ kind, times: 1 }];
    case 'command-lost':
      return [{ kind, chance: luck.fraction(), forMs }];
    case 'command-late':
      // Half of them arrive after their deadline, but before Systems Manager gives up a document of 120 s.
      return [
        {
          kind,
          ms: luck.one([luck.from(10, 400), luck.from(131, 149)]) * 1000,
          chance: luck.fraction(),
          forMs,
        },
      ];
    case 'clock-ahead':
      return [{ kind, ms: luck.from(10, 280) * 1000, forMs }];
    case 'root-disk-full':
      return [{ kind, forMs }];
    case 'boot-fails':
      return [{ kind, times }];
    case 'slow-start':
    case 'slow-join':
      return [{ kind, ms: luck.from(5, 60) * 1000, times }];
    case 'events':
      return [
        {
          kind,
          how: luck.one(['late', 'twice', 'never', 'shuffled']),
          ms: luck.from(1, 120) * 1000,
          forMs: forMs * 2,
        },
      ];
  }
};

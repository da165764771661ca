/** One group at AWS's timings. Its service is read from the cloud and the simulated software, and not from Holdfast's records. */

import type { Json } from '../lib/core/base/json.js';
import { simulateDiskMounts } from '../lib/local/models/disks.js';
import { models } from '../lib/local/models/index.js';
import { AWS_TIMINGS, DEAD_MACHINE } from '../test/support/aws-timings.js';
import { completed } from '../test/support/completed.js';
import { POSTGRES_KEYS } from '../test/support/postgres-group.js';
import { CALL_MS } from './measure-fleet.js';
import { DYNAMO_CALL_MS, EC2_CALL_MS } from './measure-rest.js';
import { type Plane, startPlane } from './plane.js';
import { tapClient } from './tap-client.js';

export interface Shape {
  readonly kind: 'pet' | 'etcd' | 'postgres' | 'cattle';
  readonly size: number;
  readonly balanced?: true;
  readonly checked?: true;
  readonly hasStopCommand?: true;
  readonly lacksVolumes?: true;
  /** The time that a snapshot takes, once the group has started. */
  readonly snapshotMs?: number;
  /** Further keys of the document's `Properties`. */
  readonly more?: Readonly<Record<string, Json>>;
}

export type Failure = 'terminated' | 'host fails' | 'EC2 recovers its host' | 'software dies';

/** The time from a host's failure until its instance has rebooted on another. It is one operator's report; AWS gives no time. */
export const HOST_RECOVERY_MS = 390_000;

const ID = 'app';
const LONGEST_SECONDS = 7_200;
const MOUNTS = { pet: '/srv/data', etcd: '/var/lib/etcd', postgres: '/data' };

const documentOf = ({ kind, size, more, ...keys }: Shape, ImageId: string, arn: string | undefined) => ({
  ID,
  Properties: {
    Allocation:
      kind === 'cattle'
        ? { Size: size }
        : { LogicalIDs: Array.from({ length: size }, (_, at) => `10.0.${(at % 3) + 1}.${40 + at}`) },
    Instance: {
      Plugin: 'aws/ec2-instance',
      Properties: {
        RunInstancesInput: { ImageId, InstanceType: 't3.small' },
        Subnets: ['subnet-1', 'subnet-2', 'subnet-3'],
        ...(kind !== 'cattle' &&
          !keys.lacksVolumes && { Volumes: { data: { Mount: MOUNTS[kind], Ebs: { VolumeSize: 20 } } } }),
        ...(arn !== undefined && { TargetGroupARNs: [arn] }),
      },
    },
    Flavor: flavorOf({ kind, ...keys }),
    // A quorum's default would only add three minutes for each member.
    ...((kind === 'etcd' || kind === 'postgres') && { Updating: { Duration: '0s' } }),
    ...more,
  },
});

const flavorOf = ({ kind, checked, hasStopCommand }: Omit<Shape, 'size'>): Json => {
  if (kind === 'etcd') return { Plugin: 'etcd', Properties: { Cluster: ID } };
  if (kind === 'postgres') return { Plugin: 'postgres', Properties: POSTGRES_KEYS };
  return {
    Plugin: 'vanilla',
    Properties: {
      Init: ['#!/bin/sh', 'serve'],
      ...(checked && { HealthCheck: { HTTP: { Port: 80 } } }),
      ...(hasStopCommand && { StopCommand: { Command: 'stop' } }),
    },
  };
};

const slowDownCalls = ({ cloud, clock, principal }: Plane): void => {
  for (const name of ['sweep', 'reconcile', 'check-health', 'instance-changed', 'start-rollout'] as const) {
    const { ec2, dynamo, sqs } = cloud.clients(principal(name));
    tapClient(ec2, (_, next) => clock.sleep(EC2_CALL_MS).then(next));
    for (const client of [dynamo, sqs])
      tapClient(client, (_, next) => clock.sleep(DYNAMO_CALL_MS).then(next));
  }
};

/** Starts the group, and returns it 5 s after a sweep, when the grace of its members is over. */
export const startServedGroup = async (shape: Shape, { recoversHosts = false } = {}) => {
  const { checksMs, installMs, drainSeconds } = AWS_TIMINGS;
  const recoveryMs = recoversHosts ? HOST_RECOVERY_MS : 0;
  const plane = await startPlane({ callMs: CALL_MS, timing: { checksMs, recoveryMs, ...DEAD_MACHINE } });
  const { clock, cloud } = plane;
  const { ec2, elb } = cloud;
  slowDownCalls(plane);
  simulateDiskMounts(cloud);
  const software = models(cloud, { faults: plane.faults, timing: { installMs } });
  cloud.ssm.useNodes(software);
  const arn = shape.balanced && elb.createTargetGroup({ name: ID, deregistrationDelaySeconds: drainSeconds });
  const running = () => ec2.instances().flatMap(({ id, state }) => (state === 'running' ? id : []));
  const serving = (): number => {
    if (arn === undefined) return running().filter((id) => software.serves(id)).length;
    for (const { id } of elb.targets(arn))
      elb.setTarget(arn, id, software.serves(id) ? undefined : 'HTTP 503');
    return elb.targets(arn).filter(({ state }) => state === 'healthy').length;
  };
  const isCluster = shape.kind === 'etcd' || shape.kind === 'postgres';
  /** @returns the seconds until `isOver`, those of them without full service, and those without any. */
  const watch = async (isOver: (isFull: boolean) => boolean) => {
    for (let seconds = 1, short = 0, down = 0; seconds < LONGEST_SECONDS; seconds += 1) {
      await clock.advance(1_000);
      const count = serving();
      const isFull = count >= shape.size;
      if (!isFull) short += 1;
      if (isCluster ? !software.clusters().some(({ decides }) => decides) : count === 0) down += 1;
      if (isOver(isFull)) return { seconds, short, down };
    }
    throw new Error(`${serving()} of ${shape.size} serve after two hours`);
  };

  /** Sends a command that replaces the first member, and watches until its successor serves. */
  const replaceBy = async (command: (id: string) => Promise<unknown>) => {
    const [id = ''] = running();
    const sentAt = clock.now();
    await completed(clock, () => command(id));
    await watch((isFull) => isFull && !running().includes(id));
    return Math.round((clock.now() - sentAt) / 1000);
  };

  let hasRolled = false;
  cloud.events.onEvent((event) => {
    hasRolled ||= event['detail-type'] === 'rollout.succeeded';
  });
  await plane.commit([documentOf(shape, 'ami-0abc', arn)]);
  await watch((isFull) => isFull);
  await clock.advance(600_000);
  await plane.toMinute(5_000);
  if (shape.snapshotMs !== undefined) plane.faults.add({ kind: 'slow-snapshot', ms: shape.snapshotMs });
  return {
    faults: plane.faults,
    /** Fails the primary or the first member, and watches until full service. */
    fail: (how: Failure) => {
      const id = software.replication.sets().at(-1)?.leader ?? running()[0] ?? '';
      if (how === 'terminated') ec2.others.terminate(id);
      else if (how === 'software dies') software.kill(id);
      else ec2.others.crash(id, 'system');
      return watch((isFull) => isFull);
    },
    destroyInstance: () =>
      replaceBy((id) => plane.call('Group.ReplaceInstances', { ID, Instances: [id], Confirm: true })),
    restore: () => {
      const From = ec2.snapshots().flatMap(({ id, state }) => (state === 'completed' ? id : []));
      return replaceBy(() => plane.call('Volume.Restore', { ID, From }));
    },
    roll: async () => {
      hasRolled = false;
      const Spec = documentOf(shape, 'ami-0def', arn);
      await completed(clock, () => plane.call('Group.CommitGroup', { Spec, Confirm: true }));
      return watch(() => hasRolled);
    },
    stop: plane.stop,
  };
};

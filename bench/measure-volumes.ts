/** Steady writers on volumes that grow by themselves. Each writer has a group of its own under one control plane. */

import type { ModifyVolumeRequest } from '@aws-sdk/client-ec2';
import { refusal } from '../lib/local/ec2/errors.js';
import {
  diskFaultAtUsage,
  diskFaultStderrLines,
  USABLE_DISK_SHARE,
} from '../lib/local/models/disk-faults.js';
import { simulateDiskMounts } from '../lib/local/models/disks.js';
import { models } from '../lib/local/models/index.js';
import type { Figure, Measurement } from './figure.js';
import { CALL_MS } from './measure-fleet.js';
import { type Plane, startPlane } from './plane.js';
import { tapClient } from './tap-client.js';

interface Writer {
  /** GiB an hour, which is also the percentage of the first size. */
  readonly rate: number;
  readonly isCluster?: true;
  /** EC2 optimizes each change for this long, whatever the size. */
  readonly optimizingHours?: number;
  readonly mustNotStop?: true;
}

const WRITERS: readonly Writer[] = [
  { rate: 1, mustNotStop: true },
  { rate: 5, mustNotStop: true },
  { rate: 20, mustNotStop: true },
  { rate: 20, isCluster: true, mustNotStop: true },
  { rate: 40 },
  { rate: 20, optimizingHours: 6 },
];

const FIRST_GIB = 100;
const FIRST_PERCENT = 89;
const HOURS = 48;
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
/** EBS User Guide, "Monitor the progress of Amazon EBS volume modifications": the figure is for a change of performance. */
const OPTIMIZING_HOURS_PER_TIB = 6;

const mountOf = ({ isCluster }: Writer): string => (isCluster ? '/var/lib/etcd' : '/data');

const documentOf = (writer: Writer, index: number) => ({
  ID: `writer-${index}`,
  Properties: {
    Allocation: {
      LogicalIDs: (writer.isCluster ? [1, 2, 3] : [1]).map((net) => `10.0.${net}.${40 + index}`),
    },
    Instance: {
      Plugin: 'aws/ec2-instance',
      Properties: {
        RunInstancesInput: { ImageId: 'ami-0abc', InstanceType: 't3.small' },
        Subnets: ['subnet-1', 'subnet-2', 'subnet-3'],
        Volumes: { data: { Mount: mountOf(writer), Ebs: { VolumeSize: FIRST_GIB, MaxVolumeSize: 16_384 } } },
      },
    },
    Flavor: writer.isCluster
      ? { Plugin: 'etcd', Properties: {} }
      : {
          Plugin: 'vanilla',
          Properties: { Init: ['#!/bin/sh', 'serve'], HealthCheck: { HTTP: { Port: 80 } } },
        },
  },
});

/** A volume's file system and its writer. */
interface Disk {
  readonly writer: Writer;
  readonly volume: string;
  readonly instance: string | undefined;
  usedGib: number;
  /** The size of the file system, which follows the volume's a minute later. */
  sizeGib: number;
  seenGib: number;
  optimizedAt: number;
  stoppedMinutes: number;
  highestPercent: number;
}

const percentOf = ({ usedGib, sizeGib }: Disk): number => (100 * usedGib) / (USABLE_DISK_SHARE * sizeGib);

const disksOf = ({ cloud }: Plane): readonly Disk[] =>
  WRITERS.flatMap((writer, index) =>
    cloud.ec2
      .volumes()
      .filter(({ tags }) => tags['infrakit.group'] === `writer-${index}`)
      .map(({ id, attachment }) => ({
        writer,
        volume: id,
        instance: attachment?.instance,
        usedGib: (USABLE_DISK_SHARE * FIRST_GIB * FIRST_PERCENT) / 100,
        sizeGib: FIRST_GIB,
        seenGib: FIRST_GIB,
        optimizedAt: 0,
        stoppedMinutes: 0,
        highestPercent: 0,
      })),
  );

/** The local EC2 allows four changes a day. This adds the state `optimizing`, in which EC2 accepts no other change. */
const refuseWhileOptimizing = ({ cloud, clock, principal }: Plane, disks: readonly Disk[]): void =>
  tapClient(cloud.clients(principal('reconcile')).ec2, async ({ operation, input }, next) => {
    const { VolumeId, Size = 0 } = input as ModifyVolumeRequest;
    const disk = disks.find(({ volume }) => operation === 'ModifyVolume' && volume === VolumeId);
    if (disk === undefined) return next();
    if (clock.now() < disk.optimizedAt)
      throw refusal('IncorrectModificationState', 'The volume is being optimized.');
    const answer = await next();
    const hours = disk.writer.optimizingHours ?? (OPTIMIZING_HOURS_PER_TIB * Size) / 1_024;
    disk.optimizedAt = clock.now() + hours * HOUR_MS;
    return answer;
  });

const writeForMinute = (disk: Disk, volumeGib: number): void => {
  [disk.sizeGib, disk.seenGib] = [disk.seenGib, volumeGib];
  const wanted = disk.usedGib + disk.writer.rate / 60;
  if (wanted > USABLE_DISK_SHARE * disk.sizeGib) disk.stoppedMinutes += 1;
  disk.usedGib = Math.min(wanted, USABLE_DISK_SHARE * disk.sizeGib);
  disk.highestPercent = Math.max(disk.highestPercent, percentOf(disk));
};

const runWriters = async (hours: number): Promise<readonly Disk[]> => {
  const plane = await startPlane({ callMs: CALL_MS });
  try {
    const { cloud, clock } = plane;
    simulateDiskMounts(cloud);
    const software = models(cloud, { faults: plane.faults });
    cloud.ssm.useNodes(software);
    await plane.commit(WRITERS.map(documentOf));
    await plane.converge();
    const disks = disksOf(plane);
    refuseWhileOptimizing(plane, disks);
    cloud.ssm.useNodes({
      managed: software.managed,
      runOnNode: async (id, ...call) => {
        const output = await software.runOnNode(id, ...call);
        const disk = disks.find(({ instance }) => instance === id);
        const fault = disk && diskFaultAtUsage(mountOf(disk.writer), disk.sizeGib, percentOf(disk));
        return { ...output, stderr: diskFaultStderrLines(fault) + output.stderr };
      },
    });
    await plane.toMinute(5_000);
    for (let minute = 0; minute < hours * 60; minute += 1) {
      const sizes = new Map(cloud.ec2.volumes().map(({ id, sizeGib }) => [id, sizeGib]));
      for (const disk of disks) writeForMinute(disk, sizes.get(disk.volume) ?? 0);
      await clock.advance(MINUTE_MS);
    }
    return disks;
  } finally {
    await plane.stop();
  }
};

const figureOf = (writer: Writer, disks: readonly Disk[]): Figure => {
  const { rate, isCluster, optimizingHours, mustNotStop } = writer;
  const most = (of: (disk: Disk) => number) =>
    Math.max(...disks.filter((it) => it.writer === writer).map(of));
  const slowly = optimizingHours === undefined ? '' : `, each change optimizes for ${optimizingHours} h`;
  return {
    what: `${isCluster ? 'cluster of three' : 'pet'}, ${rate} GiB an hour${slowly}`,
    value: most((it) => it.stoppedMinutes),
    unit: 'min',
    ...(mustNotStop && { limit: { atMost: 0 } }),
    detail: `at most ${Math.ceil(most((it) => it.highestPercent))}% full; ends at ${most((it) => it.sizeGib)} GiB`,
  };
};

export const measureVolumes: Measurement = {
  name: 'volumes',
  title: 'Time that a steady writer is stopped',
  run: async ({ hours = HOURS }) => {
    const disks = await runWriters(hours);
    return {
      figures: WRITERS.map((writer) => figureOf(writer, disks)),
      notes: [
        `Each writer runs for ${hours} hours on a volume that starts at ${FIRST_GIB} GiB and ${FIRST_PERCENT}% full. EC2 allows four changes in 24 hours, and none while it optimizes the last: ${OPTIMIZING_HOURS_PER_TIB} hours for each TiB of the new size. The file system follows a minute after its volume.`,
      ],
    };
  },
};

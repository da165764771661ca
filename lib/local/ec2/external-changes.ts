import type { InstanceMetadataOptionsRequest } from '@aws-sdk/client-ec2';
import { parseCidr } from './addresses.js';
import type { Ec2Context } from './context.js';
import {
  currentInstanceVersion,
  type Ec2TagMap,
  type InstanceVersion,
  type StoredInstance,
} from './instance-item.js';
import { INSTANCE_TYPES } from './instance-types.js';
import { createLocalInstance } from './launch.js';
import { metadataOptionsOf } from './metadata-options.js';
import { setDeleteOnTermination } from './volumes/delete-on-termination.js';
import { takeSnapshot } from './volumes/snapshots.js';
import { currentVolumeVersion } from './volumes/volume-item.js';

/**
 * Simulates changes that other users of the account, or EC2 itself, make. They apply at once, regardless of injected lag, faults
 * and termination protection.
 */
export interface ExternalEc2Changes {
  /** Terminates an instance, as a user or another tool would. */
  terminate(id: string): void;
  stop(id: string): void;
  /** The instance shuts itself down. */
  shutDown(id: string): void;
  start(id: string): void;
  /** Gives a stopped instance another type. Reads show that without a lag. */
  changeType(id: string, instanceType: string): void;
  /** Fails the instance's status check, the system's when the host is broken, or only that of its attached volumes. */
  impair(id: string, check?: 'instance' | 'system' | 'ebs'): void;
  /** Hangs the kernel, or with `system` fails the host. The software and the agent stop responding at once, and EC2 notices later. */
  crash(id: string, check?: 'instance' | 'system'): void;
  /** Makes the instance's status checks report `insufficient-data` until `heal` is called. */
  silence(id: string): void;
  /** Makes the status checks pass again. The software of a crashed machine still needs a reboot. */
  heal(id: string): void;
  /** Sends the interruption warning now, and terminates two minutes later. */
  interruptSpot(id: string): void;
  recommendRebalance(id: string): void;
  /** Replaces the instance's scheduled events. They are only reported: nothing happens at their time. */
  schedule(id: string, events: InstanceVersion['scheduled']): void;
  /** Turns termination protection on or off. */
  protect(id: string, on?: boolean): void;
  tag(id: string, tags: Ec2TagMap): void;
  untag(id: string, keys: readonly string[]): void;
  /**
   * Launches an unmanaged instance with any tags, including reserved ones.
   * @returns its ID.
   */
  launchForeign(launch: {
    readonly tags: Ec2TagMap;
    readonly subnet?: string;
    readonly instanceType?: string;
    readonly imageId?: string;
    readonly privateIp?: string;
    readonly spot?: boolean;
    /** The user data in base64. */
    readonly userData?: string;
    readonly metadataOptions?: InstanceMetadataOptionsRequest | undefined;
    /** The profile's name or ARN. */
    readonly instanceProfile?: string;
  }): string;
  /** Detaches a volume from its instance, and deletes it. */
  deleteVolume(id: string): void;
  /** Sets `DeleteOnTermination` of an attached volume. */
  deleteOnTermination(id: string): void;
  /** Forces a detachment, even of a mounted volume. */
  detachVolume(id: string): void;
  /** Overwrites a volume's content. */
  writeVolume(id: string, holds: 'zeros' | 'data'): void;
  /** Takes a snapshot with the volume's tags, as Data Lifecycle Manager does with `CopyTags`. @returns its ID. */
  snapshotVolume(id: string): string;
  /** Moves a snapshot to another storage tier, at once. */
  moveSnapshot(id: string, tier: 'archive' | 'standard'): void;
  /** Replaces all tags of a volume. */
  tagVolume(id: string, tags: Ec2TagMap): void;
}

export function externalEc2Changes(context: Ec2Context): ExternalEc2Changes {
  const { clock, lifecycle, state } = context;

  const known = (id: string): StoredInstance => {
    const item = state.get(id);
    if (!item) throw new Error(`no instance "${id}"; list the instances with "holdfast cloud ls"`);
    return item;
  };
  const inState = (id: string, wanted: string, verb: string): StoredInstance => {
    const item = known(id);
    const { state: now } = currentInstanceVersion(item);
    if (now !== wanted) throw new Error(`instance "${id}" is ${now}: only a ${wanted} one can be ${verb}`);
    return item;
  };

  const volume = (id: string) => {
    const item = context.volumes.get(id);
    if (item === undefined || currentVolumeVersion(item).state === 'deleted')
      throw new Error(`no volume "${id}"`);
    return item;
  };

  return {
    deleteVolume: (id) => {
      context.volumes.release(volume(id));
      context.volumes.change(volume(id), { state: 'deleted' });
    },
    deleteOnTermination: (id) => setDeleteOnTermination(context, id, { isDeleted: true }),
    detachVolume: (id) => context.volumes.release(volume(id)),
    writeVolume: (id, holds) => void Object.assign(volume(id), { holds }),
    snapshotVolume: (id) => takeSnapshot(context, id, currentVolumeVersion(volume(id)).tags).id,
    moveSnapshot: (id, tier) => {
      const snapshot = context.volumes.snapshots.get(id);
      if (snapshot === undefined) throw new Error(`no snapshot "${id}"`);
      snapshot.isArchived = tier === 'archive';
    },
    tagVolume: (id, tags) => context.volumes.change(volume(id), { tags }),
    terminate: (id) => lifecycle.end(known(id), 'somebody'),
    stop: (id) => lifecycle.stop(inState(id, 'running', 'stopped')),
    shutDown: (id) => lifecycle.shutDown(inState(id, 'running', 'shut down')),
    start: (id) => lifecycle.start(inState(id, 'stopped', 'started')),
    changeType: (id, instanceType) => {
      Object.assign(inState(id, 'stopped', 'changed').facts, { instanceType });
      context.books.write(id, { instanceType });
    },
    impair: (id, check = 'instance') => {
      const item = inState(id, 'running', 'impaired');
      const before = currentInstanceVersion(item).checks;
      if (check === 'ebs') {
        state.change(item, clock.now(), { checks: { ...before, ebsImpairedSince: clock.now() } });
        return;
      }
      const checks = {
        ...before,
        instance: 'impaired',
        system: check === 'system' ? 'impaired' : 'ok',
      } as const;
      state.change(item, clock.now(), { checks, impairedSince: clock.now() });
    },
    crash: (id, check = 'instance') => lifecycle.crash(inState(id, 'running', 'crashed'), check),
    silence: (id) => {
      const checks = { instance: 'insufficient-data', system: 'insufficient-data' } as const;
      state.change(inState(id, 'running', 'silenced'), clock.now(), { checks });
    },
    heal: (id) => {
      const item = inState(id, 'running', 'healed');
      state.change(item, clock.now(), {
        checks: { instance: 'ok', system: 'ok' },
        impairedSince: undefined,
        crashed: undefined,
      });
    },
    interruptSpot: (id) => {
      const item = known(id);
      if (item.facts.spotRequest === undefined) {
        throw new Error(`instance "${id}" is not a Spot instance: EC2 does not interrupt it`);
      }
      lifecycle.interrupt(item);
    },
    recommendRebalance: (id) => lifecycle.recommendRebalance(known(id)),
    schedule: (id, scheduled) => state.change(known(id), clock.now(), { scheduled }),
    protect: (id, on = true) => state.change(known(id), clock.now(), { protected: on }),
    tag: (id, tags) => {
      const item = known(id);
      state.change(item, clock.now(), { tags: { ...currentInstanceVersion(item).tags, ...tags } });
    },
    untag: (id, keys) => {
      const item = known(id);
      const left = Object.entries(currentInstanceVersion(item).tags).filter(([key]) => !keys.includes(key));
      state.change(item, clock.now(), { tags: Object.fromEntries(left) });
    },
    launchForeign: (wanted) => {
      const world = context.world();
      const subnet = world.subnets.find(({ id }) => id === (wanted.subnet ?? world.subnets[0]?.id));
      if (!subnet) throw new Error(`no subnet "${wanted.subnet}"`);
      const privateIp = wanted.privateIp ?? state.addresses.next(subnet.id, parseCidr(subnet.cidr));
      if (privateIp === undefined) throw new Error(`no free address in subnet "${subnet.id}"`);
      if (state.addresses.isTaken(subnet.id, privateIp)) throw new Error(`address "${privateIp}" is in use`);
      const instanceType = wanted.instanceType ?? 't3.micro';
      const image = world.images.find(({ id }) => id === wanted.imageId) ?? world.images[0];
      return createLocalInstance(context, {
        reservation: context.newId('r'),
        launchIndex: 0,
        zone: subnet.zone,
        subnet: subnet.id,
        vpc: subnet.vpc,
        instanceType,
        architecture: INSTANCE_TYPES.get(instanceType)?.architecture ?? 'x86_64',
        imageId: wanted.imageId ?? image?.id ?? 'ami-0abc',
        ...(wanted.spot ? { spotRequest: context.newId('sir') } : {}),
        privateIp,
        devices: [image?.rootDevice ?? '/dev/xvda'],
        securityGroups: [],
        ...(wanted.userData === undefined ? {} : { userData: wanted.userData }),
        ...(wanted.instanceProfile === undefined ? {} : { instanceProfile: wanted.instanceProfile }),
        metadataOptions: metadataOptionsOf(world, image, wanted.metadataOptions),
        ebsOptimized: false,
        monitoring: false,
        tags: wanted.tags,
        volumeTags: {},
        interfaceTags: {},
        protected: false,
        foreign: true,
      }).facts.id;
    },
  };
}

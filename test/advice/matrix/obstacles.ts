import type { JsonObject } from '../../../lib/core/base/json.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';
import { holdfast } from '../command-line.js';
import { fault, ID, refusing } from '../story.js';
import { FIRST_SETTINGS, IMAGES, type Settings, TYPES } from './kinds.js';
import type { Scene } from './scene.js';

/** What a person does about an obstacle, once a text has named it. */
export type Cure = {
  readonly named: RegExp;
  /** A member's log names it too. */
  readonly isInLog?: true;
  /** EC2 refuses to start a stopped instance for it, and says so. */
  readonly blocksStart?: true;
} & (
  | { readonly change: Partial<Settings> }
  /** @returns whether the text was of any use. */
  | { apply(text: string): boolean }
);

/** What stands in the way back. */
export interface Obstacle {
  /** The outages with which it can occur; all by default. */
  readonly meets?: RegExp;
  readonly updating?: JsonObject;
  /** Runs some time before the outage. */
  prepare?(scene: Scene): Promise<void>;
  /** Runs just before the outage. Without a cure, the way back needs only commands of `status`, or time. */
  begin?(scene: Scene, hit: readonly TrueInstanceState[]): Cure | undefined | Promise<Cure | undefined>;
}

const once = (end: () => unknown) => {
  let hasEnded = false;
  return () => {
    if (hasEnded) return false;
    end();
    hasEnded = true;
    return true;
  };
};

const failing = (rule: FaultRule, named: RegExp, more?: Pick<Cure, 'blocksStart'>): Obstacle => ({
  begin: ({ world }) => ({ named, apply: once(fault(world, rule)), ...more }),
});

const deleted = (id: string, change: Partial<Settings>): Obstacle => ({
  begin: ({ world }) => {
    fault(world, { kind: 'deleted', id });
    return { named: new RegExp(id), change };
  },
});

const volumeStuck: Obstacle['begin'] = ({ world, members }) => {
  const end = fault(world, { kind: 'slow-volume-release', ms: 6 * 3_600_000 });
  const apply = (text: string) => {
    const held = world.cloud.ec2
      .volumes()
      .filter(
        ({ id, attachment }) =>
          text.includes(id) && attachment && !members().some((it) => it.id === attachment.instance),
      );
    for (const { id } of held) world.others.detachVolume(id);
    if (held.length > 0) end();
    return held.length > 0;
  };
  return { named: /detach/, apply };
};

const tagsLost: Obstacle['begin'] = ({ world, volumeOf }, hit) => {
  const lost = new Map(hit.flatMap(({ id }) => volumeOf(id) ?? []).map(({ id, tags }) => [id, { ...tags }]));
  for (const id of lost.keys()) world.others.tagVolume(id, {});
  const apply = (text: string) => {
    const named = [...lost].filter(([id]) => text.includes(id));
    for (const [id, tags] of named) {
      world.others.tagVolume(id, tags);
      lost.delete(id);
    }
    return named.length > 0;
  };
  return { named: /restore (its|their|the) tags|create-tags/, apply };
};

/** Another instance takes each member's address as soon as that is free. */
const addressHeld: Obstacle['begin'] = ({ world }, hit) => {
  const [wanted, holders] = [new Set(hit), [] as string[]];
  const end = world.before(({ operation }) => {
    if (operation !== 'RunInstances') return;
    for (const member of wanted) {
      try {
        holders.push(
          world.others.launchForeign({ tags: {}, subnet: member.subnet, privateIp: member.privateIp }),
        );
        wanted.delete(member);
      } catch {
        // The member still has its address.
      }
    }
  });
  const release = () => {
    end();
    holders.forEach(world.others.terminate);
  };
  return { named: /release the address/, apply: once(release) };
};

const bootEnds: Obstacle['begin'] = ({ world, nodes }, hit) => {
  const places = new Set(hit.map(({ privateIp }) => privateIp));
  world.cloud.ec2.onBoot(({ id, privateIp }) => {
    if (!hit.some((it) => it.id === id) && places.delete(privateIp)) nodes.endBoot(id);
  });
  return undefined;
};

const NOT_RELEASE = /^(?!release)/;

export const OBSTACLES: Readonly<Record<string, Obstacle>> = {
  none: {},
  image: deleted(IMAGES.old, { image: IMAGES.other }),
  profile: deleted(FIRST_SETTINGS.profile, { profile: 'new-profile' }),
  // EC2 deletes no security group that is in use.
  securityGroup: {
    ...deleted(FIRST_SETTINGS.securityGroup, { securityGroup: 'sg-1' }),
    meets: /allTerminated/,
  },
  soldOut: {
    begin: ({ world }) => {
      fault(world, { kind: 'no-capacity', instanceType: TYPES.small });
      const named = /more instance types|InsufficientInstanceCapacity/;
      return { named, change: { types: [TYPES.small, TYPES.large] }, blocksStart: true };
    },
  },
  quota: failing({ kind: 'vcpu-quota', vcpus: 0 }, /quota|VcpuLimitExceeded/, { blocksStart: true }),
  volumeStuck: { begin: volumeStuck },
  attachThrottled: failing(
    { kind: 'throttle', operation: 'AttachVolume' },
    /AttachVolume|RequestLimitExceeded|request limit/,
  ),
  attachDenied: failing(
    { kind: 'deny', service: 'EC2', operation: 'AttachVolume' },
    /AttachVolume|permission to attach/,
  ),
  keyRevoked: {
    begin: ({ world }) => ({
      named: /KMS|CustomerKeyHasBeenRevoked/,
      apply: once(refusing(world, 'AttachVolume', 'CustomerKeyHasBeenRevoked')),
      blocksStart: true,
    }),
  },
  tagsLost: { begin: tagsLost },
  addressHeld: { begin: addressHeld },
  mirrorDown: {
    begin: ({ nodes }) => {
      nodes.setMirrorDown(true);
      return {
        named: /cannot install|is installing/,
        isInLog: true,
        apply: once(() => nodes.setMirrorDown(false)),
      };
    },
  },
  bootEnds: { begin: bootEnds },
  freeze: { begin: async ({ world }) => void (await world.api('Group.Freeze', { ID, Reason: 'audit' })) },
  rolloutStopped: {
    meets: NOT_RELEASE,
    prepare: async ({ world, change, advance }) => {
      await change({ key: 'holdfast' });
      await holdfast(world, `group stop-update ${ID}`);
      await advance(420);
    },
  },
  windowClosed: {
    meets: NOT_RELEASE,
    updating: { MaintenanceWindows: [{ Cron: '0 20 * * *', Duration: '2h' }] },
  },
  breakerOpen: {
    begin: ({ world }) =>
      void fault(world, { kind: 'launch-dies', code: 'Server.InternalError', forMs: 20 * 60_000 }),
  },
};

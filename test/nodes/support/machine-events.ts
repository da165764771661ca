import { afterAll, beforeAll, expect, it } from 'vitest';
import type { SpecDocument } from '../../../lib/app/api-types.js';
import type { GuestImage, ImageLayer } from '../../../lib/local/real/guest-image.js';
import { restsBetweenSweeps } from './at-rest.js';
import { fetchCertificate, type Way } from './clients.js';
import { type ClusterInUse, clusterInUse, ID } from './cluster-in-use.js';
import { describeOnNodes } from './describe-on-nodes.js';
import { cutPower } from './failed-host.js';
import { healthyAfterBoot } from './healthy-after-boot.js';
import { killAndAwaitRestart } from './kill-unit.js';
import type { RealWorldOptions } from './real-world.js';
import type { Store } from './software.js';
import { bareImage, retiredBackports, softwareImageWith } from './test-image.js';
import { type Packaged, upgradeUnattended, withSecurityUpdates } from './unattended-upgrade.js';

/** A group that the machine events happen to. */
export interface Subject {
  readonly title: string;
  /** Called when the suite starts. `base` lies below `enabled` and `lacking`, in place of the usual images. */
  prepare(): { readonly store: Store; readonly base?: GuestImage } & Pick<
    RealWorldOptions,
    'files' | 'limits'
  >;
  /** What it needs on this machine besides. */
  readonly programs?: readonly string[];
  /** The group `managers` of a subject of workers. It forms first, and `setUp` of the store runs there. */
  readonly managers?: SpecDocument;
  readonly hasVolume: boolean;
  readonly way: Way;
  /** Leaves the software's own service enabled, as its package does. */
  readonly enabled: ImageLayer;
  /** Makes an image without the software, on which the boot script can install it. */
  readonly lacking: ImageLayer;
  /** Succeeds on a member after a clean shutdown and a start. */
  readonly afterShutdown?: string;
  /** Succeeds on a member that has installed its software at boot. */
  readonly afterInstall: string;
  /** The unit that systemd restarts when its server is killed. Absent if the flavor has no cluster. */
  readonly unit?: string;
  /** Absent if the software is the user's. */
  readonly server?: Packaged;
}

export type MachineEvent =
  | 'power cut after joining'
  | 'power cut of all'
  | 'server killed'
  | 'rest'
  | 'upgrade'
  | 'reboot one'
  | 'reboot all'
  | 'stop and start'
  | 'clean shutdown'
  | 'volume missing'
  | 'no software';

/** No member is replaced for being slow on a busy host. */
export const PATIENT = { Repair: { Grace: '20m' }, Updating: { HealthTimeout: '20m' } };

/**
 * A pet gets its first snapshot as soon as it is healthy. On real nodes, a snapshot freezes the file system and holds its mount. That
 * would sync the writes that a power cut should lose, and can make an unmount fail.
 */
export const NO_SNAPSHOTS = { Backup: { Snapshots: false } };
/** How systemd reports a unit or a mount that did not stop in order. */
const UNCLEAN = /Failed with result|timed out|Killing process|remains running|Failed unmounting/;

/**
 * What every flavor has to survive, each time under a writer that must lose no acknowledged write. The group starts on an image where
 * the software's own service is enabled, with encrypted volumes.
 * @param only the events to play; all when absent.
 */
export const machineEvents = (subject: Subject, only?: readonly MachineEvent[]): void => {
  const { title, hasVolume, way, server, unit } = subject;
  const plays = (name: MachineEvent) => only === undefined || only.includes(name);
  describeOnNodes(`machine events: ${title}`, () => {
    let cluster: ClusterInUse;
    let mount: string;
    let lacking: GuestImage;
    const ids = () => cluster.addresses.map(cluster.idAt);
    const first = () => ids()[0] ?? '';
    const stateOf = (id: string) => cluster.world.cloud.ec2.instance(id)?.state;
    const off = (id: string) => {
      const { until, nodes } = cluster.world;
      return until(`${id} is off`, () => stateOf(id) === 'stopped' && !nodes.instance(id).isOn, 40);
    };
    const healthy = () => healthyAfterBoot(cluster.world, ID, ids(), 120);
    /** Terminates the first member, and waits for its successor. */
    const replaceFirst = async (id = first()) => {
      cluster.world.terminate(id);
      await cluster.world.until('a successor', () => !['', id].includes(first()), 120);
      await cluster.world.settle(ID, 300);
    };
    const keepingMembers = async (act: () => Promise<unknown>) => {
      const before = ids();
      await act();
      await healthy();
      expect(ids()).toEqual(before);
    };
    const event = (name: MachineEvent, claim: string, act: () => Promise<unknown>) => {
      if (plays(name)) it(claim, () => cluster.underWrites(way, act));
    };

    beforeAll(async () => {
      const { store, base, ...options } = subject.prepare();
      mount = store.mount;
      lacking = withLayer(withLayer(base ?? bareImage(), subject.lacking), retiredBackports());
      const enabled = withLayer(base ?? softwareImageWith(), subject.enabled);
      const image =
        server && plays('upgrade') ? withLayer(enabled, withSecurityUpdates(server.packages)) : enabled;
      cluster = await clusterInUse(store, title, { image, ...options });
      if (subject.managers !== undefined) {
        await cluster.world.commit(subject.managers);
        await cluster.world.settle('managers', 300);
      }
      const properties = unit === undefined ? { ...PATIENT, ...NO_SNAPSHOTS } : PATIENT;
      await cluster.declare('formed', { disks: hasVolume, properties });
      if (way === 'encrypted') await fetchCertificate(cluster.world, cluster.client, ID);
      await cluster.setUp(cluster.world.members('managers')[0]?.id ?? first());
    });
    afterAll(() => cluster?.stop());

    // This comes first, while the members have just joined. With volumes, no member is left that could hide another's loss.
    event(
      'power cut after joining',
      'resumes from its data after a power cut just after joining',
      async () => {
        await cutPower(cluster.world, ID, hasVolume ? ids() : ids().slice(-1), { isYoung: true });
        await healthy();
        if (hasVolume)
          for (const id of ids()) expect(await cluster.on(id, `find ${mount} -name '*.old-*'`)).toBe('');
      },
    );

    if (unit !== undefined) {
      event('server killed', 'restarts its server after SIGKILL', () =>
        keepingMembers(() => cluster.on(first(), killAndAwaitRestart(unit))),
      );

      event('rest', 'is woken by no sweep while it is sound', () =>
        restsBetweenSweeps(cluster.world, subject.managers === undefined ? ID : 'managers'),
      );
    }

    it("serves from its own data on an image where the software's service is enabled", () =>
      cluster.underWrites(way, healthy));

    if (server !== undefined)
      event('upgrade', 'keeps its server running while unattended-upgrades installs security updates', () =>
        keepingMembers(() => upgradeUnattended(cluster.world, first(), server)),
      );

    event('power cut of all', 'returns by itself after a power cut of all members', async () => {
      await cutPower(cluster.world, ID, ids());
      await healthy();
    });

    event('reboot one', 'takes back a member that was rebooted', () =>
      keepingMembers(() => cluster.world.reboot(first())),
    );

    event('reboot all', 'returns by itself after all members were rebooted at once', () =>
      keepingMembers(() => Promise.all(ids().map((id) => cluster.world.reboot(id)))),
    );

    event('stop and start', 'takes back a member that was stopped and started', () =>
      keepingMembers(async () => {
        const id = first();
        cluster.world.cloud.ec2.others.stop(id);
        await off(id);
        cluster.world.cloud.ec2.others.start(id);
      }),
    );

    event('clean shutdown', 'stops its software in order when a member shuts down', async () => {
      const { world, on } = cluster;
      const id = first();
      await keepingMembers(async () => {
        await world.exec(id, 'logger the test shuts down; shutdown -h now');
        await off(id);
        const [, journal = ''] = world.console(id).split('the test shuts down');
        world.cloud.ec2.others.start(id);
        const lines = journal.split('\n').filter((line) => line.includes(' systemd[1]: '));
        const unclean = lines.filter((line) => UNCLEAN.test(line) && !line.includes('guest-agent'));
        expect(unclean, unclean.join('\n')).toEqual([]);
        expect(lines.join('\n')).toContain(hasVolume ? `Unmounted ${unitOf(mount)}` : 'Stopped target basic');
      });
      await on(id, subject.afterShutdown ?? 'true');
    });

    if (hasVolume)
      event('volume missing', 'turns a member off that reboots without its volume', async () => {
        const { world } = cluster;
        const id = first();
        const volumes = world.cloud.ec2.volumes().filter(({ attachment }) => attachment?.instance === id);
        await world.exec(id, 'logger the test reboots');
        await world.reboot(
          id,
          volumes.map((volume) => volume.id),
        );
        await off(id);
        const [, journal = ''] = world.console(id).split('the test reboots');
        expect(journal).toContain(`${mount} is not mounted`);
        // Ordinary services start after this target.
        expect(journal).not.toContain('Reached target basic');
        await replaceFirst(id);
      });

    event('no software', 'installs its software on an image that lacks it', async () => {
      await cluster.world.useImage(lacking);
      await replaceFirst();
      await cluster.on(first(), subject.afterInstall);
    });
  }, ['mmdebstrap', 'losetup', 'busybox', ...(subject.programs ?? [])]);
};

const withLayer = ({ release, layers }: GuestImage, layer: ImageLayer): GuestImage => ({
  release,
  layers: [...layers, layer],
});

const unitOf = (mount: string): string => `${mount.slice(1).replaceAll('/', '-')}.mount`;

import { afterAll, beforeAll, expect, it } from 'vitest';
import { runProgramOrThrow } from '../../../lib/local/real/run-program.js';
import { fetchCertificate } from './clients.js';
import { ADDRESSES, type ClusterInUse, clusterInUse, ID } from './cluster-in-use.js';
import { describeOnNodes } from './describe-on-nodes.js';
import type { Subject } from './machine-events.js';
import { holdfastOn } from './page-on-nodes.js';
import { bareImage, retiredBackports, softwareImageWith } from './test-image.js';

const [FIRST, SECOND, LAST] = ADDRESSES;

const MIRROR_URL = 'http://127.0.0.1:8000';
/** apt reads the offered packages from a server on the instance's own loopback, which is down until a test starts it. */
const MIRROR = {
  name: 'mirror',
  script: `echo 'deb [trusted=yes] ${MIRROR_URL} ./' >/etc/apt/sources.list.d/offered.list`,
};
const START_MIRROR = 'systemd-run -q python3 -m http.server -b 127.0.0.1 -d /var/local/packages 8000';

interface Outages {
  /** The software's name in the reason of a member that cannot install it. */
  readonly software: string;
  /** After this long, the boot script of 0.10.0 gave up its installation. */
  readonly oldLimitSeconds: number;
  /** Declares the flavor's own tests, which run before the mirror's outage. */
  readonly more?: (cluster: () => ClusterInUse) => void;
}

/** Runs `act` while the instances' network has this nftables chain. */
export const withChain = async <T>(
  { world }: ClusterInUse,
  family: 'bridge' | 'inet',
  chain: string,
  act: () => Promise<T>,
): Promise<T> => {
  const [program = '', ...prefix] = world.nodes.network;
  const nft = (commands: string) => runProgramOrThrow(program, [...prefix, '/usr/sbin/nft', commands]);
  await nft(`table ${family} outage {\nchain dropping {\n${chain}\n}\n}`);
  return act().finally(() => nft(`delete table ${family} outage`));
};

export const healthOf = async ({ world }: ClusterInUse) =>
  (await world.api('Flavor.Healthy', { ID })).Instances;

export const allHealthy = (cluster: ClusterInUse, seconds: number) =>
  cluster.world.until(
    'three healthy members',
    async () => (await healthOf(cluster)).filter(({ Health }) => Health === 'healthy').length === 3,
    seconds,
  );

/** As on EC2 after a security group has lost a rule, the members' established connections stay. */
export const itReportsAFirewall = (current: () => ClusterInUse): void =>
  it('raises a cluster alarm while its members can open no connection to each other', async () => {
    const cluster = current();
    const { world } = cluster;
    const before = ADDRESSES.map(cluster.idAt);
    const alarmIs = (isRaised: boolean) =>
      world.until(
        `the alarm is ${isRaised ? 'raised' : 'cleared'}`,
        async () => ((await world.view(ID)).ClusterAlarm !== undefined) === isRaised,
        90,
      );
    const drop = `type filter hook forward priority -1;
      ip saddr { ${ADDRESSES.join(', ')} } tcp flags & (syn | ack) == syn drop`;
    await alarmIs(false);
    await cluster.underWrites('encrypted', () =>
      withChain(cluster, 'bridge', drop, async () => {
        await alarmIs(true);
        const { out } = await holdfastOn(world, ['status']);
        expect(out).toMatch(/cluster alarm.*no member can open a connection.*security\s+group/s);
        await allHealthy(cluster, 20);
      }),
    );
    await alarmIs(false);
    expect(ADDRESSES.map(cluster.idAt)).toEqual(before);
  });

/** An encrypted cluster on volumes, through outages of the services that its nodes depend on. */
export const outages = (subject: Subject, { software, oldLimitSeconds, more }: Outages): void => {
  const { store } = subject.prepare();
  const title = `outages: ${subject.title}`;
  describeOnNodes(title, () => {
    let cluster: ClusterInUse;

    beforeAll(async () => {
      cluster = await clusterInUse(store, title, { image: softwareImageWith() });
      await cluster.declare('founded', {
        disks: true,
        properties: { Repair: { Grace: '5m', UnhealthyTimeout: '10m' } },
      });
      await fetchCertificate(cluster.world, cluster.client, ID);
      await cluster.setUp(cluster.idAt(FIRST));
    });
    afterAll(() => cluster?.stop());

    more?.(() => cluster);

    it('returns by itself with every write after two hosts have failed while the package mirror was down', async () => {
      const { world } = cluster;
      const dead = [SECOND, LAST].map(cluster.idAt);
      const successors = () =>
        [SECOND, LAST].map(cluster.idAt).filter((id) => id !== '' && !dead.includes(id));
      const areNamed = async () =>
        (await healthOf(cluster)).filter(({ Reason }) => Reason?.includes(`cannot install ${software} yet`))
          .length === 2;

      await world.useImage(bareImage(subject.lacking, MIRROR, retiredBackports(MIRROR_URL)));
      await cluster.underWrites('encrypted', async () => {});
      await Promise.all(dead.map(world.kill));
      for (const id of dead) world.terminate(id);
      await world.until('two successors', () => successors().length === 2, 120);
      await world.until('both name the installation', areNamed, 90);
      const waiting = successors();

      // The nodes' clocks never skip.
      const end = Date.now() + (oldLimitSeconds + 30) * 1000;
      await world.until('the old limit has passed', () => Date.now() > end, oldLimitSeconds);
      await world.until('both still name the installation', areNamed, 20);
      expect(successors()).toEqual(waiting);

      await world.useImage(bareImage(subject.lacking, retiredBackports()));
      for (const id of waiting) await cluster.on(id, START_MIRROR);
      cluster.seen.push(`healthy after the mirror's return: ${(await world.settle(ID, 300)).toFixed()} s`);
      await cluster.underWrites('encrypted', async () => {});
      for (const address of ADDRESSES) await cluster.expectNothingLost('encrypted', [address]);
    }, 3_000_000);
  }, ['losetup', 'mkfs.ext4']);
};

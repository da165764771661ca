import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Json } from '../../../lib/core/base/json.js';
import { BACKUPS } from '../../support/iam/node-policy.js';
import { pets } from '../../support/scenario/scenario-specs.js';
import { restoreToEnd } from '../restore-to-end.js';
import { SLOW_START_SECONDS } from './aged-nodes.js';
import { fetchCertificate } from './clients.js';
import { ADDRESSES, type ClusterInUse, clusterInUse, ID } from './cluster-in-use.js';
import { describeOnNodes } from './describe-on-nodes.js';
import { healthyAfterBoot } from './healthy-after-boot.js';
import { nodeProfile } from './node-profile.js';
import type { Software } from './software.js';

const MEGABYTES = 20;
const [FIRST, SECOND, THIRD] = ADDRESSES;

interface AgedSubject {
  /** Runs on the client, and deletes all data. */
  readonly empty: string;
  /** Runs on a member, and adds so much data that its copy does not fit on a fifth of the volume. */
  readonly outgrow?: string;
  /** Runs on a member during the backups, makes writes that need new space, and prints their errors. */
  readonly keepGrowing?: string;
  /** A recovery restarts the server only if it has stopped. */
  readonly recoversLive?: true;
}

/**
 * A cluster with backups whose certificates expire, whose volumes are 80% full, and whose servers start slowly. Its waits take a quarter
 * of an hour, so it exists only in `npm run test:nodes -- --mode slow`.
 */
export const agedCluster = (software: Software, subject: AgedSubject): void => {
  if (process.env.MODE !== 'slow') return;
  const title = `an aged cluster of ${software.flavor}`;
  describeOnNodes(title, () => {
    let cluster: ClusterInUse;
    let problemsWhenOld: readonly string[];
    let backup: { readonly From: string; readonly keys: readonly string[] };

    const commit = (properties: Readonly<Record<string, Json>> = {}) =>
      cluster.world.commit(
        pets(ID, ADDRESSES, {
          plugin: software.flavor,
          flavor: software.properties,
          run: nodeProfile(ID, 'member'),
          instance: { Volumes: { data: { Mount: software.mount, Ebs: { VolumeSize: 1 } } } },
          properties: { Repair: { Grace: '5m', UnhealthyTimeout: '2m' }, ...properties },
        }),
      );
    const withBackups = async (act: () => Promise<unknown>) => {
      await commit({ Backup: { Every: '1m', Keep: 100, Bucket: BACKUPS } });
      await act().finally(() => commit());
    };
    const ids = () => ADDRESSES.map(cluster.idAt);
    const onMembers = (script: string) => Promise.all(ids().map((id) => cluster.on(id, script)));
    const fillVolumes = (freePercent: number) =>
      Promise.all(ids().map((id) => cluster.world.aged.fillVolume(id, software.mount, freePercent)));
    const freeVolumes = () => onMembers(`rm -f ${software.mount}/filler`);
    const problems = async () => (await cluster.world.view(ID)).State?.Problems ?? [];
    const untilProblem = async (name: string) => {
      const find = async () => (await problems()).find(({ Name }) => Name === name);
      await cluster.world.until(name, async () => (await find()) !== undefined, 60);
      return JSON.stringify(await find());
    };
    const backups = async () => (await cluster.world.view(ID)).Backup;
    const untilBackup = () => {
      const now = new Date(cluster.world.now()).toISOString();
      return cluster.world.until('a backup', async () => ((await backups())?.Newest?.At ?? '') > now, 120);
    };
    const keysAt = (address: string) => cluster.lines(software.keys([address], 'encrypted'));
    const expectKeys = async (address: string, keys: readonly string[]) => {
      await cluster.world.until('a read', async () => (await keysAt(address)).length > 0, 60);
      expect(await keysAt(address)).toEqual(expect.arrayContaining([...keys]));
    };

    beforeAll(async () => {
      cluster = await clusterInUse(software, title, { aged: true, sweepMs: 30_000 });
      const { world, client } = cluster;
      world.cloud.createBucket(BACKUPS);
      await commit();
      await world.settle(ID, 300);
      await world.sweep();
      problemsWhenOld = (await problems()).map(({ Name }) => Name);
      await world.aged.renewCertificates();
      const isRenewed = async () => {
        await fetchCertificate(world, client, ID);
        return (await world.exec(client, 'openssl x509 -checkend 3600 -in /srv/client.crt')).exitCode === 0;
      };
      await world.until('a new certificate for clients', isRenewed, 60);
      await cluster.setUp(cluster.idAt(FIRST));
      await cluster.underWrites('encrypted', () =>
        cluster.outside(software.fill(ADDRESSES, MEGABYTES), 300_000),
      );
      const keys = await keysAt(FIRST);
      await withBackups(async () => {
        await untilBackup();
        backup = { From: (await backups())?.Newest?.URL ?? '', keys };
      });
    });
    afterAll(() => cluster?.stop());

    it('fails no write and loses no member during backups on volumes that are 80% full', async () => {
      const { world, idAt, on } = cluster;
      const before = ids();
      const { outgrow, keepGrowing = ':' } = subject;
      if (outgrow !== undefined) await on(idAt(FIRST), outgrow, 600_000);
      await fillVolumes(20);
      const hasTriedTwice = async () => ((await backups())?.Failed?.Times ?? 0) >= 2;
      // The client writes through the first member, and the others apply its writes.
      await on(
        idAt(FIRST),
        `(until [ -e /run/stop ]; do ${keepGrowing}; sleep 1; done) </dev/null &>/run/errors &`,
      );
      await cluster.underWrites('encrypted', () =>
        withBackups(async () => {
          await (outgrow === undefined ? untilBackup() : world.until('two attempts', hasTriedTwice, 120));
          expect(await on(idAt(FIRST), 'touch /run/stop; cat /run/errors')).toBe('');
          expect(
            await onMembers("journalctl -o cat | grep -iE 'no space left|is full|inconsisten' || :"),
          ).toEqual(['', '', '']);
          if (outgrow !== undefined)
            expect(await untilProblem('disk too small')).toMatch(
              new RegExp(`${software.mount}.*Volumes.data.Ebs.VolumeSize.*volume ls`),
            );
        }),
      );
      await freeVolumes();
      await world.settle(ID, 60);
      expect(ids()).toEqual(before);
    });

    it('reports its expiring certificates, and takes a restarted member and a new client after their expiry', async () => {
      const { world } = cluster;
      expect(problemsWhenOld).toContain('certificate expiring');
      await world.aged.untilCertificatesExpire();
      await world.settle(ID, 120);
      const restarted = cluster.idAt(THIRD);
      await world.reboot(restarted);
      await healthyAfterBoot(world, ID, [restarted], 180);
      await cluster.underWrites('encrypted', async () => {}, [THIRD]);
      const isOver = async () => (await problems()).every(({ Name }) => Name !== 'certificate expiring');
      await world.until('the end of the warning', isOver, 120);
    });

    it('reports a restore that runs out of space, and restores while its server starts slowly', async () => {
      const { world } = cluster;
      const request = { ID, From: backup.From, Confirm: ID };
      await cluster.outside(`${subject.empty}; : >/srv/acknowledged`);
      await fillVolumes(1);
      const failure = await world
        .api('Flavor.Restore', request)
        .then(
          ({ Resume }) => restoreToEnd(world, { ...request, Resume }, 60),
          (error) => error,
        )
        .catch((error) => error);
      await freeVolumes();
      expect.soft(String(failure)).toContain(`ran out of space on ${software.mount}`);
      expect
        .soft(await untilProblem('disk too small').catch(() => ''))
        .toMatch(/restore.*Volumes.data.Ebs.VolumeSize/);

      await world.aged.withSlowStarts(() => restoreToEnd(world, request, 4 * SLOW_START_SECONDS));
      await world.settle(ID, 300);
      for (const address of ADDRESSES) await expectKeys(address, backup.keys);
      expect((await problems()).map(({ Name }) => Name)).not.toContain('disk too small');
    });

    it('recovers from a survivor whose server starts slowly, and says to wait meanwhile', async () => {
      const { world, idAt } = cluster;
      await cluster.underWrites('encrypted', async () => {}, [FIRST]);
      const keys = await keysAt(FIRST);
      const survivor = idAt(FIRST);
      const request = { ID, Instance: survivor, Confirm: ID };
      await Promise.all([SECOND, THIRD].map((address) => world.kill(idAt(address))));
      if (subject.recoversLive) {
        await world.reboot(survivor);
        await world.booted(survivor);
      }
      await untilProblem('quorum lost');
      const quorum = async () => (await world.api('Flavor.Healthy', { ID })).Cluster?.Quorum;
      const offered = new Set<string>();
      await world.aged.withSlowStarts(async () => {
        const begun = world.insist('Flavor.Recover', request, 60, ({ message }) =>
          message.includes('failed on'),
        );
        const hasQuorum = async () => {
          const steps = (await problems()).flatMap(({ Steps = [] }) => Steps);
          if (steps.some(({ Does }) => Does.includes('is restoring or recovering')))
            for (const { Kind, Does, Command = '' } of steps) offered.add(`${Kind} ${Command} ${Does}`);
          return (await quorum()) === 'kept';
        };
        await Promise.all([begun, world.until('the quorum', hasQuorum, 2 * SLOW_START_SECONDS)]);
      });
      await expectKeys(FIRST, keys);
      cluster.seen.push(...offered);
      const aboutSurvivor = [...offered].filter(
        (it) => it.includes(survivor) || it.includes('flavor recover'),
      );
      expect(aboutSurvivor).toEqual([expect.stringMatching(/^wait /)]);
    });
  }, [...software.programs, 'losetup', 'mkfs.ext4']);
};

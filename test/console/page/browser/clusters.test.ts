import { expect, it } from 'vitest';
import { startLocalPlane } from '../../../support/local-plane.js';
import { pets } from '../../../support/scenario/scenario-specs.js';
import { hasBrowser } from '../support/browser.js';
import { checkLooks, openConsole } from '../support/plane-console.js';

const addresses = (first: number) => [0, 1, 2].map((n) => `10.0.1.${first + n}`);
const volume = (Mount: string) => ({ Volumes: { data: { Mount, Ebs: { VolumeSize: 20 } } } });
const anyCluster = (Quorum: string, first: number) =>
  pets(Quorum, addresses(first), {
    plugin: 'cluster',
    flavor: {
      Quorum,
      Init: 'start',
      Members: 'members',
      Remove: 'remove',
      Stop: 'stop',
      Leave: 'leave',
      DataDir: '/data/store',
    },
    instance: volume('/data'),
  });

it.skipIf(!hasBrowser)(
  "shows a cluster's backups and the roles of its kind, also on a phone",
  async () => {
    const plane = await startLocalPlane({ strict: false });
    const Backup = { Every: '10m', Bucket: 'backups-of-the-production-registry' };
    const etcd = pets('kv', addresses(20), {
      plugin: 'etcd',
      instance: volume('/var/lib/etcd'),
      properties: { Backup },
    });
    for (const Spec of [etcd, anyCluster('leader', 30), anyCluster('shards', 40)])
      await plane.api('Group.CommitGroup', { Spec });
    await plane.clock.advance(900_000);
    const { page, inTurn } = await openConsole(plane, 1);
    const roles = async (group: string) => {
      await page.evaluate(`location.hash = '#/group/${group}'`);
      await page.waitForSelector(`h1:text-is("${group}")`);
      await page.waitForSelector('table[aria-label="Members"]');
      await page.waitForSelector('table[aria-label="Volumes"]');
      await page.locator('table[aria-label="Volumes"]').scrollIntoViewIfNeeded();
      await checkLooks(page, `cluster-${group}`);
      const cells = await page.locator('table[aria-label="Members"] td:nth-child(2)').allTextContents();
      return cells.map((text) => text.trim());
    };

    expect(await roles('leader')).toEqual(['primary', 'replica', 'replica']);
    expect(await page.textContent('section[aria-label="Cluster"]')).not.toMatch(/vote|quorum/i);
    expect(await page.locator('section[aria-label="Backup"]').count()).toBe(0);
    expect(await roles('shards')).toEqual(['member, leader', 'member', 'member']);
    expect(await roles('kv')).toEqual(['voter, leader', 'voter', 'voter']);
    expect(await page.textContent('section[aria-label="Backup"]')).toMatch(
      /last backup .* ago: 21 KB, s3:\/\/backups-of/,
    );

    const snapshots = page.locator('section[aria-label="Snapshots"]');
    expect(await snapshots.textContent()).toContain('No snapshot of a cluster can be restored');
    expect(await snapshots.locator('button').count()).toBe(0);

    const denied = { exitCode: 1, stdout: '', stderr: 'S3 denies the upload' };
    plane.cloud.ssm.useNodes({
      ...plane.machines,
      runOnNode: async (id, document, ...more) =>
        document.endsWith('etcd-backup') ? denied : plane.machines.runOnNode(id, document, ...more),
    });
    await inTurn(() => plane.clock.advance(3_600_000));
    await page.reload();
    await page.waitForSelector('section[aria-label="Backup"]:has-text("overdue")');
    await checkLooks(page, 'cluster-backup-failed');
    expect(await page.textContent('section[aria-label="Backup"]')).toMatch(
      /\d+ backups failed: S3 denies the upload/,
    );
  },
  300_000,
);

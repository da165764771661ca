import { afterAll, beforeAll, expect, it } from 'vitest';
import { volumeWritesDocument } from '../../../lib/flavors/vanilla/documents.js';
import { pets } from '../../support/scenario/scenario-specs.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { type RealWorld, startRealWorld } from '../support/real-world.js';
import { ADDRESSES } from '../support/software.js';

const SERVE =
  'mkdir -p /srv/data/db; [ -e /srv/data/db/rows ] || echo 1 >/srv/data/db/rows; touch /run/serves';

describeOnNodes("the search for a release's writes", () => {
  let world: RealWorld;
  beforeAll(async () => {
    world = await startRealWorld();
  });
  afterAll(() => world?.stop());

  const commit = (line: string) =>
    world.commit(
      pets('db', [ADDRESSES[0]], {
        flavor: { Init: ['#!/bin/sh', 'set -e', line], HealthCheck: { Command: 'test -e /run/serves' } },
        instance: { Volumes: { data: { Mount: '/srv/data', Ebs: { VolumeSize: 20 } } } },
        properties: { Updating: { HealthTimeout: '3m' }, Repair: { Grace: '3m' } },
      }),
      { Confirm: true },
    );
  const only = () => world.members('db')[0]?.id ?? '';
  const run = async (script: string) => (await world.exec(only(), script, 600_000)).stdout.trim();
  /** Runs the search without the verdict that an earlier one has left. */
  const search = async () => {
    const text = Buffer.from(volumeWritesDocument.script).toString('base64');
    await run('rm -f /var/lib/cloud/instance/holdfast-written');
    const start = performance.now();
    const verdict = /^volumes (\w+)\nend 1$/.exec(await run(`echo ${text} | base64 -d | bash`))?.[1];
    const seconds = (performance.now() - start) / 1000;
    process.stderr.write(`search: ${verdict} after ${seconds.toFixed(1)} s\n`);
    return { verdict, seconds };
  };
  /** Commits a release, and waits until its script has ended on a new instance. */
  const release = async (line: string) => {
    const old = only();
    await commit(line);
    await world.until('a successor', () => ![old, ''].includes(only()), 120);
    await world.until('its boot', () => world.members('db')[0]?.state === 'running', 120);
    await world.booted(only());
    return only();
  };
  const untilPaused = () =>
    world.until('the pause', async () => (await world.view('db')).Rollout?.Status === 'paused', 240);

  it('lets the older software return after a script that fails before any write, and after a chown', async () => {
    await commit(SERVE);
    await world.settle('db', 150);
    const failed = await release('chown -R 1234 /srv/data; cat /srv/data/db/rows; false');
    await untilPaused();
    const isBack = async () =>
      only() !== failed && (await world.view('db')).Instances.some((it) => it.Bucket === 'healthy');
    await world.until('the older software', isBack, 240);
    expect(await run('stat -c %u /srv/data/db/rows')).toBe('1234');
  }, 900_000);

  it('finds nothing on an instance that has only read its data, also after a reboot', async () => {
    await world.api('Group.Freeze', { ID: 'db', Reason: 'search' });
    expect(await search()).toMatchObject({ verdict: 'unwritten' });
    await run('touch /srv/data/lost+found/saved; touch -d "next year" /srv/data/lost+found/../db/rows');
    await world.reboot(only());
    await world.booted(only());
    expect(await search()).toMatchObject({ verdict: 'unwritten' });
  }, 300_000);

  it('ends within its time among a million files, and on a busy disk', async () => {
    const fill = `
import os
for folder in range(1000):
    path = f'/srv/data/db/{folder}'
    os.mkdir(path)
    for file in range(1000):
        os.mknod(f'{path}/{file}')
        os.utime(f'{path}/{file}', (0, 0))
    os.utime(path, (0, 0))
os.utime('/srv/data/db', (0, 0))`;
    await run(`python3 -c "${fill}"`);
    expect(await run('df --output=iused /srv/data | tail -n 1')).toSatisfy(
      (used: string) => Number(used) > 1e6,
    );
    const remount = 'umount /srv/data && mount /srv/data';
    await run(remount);
    const cold = await search();
    expect(cold.verdict).toBe(cold.seconds < 20 ? 'unwritten' : 'written');
    await run('find /srv/data -newer /proc/1 >/dev/null');
    expect(await search()).toMatchObject({ verdict: 'unwritten' });
    const write =
      'dd if=/dev/zero of=/srv/data/lost+found/load bs=1M count=64 oflag=direct conv=notrunc,fsync';
    await run(`${remount}; systemd-run --unit=load sh -c 'while :; do ${write} 2>/dev/null; done'`);
    const busy = await search();
    await run('systemctl stop load');
    expect(busy.verdict).toBe(busy.seconds < 20 ? 'unwritten' : 'written');
    expect(Math.max(cold.seconds, busy.seconds)).toBeLessThan(23);
  }, 900_000);

  it('says written if the disk does not answer within 20 seconds', async () => {
    await run("printf '#!/bin/sh\\nexec sleep 60\\n' >/usr/local/bin/find; chmod +x /usr/local/bin/find");
    const { verdict, seconds } = await search();
    await run('rm /usr/local/bin/find');
    expect(verdict).toBe('written');
    expect(seconds).toBeLessThan(23);
  }, 120_000);

  it('keeps a migration, and still finds its write after a reboot', async () => {
    await world.api('Group.Thaw', { ID: 'db' });
    const migrating = await release('echo 2 >/srv/data/db/rows');
    const isKept = async () =>
      (await world.view('db')).State.Problems.some(({ Cause }) => /has written.* is kept/.test(Cause));
    await world.until('the kept instance', isKept, 300);
    await world.reboot(migrating);
    await world.booted(migrating);
    expect(await search()).toMatchObject({ verdict: 'written' });
    expect(only()).toBe(migrating);
  }, 900_000);
});

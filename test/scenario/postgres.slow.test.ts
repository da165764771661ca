import { describe, expect } from 'vitest';
import { groupStatusBadge } from '../../lib/console/page/format/group-status.js';
import { toGroupSummary } from '../../lib/console/view-state.js';
import { groupId } from '../../lib/core/base/ids.js';
import type { JsonObject } from '../../lib/core/base/json.js';
import { holdfast } from '../advice/operator.js';
import { leaderGroup, scriptedNodes } from '../support/leader-group.js';
import { POSTGRES_KEYS, postgresGroup } from '../support/postgres-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { alarmState } from '../support/scenario/scenario-rollouts.js';
import type { World } from '../support/world.js';

const ID = 'db';
const COPY = 'copy';
const HOUR = 3_600;

const shown = async (world: World, line: string) => (await holdfast(world, line)).out.replace(/\s+/g, ' ');
const newest = async (world: World, id = ID) => (await world.view(id)).Backup?.Newest;
const reasons = async (world: World, name: string) =>
  (await world.events(ID)).filter(({ event }) => event === name).map(({ reason }) => reason);
const commit = async (world: World, ...spec: Parameters<typeof postgresGroup>) =>
  JSON.stringify(await world.commit(postgresGroup(...spec), { Confirm: true }));
const destroy = async (world: World, id: string) => {
  await world.api('Group.Destroy', { ID: id });
  await world.advance(600);
};
const isLate = (world: World) => alarmState(world, 'backupslate') === 'ALARM';

/** Replaces the nodes' answer to the check of the archive, until the returned function is called. */
const answering = (world: World, answer: () => { exitCode: number; stdout: string; stderr: string }) => {
  const nodes = scriptedNodes(world.software());
  world.cloud.ssm.useNodes({
    ...nodes,
    runOnNode: async (id, document, parameters, delivery) =>
      document.endsWith('postgres-backup') && delivery.arrived()
        ? answer()
        : nodes.runOnNode(id, document, parameters, delivery),
  });
  return () => world.cloud.ssm.useNodes(nodes);
};

/** Starts with a group whose archive has been proven for a while. */
const story = (
  title: string,
  play: (world: World, Restore: { From: string; Time: string }) => Promise<void>,
) =>
  scenario(
    title,
    async (world) => {
      await commit(world, ID);
      await world.settle(ID, HOUR);
      await world.advance(900);
      const { URL: From = '', At: Time = '' } = (await newest(world)) ?? {};
      await play(world, { From, Time });
    },
    { models: true, alone: true },
  );

describe('the plan of a postgres group', () => {
  scenario('warns of a removed package, and of no added one', async (world) => {
    const plan = (...Packages: string[]) => commit(world, ID, { flavor: { Packages } });
    expect(await plan('postgresql-17-pgvector')).not.toContain('Packages no longer');
    expect(await plan('locales-all', 'postgresql-17-pgvector')).not.toContain('Packages no longer');
    expect(await plan('locales-all')).toContain('Packages no longer has postgresql-17-pgvector.');
    expect(await commit(world, ID)).toContain('Packages no longer has locales-all.');
  });
});

describe('the notice of parameters that are not in effect', () => {
  const NOTICE = 'these Parameters are not in effect: work_mem: 16mb';
  const ignoring = (_: string, stdout: string) =>
    stdout.replace('"Unapplied":[]', '"Unapplied":[{"Name":"work_mem","Value":null}]');

  story('follows the rollout, and then costs no pass and raises no alarm', async (world) => {
    world.cloud.ssm.useNodes(scriptedNodes(world.software(), ignoring));
    const before = idsOf(world, ID);
    await commit(world, ID, { flavor: { Parameters: { work_mem: '16mb' } } });
    while (idsOf(world, ID).some((id) => before.includes(id))) {
      expect(await shown(world, 'status')).not.toContain(NOTICE);
      await world.advance(60);
    }
    await world.settle(ID, HOUR);
    await world.advance(120);
    expect(await shown(world, 'status')).toContain(NOTICE);

    const passes = async () => {
      const fence = async () => (await world.plane.store.read(groupId(ID)))?.fence ?? Number.NaN;
      const from = await fence();
      await world.advance(HOUR);
      return (await fence()) - from;
    };
    const withNotice = await passes();
    expect([alarmState(world, 'groupsdivergent'), (await holdfast(world, 'status')).exitCode]).toEqual([
      'OK',
      0,
    ]);
    // The archive's proof starts a pass only every five minutes, so the sweep has to notice some of these changes.
    for (const isIgnored of [false, true, false, true, false]) {
      world.cloud.ssm.useNodes(isIgnored ? scriptedNodes(world.software(), ignoring) : world.software());
      await world.advance(120);
      expect((await shown(world, 'status')).includes(NOTICE)).toBe(isIgnored);
    }
    expect(withNotice).toBeLessThanOrEqual((await passes()) + 1);
  });
});

describe('the archive of a postgres group', () => {
  story('is proven by the leader every five minutes, with one event for each base backup', async (world) => {
    const from = world.now();
    await world.advance(1_800);
    const sent = world.seen.filter(
      ({ at, input }) => at >= from && /postgres-backup$/.test(Object(input).DocumentName),
    );
    expect(sent.map(({ input }) => Object(input).InstanceIds[0])).toEqual(
      Array(6).fill(world.software().replication.sets()[0]?.leader),
    );
    expect(await reasons(world, 'cluster.backed-up')).toHaveLength(1);
    expect(await shown(world, `group describe ${ID}`)).toMatch(
      /restorable from 2026-01-01 00:0\d:\d\d up to 2026-01-01 00:4\d:\d\d UTC.* s3:\/\/shop-backups\/holdfast\/holdfast-a\/db\/db-/,
    );
    await expect(
      world.api('Flavor.Restore', { ID, From: 's3://shop-backups/a', Confirm: ID }),
    ).rejects.toThrow('"Restore": {"From": "s3://shop-backups/a"');
  });

  story(
    'raises BackupsLate within 30 minutes of the last proof, and reports the gap',
    async (world, { From }) => {
      const before = idsOf(world, ID);
      answering(world, () => ({ exitCode: 1, stdout: '', stderr: 'holdfast: WAL is not being archived\n' }));
      await world.advance(60);
      const { At = '' } = (await newest(world)) ?? {};
      await world.until('the alarm', () => isLate(world), HOUR);
      expect(world.now() - Date.parse(At)).toBeLessThanOrEqual(30 * 60_000);
      expect(await reasons(world, 'cluster.backup-failed')).toEqual(['WAL is not being archived']);

      const closed = Math.floor(world.now() / 1000);
      answering(world, () => ({
        exitCode: 0,
        stdout: `stored 5 ${From}\nrestorable ${closed} 0 1\n`,
        stderr: '',
      }));
      await world.advance(HOUR);
      const span = [At, new Date(closed * 1000).toISOString()].map((it) => it.slice(0, 19));
      const gaps = (await reasons(world, 'cluster.backed-up')).filter((it) => it?.includes('gap'));
      expect(gaps).toEqual([expect.stringContaining(`between ${span[0]}Z and ${span[1]}Z`)]);
      expect(await shown(world, `group describe ${ID}`)).toContain(
        `gap between ${span.join(' and ').replaceAll('T', ' ')}`,
      );
      expect([isLate(world), idsOf(world, ID)]).toEqual([false, before]);
    },
  );

  story('reports a gap in older WAL from its own start, until it is repaired', async (world, { From }) => {
    const now = Math.floor(world.now() / 1000);
    const proving = async (lines: string) => {
      answering(world, () => ({
        exitCode: 0,
        stdout: `stored 5 ${From}\nrestorable ${lines}\n`,
        stderr: '',
      }));
      await world.advance(600);
      const { GapFrom } = (await newest(world)) ?? {};
      return GapFrom && Date.parse(GapFrom) / 1000 - now;
    };
    expect(await proving(`${now - 500} 0 1\ngap ${now - 700}`)).toBe(-700);
    expect(await proving(`${now - 500} 0 1\ngap ${now - 800}`)).toBe(-800);
    expect(await proving(`${now - 900} 0 0`)).toBeUndefined();
  });

  scenario(
    'is not late while its first base backup runs for hours',
    async (world) => {
      await commit(world, ID, { properties: { Backup: null } });
      await world.settle(ID, HOUR);
      expect(await commit(world, ID)).toContain('Backup.Bucket');
      world.faults.add({ kind: 'slow-join', ms: 3 * HOUR * 1000 });
      const since = world.now();
      const isProven = async () => (await world.record(ID)).backup?.newest !== undefined;
      await world.until('a proof', async () => isLate(world) || (await isProven()), 4 * HOUR);
      expect(world.now() - since).toBeGreaterThan(3 * HOUR * 1000);
      await world.advance(600);
      expect([isLate(world), (await world.view(ID)).Backup?.Late]).toEqual([false, undefined]);
    },
    { models: true, alone: true },
  );
});

describe('Restore', () => {
  story(
    'founds a second group with its own archive, and its removal replaces no member',
    async (world, Restore) => {
      const copy = { first: 41, flavor: { Restore } };
      expect(await commit(world, COPY, copy)).toContain(`Restoring ${Restore.From} to ${Restore.Time}`);
      await world.settle(COPY, HOUR);
      await world.advance(300);
      expect((await newest(world, COPY))?.URL).toContain('/copy/copy-');
      const before = idsOf(world, COPY);
      const Etcd = { ...POSTGRES_KEYS.Etcd, Addresses: ['10.0.1.91', '10.0.2.92'] };
      await commit(world, COPY, { first: 41, flavor: { Etcd } });
      await world.advance(900);
      expect(idsOf(world, COPY)).toEqual(before);
    },
  );

  story(
    'changes nothing on a group that has data, and works in place on a renamed volume',
    async (world, Restore) => {
      const [before, nothing] = [idsOf(world, ID), 'Restore changes nothing, because the group has data'];
      expect(await commit(world, ID, { flavor: { Restore } })).toContain(nothing);
      await world.advance(900);
      expect(idsOf(world, ID)).toEqual(before);
      await destroy(world, ID);
      const Spec = postgresGroup(ID, { flavor: { Restore } });
      await expect(world.api('Group.CommitGroup', { Spec, Pretend: true })).rejects.toThrow(
        'would restore nothing',
      );
      const answer = await commit(world, ID, { volume: 'restored', flavor: { Restore } });
      expect([answer.includes('Restoring s3://'), answer.includes('changes nothing')]).toEqual([true, false]);
      await world.settle(ID, HOUR);
      await world.advance(300);
      expect((await newest(world))?.URL).not.toBe(Restore.From);
    },
  );

  story('gets no warning when a rollback brings it back', async (world, Restore) => {
    await commit(world, ID, { flavor: { Restore } });
    await world.settle(ID, HOUR);
    await commit(world, ID, { flavor: { Parameters: { work_mem: '8MB' } } });
    const plan = JSON.stringify(await world.api('Group.Rollback', { ID }));
    expect([plan.includes('Restore.From'), plan.includes('changes nothing')]).toEqual([true, false]);
    await world.settle(ID, HOUR);
  });

  story(
    'is a copy for hours, in which no member is terminated and no backup is late',
    async (world, Restore) => {
      await destroy(world, ID);
      const fault = world.faults.add({ kind: 'slow-join', ms: 3 * HOUR * 1000 });
      await commit(world, COPY, { first: 41, flavor: { Restore } });
      await world.advance(300);
      world.faults.remove(fault);
      const before = idsOf(world, COPY);
      await world.advance(1_800);
      const early = await holdfast(world, 'status');
      expect([early.exitCode, early.out]).toEqual([0, expect.stringContaining('copying data')]);
      expect(alarmState(world, 'groupsdivergent')).not.toBe('ALARM');
      await world.until(
        'two hours',
        () => isLate(world) || world.now() > Date.parse(Restore.Time) + 3 * HOUR * 1000,
        3 * HOUR,
      );
      const late = await shown(world, 'status');
      expect(late).toMatch(/copy slow/);
      expect(late).not.toMatch(/launches failing|destroy-instance|backup late/);
      await world.settle(COPY, HOUR);
      await world.advance(600);
      expect([before.length, idsOf(world, COPY), isLate(world)]).toEqual([3, before, false]);
    },
  );

  story(
    'serves nothing for a time that the archive lacks, and status leads to another',
    async (world, Restore) => {
      const attempt = (Time: string) =>
        commit(world, COPY, { first: 41, flavor: { Restore: { ...Restore, Time } } });
      await attempt('2026-02-01T00:00:00Z');
      const why = 'cannot restore 2026-02-01 00:00:00 UTC: the archive ends';
      await world.advance(180);
      expect(await shown(world, 'status')).toContain(why);
      for (const seconds of [900, 2 * HOUR]) {
        await world.advance(seconds);
        const status = await shown(world, 'status');
        expect(status).toContain(why);
        expect(status).toMatch(/holdfast group destroy copy.*Restore/);
        expect(status).not.toContain('flavor recover');
      }
      expect(world.software().replication.sets()).toHaveLength(1);
      expect(await attempt(Restore.Time)).toContain('the founding has begun');
      await destroy(world, COPY);
      expect(await attempt(Restore.Time)).toContain('Restoring s3://');
      await world.settle(COPY, HOUR);
    },
  );
});

describe('a postgres group', () => {
  story('shows its standbys and disks, stores neither, and has no primary in a failover', async (world) => {
    expect(await shown(world, `flavor healthy ${ID}`)).toMatch(
      /STANDBY LAG DISKS(?=.* synchronous 0 bytes \/data 1% of 20 GB)(?=.* asynchronous 0 bytes)(?!.*printed)/,
    );
    const record = await world.record(ID);
    expect(JSON.stringify([record, await world.plane.store.instances(record.id)])).not.toMatch(
      /lagBytes|usedBytes/i,
    );
    const heading = async () => groupStatusBadge(toGroupSummary(await world.view(ID))).word;
    world.others.terminate(world.software().replication.sets()[0]?.leader ?? '');
    await world.advance(15);
    expect(await heading()).toBe('no primary');
    await world.settle(ID, HOUR);
    expect(await heading()).toBe('converged');
  });

  story("points to Patroni's log when no Patroni answers", async (world) => {
    const failing = 'exit 7\nerror holdfast: Patroni does not answer\noutput {}';
    world.cloud.ssm.useNodes(
      scriptedNodes(world.software(), (_, out) => out.replace(/^exit .*\n.*\n.*/m, failing)),
    );
    await world.advance(600);
    const status = await shown(world, 'status');
    expect(status).toMatch(/cluster down.*Patroni does not answer.*journalctl -u patroni/);
    expect(status).not.toContain('Members');
  });

  story('names full disks first, says that writes have stopped, and offers no recovery', async (world) => {
    const before = idsOf(world, ID);
    for (const id of before) world.software().setDisk(id, 'full');
    await world.advance(900);
    const status = await shown(world, 'status');
    expect(status).toMatch(/^(?:(?!quorum lost).)*disk failing.* is full, and writes have stopped/);
    expect(status).not.toContain('flavor recover');
    expect([alarmState(world, 'quorumslost'), idsOf(world, ID)]).toEqual(['ALARM', before]);
  });

  story('offers Restore when all its volumes are lost', async (world, { From }) => {
    await world.api('Group.Freeze', { ID, Reason: 'all volumes are lost' });
    for (const id of idsOf(world, ID)) world.others.terminate(id);
    await world.advance(120);
    const volumes = world.cloud.ec2.volumes().map(({ id }) => id);
    for (const id of volumes) world.others.deleteVolume(id);
    await world.advance(360);
    for (const Volume of volumes) await world.api('Volume.Forget', { ID, Volume });
    await world.api('Group.Thaw', { ID });
    await world.advance(900);
    const status = await shown(world, 'status');
    expect(status).toContain(`Restore to {"From": "${From}"}`);
    expect(status).not.toContain('flavor restore');
  });

  scenario(
    "takes over from the user's own commands in one rollout, gives way to them again, and keeps its Version",
    async (world) => {
      const Volumes: JsonObject = { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } };
      const own = leaderGroup(ID, { instance: { Volumes } });
      await world.commit(own);
      await world.settle(ID, HOUR);
      await commit(world, ID);
      await world.settle(ID, HOUR);
      expect(await reasons(world, 'instance.launched')).toHaveLength(6);
      await expect(commit(world, ID, { flavor: { Version: 18 } })).rejects.toThrow('Version cannot change');
      const Etcd = { Cluster: 'other', Addresses: ['10.0.1.92'] };
      await expect(commit(world, ID, { flavor: { Etcd } })).rejects.toThrow('Etcd.Cluster cannot change');
      await world.commit(own, { Confirm: true });
      await world.settle(ID, HOUR);
      expect(world.software().replication.sets()).toMatchObject([{ losses: 0, leader: expect.any(String) }]);
    },
    { models: true, alone: true },
  );
});

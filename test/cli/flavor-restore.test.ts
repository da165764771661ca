import { describe, expect, it } from 'vitest';
import type { BackupView } from '../../lib/app/api-types.js';
import { blocked, groupView } from './views.js';
import { type Answers, ApiError, documentOf, run } from './world.js';

const URL = 's3://shop-backups/holdfast/prod/kv/20261122T060000Z.0a.db';
const BACKUP: BackupView = {
  Newest: { At: '2026-11-22T06:00:00Z', URL, Bytes: 2_100_000 },
  Due: '2026-11-22T18:00:00Z',
};
const cluster = (...health: readonly string[]) => ({
  Instances: health.map((Health, index) => ({ ID: `i-${index + 1}`, Health, Reason: 'not in the cluster' })),
  Cluster: { Quorum: 'kept' as const, Members: [] },
});
/** Gives these answers in their order, and the last one from then on. */
const inTurn =
  <T>(...turns: (T | Error)[]) =>
  (): T => {
    const turn = turns.length > 1 ? turns.shift() : turns[0];
    if (turn instanceof Error) throw turn;
    return turn as T;
  };
const answers = (Backup?: BackupView): Answers => ({
  'Group.DescribeGroup': () =>
    groupView({ ID: 'kv', Declared: 3, ...(Backup === undefined ? {} : { Backup }) }),
  'Flavor.Healthy': () => cluster('healthy', 'healthy', 'healthy'),
  'Flavor.Restore': ({ ID, From }) => ({ ID, Instance: 'i-1', Reason: `with what ${From} holds` }),
});
const restored = ({ sent }: { sent: readonly { method: string; params: object }[] }) =>
  sent.filter(({ method }) => method === 'Flavor.Restore').map(({ params }) => params);

describe('holdfast flavor restore', () => {
  it('shows the newest good backup, and restores it when the name was typed', async () => {
    const ran = await run('flavor restore kv', { answers: answers(BACKUP), types: ['kv'] });
    expect(ran.exitCode).toBe(0);
    expect(ran.err).toContain(`newest backup 6h old, 2.1 MB; next at 2026-11-22 18:00:00 UTC\n${URL}\n`);
    expect(restored(ran)).toEqual([{ ID: 'kv', From: URL, Confirm: 'kv', BasedOn: { kv: 4 } }]);
  });

  it('restores the named backup, and prints JSON', async () => {
    const other = URL.replace('22T', '21T');
    const ran = await run(`flavor restore kv --from ${other} --confirm kv --json`, { answers: answers() });
    expect(restored(ran)).toEqual([{ ID: 'kv', From: other, Confirm: 'kv' }]);
    expect(documentOf(ran)).toMatchObject({ id: 'kv', instance: 'i-1' });
  });

  it('exits when all declared members are healthy, and tolerates a busy control plane', async () => {
    const whole = cluster('healthy', 'healthy', 'healthy');
    const healthy = inTurn<typeof whole>(
      whole,
      cluster('healthy', 'unhealthy', 'unhealthy'),
      new ApiError('Throttled', 'busy'),
      cluster('healthy', 'healthy'),
      whole,
    );
    const ran = await run('flavor restore kv --confirm kv', {
      answers: { ...answers(BACKUP), 'Flavor.Healthy': healthy },
    });
    expect(ran.err).toContain('kv: waiting for i-2 to join, or to be replaced after Repair.Grace');
    expect(ran.err).toContain('kv: waiting for 1 member to be launched');
    expect([ran.exitCode, ran.out.trimEnd().split('\n').at(-1)]).toEqual([0, 'The cluster is healthy']);
  });

  it.each([
    ['i-1', 'i-1 to finish its own backup, which began at 2026-11-22T11:00:00Z, and to load the backup'],
    ['i-2', 'i-1 to load the backup'],
  ])('names a running backup on %s only if the load waits for it', async (Instance, text) => {
    const ran = await run('flavor restore kv --confirm kv --timeout 0 --json', {
      answers: {
        ...answers({ ...BACKUP, Running: { Since: '2026-11-22T11:00:00Z', Instance } }),
        'Flavor.Restore': ({ ID }) => ({ ID, Instance: 'i-1', Reason: 'has begun', Resume: 'i-1/c' }),
      },
    });
    expect([ran.exitCode, documentOf(ran)]).toMatchObject([4, { waitsFor: [text] }]);
  });

  it('reports what the cluster is still waiting for at the timeout', async () => {
    const given = {
      answers: { ...answers(BACKUP), 'Flavor.Healthy': () => cluster('healthy', 'unhealthy') },
    };
    const ran = await run('flavor restore kv --confirm kv --timeout 1m', given);
    expect([ran.exitCode, ran.took]).toEqual([4, 60_000]);
    expect(ran.out).toContain('The cluster is not healthy yet, and waits for:\n  i-2 to join');
    const json = await run('flavor restore kv --confirm kv --timeout 0 --json', given);
    expect(json.exitCode).toBe(0);
    expect(documentOf(json)).toMatchObject({
      healthy: false,
      waitsFor: [expect.stringContaining('i-2'), '1 member to be launched'],
    });
  });

  it('keeps waiting for a slow node, and shows its warning or failure', async () => {
    const done = { ID: 'kv', Instance: 'i-1', Reason: 'disk full' };
    const ending = (end: object) => {
      const running = { ...done, Resume: 'i-1/c' };
      const restore = inTurn<typeof done>(running, running, { ...done, ...end });
      return run('flavor restore kv --confirm kv', {
        answers: { ...answers(BACKUP), 'Flavor.Restore': restore },
      });
    };
    const warned = await ending({ Warnings: ['restart all clients'] });
    expect(restored(warned).map((params) => Object(params).Resume)).toEqual([undefined, 'i-1/c', 'i-1/c']);
    expect(warned.out).toContain('Warning: restart all clients\nThe cluster is healthy');
    const failed = await ending({ Failed: true });
    expect([failed.exitCode, failed.out]).toEqual([1, '']);
    expect(failed.err).toContain('disk full');
  });

  it('changes nothing without a backup, or when another name was typed', async () => {
    const none = await run('flavor restore kv --confirm kv', { answers: answers() });
    expect([none.exitCode, restored(none)]).toEqual([1, []]);
    expect(none.err).toContain('no backup of group "kv" is known: name one with --from');
    const typed = await run('flavor restore kv', { answers: answers(BACKUP), types: ['vk'] });
    expect(restored(typed)).toEqual([]);
  });
});

describe('holdfast group describe', () => {
  it('shows the alarm of a cluster that is converged', async () => {
    const view = groupView({
      ID: 'kv',
      Converged: true,
      State: blocked('kv', { name: 'cluster alarm', why: 'etcd has the alarm NOSPACE' }),
    });
    const ran = await run('group describe kv', { answers: { 'Group.DescribeGroup': () => view } });
    expect(ran.out).toContain('Cluster alarm:\n  etcd has the alarm NOSPACE');
  });

  it('shows the age of the newest good backup, and backup failures', async () => {
    const shown = async (Backup: BackupView) =>
      (await run('group describe kv', { answers: answers(Backup) })).out;
    expect(await shown({ Due: '2026-11-22T12:00:00Z' })).toContain(
      '  no backup yet; next at 2026-11-22 12:00:00 UTC\n',
    );
    const bad = await shown({
      ...BACKUP,
      Late: true,
      Running: { Since: '2026-11-22T11:59:00Z', Instance: 'i-1' },
      Failed: { Times: 3, Reason: 'cannot store it' },
    });
    expect(bad).toContain(
      `; one is under way on i-1\n  ${URL}\n  3 failed since, the last one: cannot store it\n`,
    );
  });
});

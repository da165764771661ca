import { describe, expect, it } from 'vitest';
import type { GroupCommitResult } from '../../lib/app/api-types.js';
import { ApiError, documentOf, run } from './world.js';

const committed = (Plan: string): GroupCommitResult => ({
  ID: 'web',
  Plan,
  Changed: true,
  Destroys: 0,
  Warnings: [],
});

describe('holdfast group destroy', () => {
  const answers = {
    'Group.Destroy': () => ({ ID: 'web', Instances: 3 }),
    'Group.DescribeGroup': () => ({ Instances: [] }) as never,
    'Group.Inspect': () => ({ Spec: { Properties: {} } }) as never,
  };
  /** The prompt names a cluster's CA, and the group's retained instances. */
  const onlyDescribes = [{ method: 'Group.Inspect' }, { method: 'Group.DescribeGroup' }];

  it('needs --yes without a terminal, and only reads otherwise', async () => {
    const ran = await run('group destroy web', { answers });
    expect(ran.exitCode).toBe(1);
    expect(ran.err).toContain('give --yes to continue');
    expect(ran.sent).toMatchObject(onlyDescribes);
    const inJson = await run('group destroy web --json', { answers });
    expect(documentOf(inJson)).toMatchObject({ error: { code: 'ConfirmationNeeded' } });
  });

  it('asks on a terminal, naming the group and the target', async () => {
    const ran = await run('group destroy web', { answers, types: ['y'] });
    expect(ran.asked).toEqual([
      'group "web" on local cloud at http://127.0.0.1:4580 and all its instances will\nbe destroyed\nContinue? [y/N] ',
    ]);
    expect(ran.out).toBe('Destroy web initiated: 3 instances\n');
  });

  it('only reads when the answer is no', async () => {
    const ran = await run('group destroy web', { answers, types: ['n'] });
    expect(ran.exitCode).toBe(1);
    expect(ran.sent).toMatchObject(onlyDescribes.toReversed());
  });

  it('goes ahead with --yes', async () => {
    const ran = await run('group destroy web --yes --json', { answers });
    expect(documentOf(ran)).toEqual({ id: 'web', instances: 3 });
    expect(ran.sent.at(-1)?.params).toMatchObject({ ID: 'web', RequestId: expect.any(String) });
  });

  it('passes --skip-hooks on', async () => {
    const ran = await run('group destroy web --yes --skip-hooks', { answers });
    expect(ran.sent.at(-1)?.params).toMatchObject({ SkipHooks: true });
  });

  it("names an encrypted cluster's CA before it asks", async () => {
    const encrypted = {
      ...answers,
      'Group.Inspect': () => ({ Spec: { Properties: { Encryption: 'allowed' } } }) as never,
    };
    const { asked } = await run('group destroy web', { answers: encrypted, types: ['n'] });
    expect(asked.join().replaceAll('\n', ' ')).toContain("deletes its cluster's certificate authority");
    expect((await run('group destroy web', { answers: encrypted })).err).toContain('docs/tasks/backup.md');
  });

  it('destroys a group whose spec cannot be read', async () => {
    const unreadable = () => {
      throw new ApiError('DamagedItem', 'the revision is damaged');
    };
    const ran = await run('group destroy web --yes', {
      answers: { ...answers, 'Group.Inspect': unreadable },
    });
    expect([ran.exitCode, ran.out]).toEqual([0, 'Destroy web initiated: 3 instances\n']);
  });
});

describe('holdfast group destroy-instance --shrink beyond the budget', () => {
  const line = 'group destroy-instance web i-1 i-2 --shrink';
  const answers = {
    'Group.ReplaceInstances': ({ Confirm, Pretend }: { Confirm?: boolean; Pretend?: boolean }) => {
      if (!Confirm && !Pretend)
        throw new ApiError('ConfirmationNeeded', 'this ends 2 instances at once; budget is 1');
      return committed('Terminating 2 instances');
    },
  };

  const changing = ({ sent }: Awaited<ReturnType<typeof run>>) =>
    sent.filter(({ params }) => !params.Pretend);

  it('prompts on a terminal, and resends with Confirm and a new request ID', async () => {
    const ran = await run(line, { answers, types: ['y'] });
    expect(ran.asked).toEqual(['this ends 2 instances at once; budget is 1\nContinue? [y/N] ']);
    expect(changing(ran).map(({ params }) => params.Confirm)).toEqual([undefined, true]);
    expect(new Set(changing(ran).map(({ params }) => params.RequestId)).size).toBe(2);
    expect(ran.out).toBe('Destroying i-1, i-2 of group web\n  Terminating 2 instances\n');
  });

  it('destroys nothing when the answer is no, or there is no terminal', async () => {
    for (const ran of [await run(line, { answers, types: ['n'] }), await run(line, { answers })]) {
      expect(ran.exitCode).toBe(1);
      expect(changing(ran).map(({ params }) => params.Confirm)).toEqual([undefined]);
    }
    expect((await run(line, { answers })).err).toContain('give --yes to continue');
  });

  it('is confirmed up front by --yes', async () => {
    const ran = await run(`${line} --yes`, { answers });
    expect(ran.exitCode).toBe(0);
    expect(ran.sent.map(({ params }) => params)).toEqual([
      { ID: 'web', Instances: ['i-1', 'i-2'], Shrink: true, RequestId: 'id-1', Confirm: true },
    ]);
  });
});

const HOOK = { ID: 'web', Instance: 'i-1', Hook: 'BeforeEnd', Result: 'fail' } as const;

/** What each line sends (without its request id), and what it prints. */
const LINES = [
  {
    line: 'group unwatch web',
    answers: { 'Group.Unwatch': () => ({ ID: 'web' }) },
    sent: { ID: 'web' },
    out: 'Unwatched web\n',
    json: { id: 'web' },
  },
  {
    line: 'group free web',
    answers: { 'Group.Unwatch': () => ({ ID: 'web' }) },
    sent: { ID: 'web' },
    out: 'Freed web\n',
    json: { id: 'web' },
  },
  {
    line: 'group stop-update web',
    answers: { 'Group.StopUpdate': () => ({ ID: 'web' }) },
    sent: { ID: 'web' },
    out: 'Stopped updating web\n',
    json: { id: 'web' },
  },
  {
    line: 'group resume web',
    answers: { 'Group.Resume': () => ({ ID: 'web', Approved: false }) },
    sent: { ID: 'web' },
    out: 'Resumed updating web\n',
    json: { id: 'web', approved: false },
  },
  {
    line: 'group approve web',
    answers: { 'Group.Resume': () => ({ ID: 'web', Approved: true }) },
    sent: { ID: 'web' },
    out: 'Approved the update of web\n',
    json: { id: 'web', approved: true },
  },
  {
    line: 'group rollback web 3',
    answers: { 'Group.Rollback': () => committed('Noop\nrollback to revision 3') },
    sent: { ID: 'web', Revision: 3 },
    out: 'Committed web: Noop\n  rollback to revision 3\n',
    json: {
      groups: [{ id: 'web', plan: 'Noop\nrollback to revision 3', changed: true, destroys: 0, warnings: [] }],
    },
  },
  {
    line: 'group restart web',
    answers: { 'Group.Restart': () => committed('Performing a rolling update on 3 instances') },
    sent: { ID: 'web' },
    out: 'Committed web: Performing a rolling update on 3 instances\n',
    json: {
      groups: [
        {
          id: 'web',
          plan: 'Performing a rolling update on 3 instances',
          changed: true,
          destroys: 0,
          warnings: [],
        },
      ],
    },
  },
  {
    line: 'group destroy-instance web i-1 i-2 --yes',
    answers: { 'Group.ReplaceInstances': () => committed('Draining 2 instances') },
    sent: { ID: 'web', Instances: ['i-1', 'i-2'], Confirm: true },
    out: 'Replacing i-1, i-2 of group web\n  Draining 2 instances\n',
    json: {
      id: 'web',
      plan: 'Draining 2 instances',
      changed: true,
      destroys: 0,
      warnings: [],
      instances: ['i-1', 'i-2'],
      shrink: false,
    },
  },
  {
    line: 'group destroy-instance web i-1 --shrink --yes',
    answers: { 'Group.ReplaceInstances': () => committed('Terminating 1 instances') },
    sent: { ID: 'web', Instances: ['i-1'], Shrink: true, Confirm: true },
    out: 'Destroying i-1 of group web\n  Terminating 1 instances\n',
    json: {
      id: 'web',
      plan: 'Terminating 1 instances',
      changed: true,
      destroys: 0,
      warnings: [],
      instances: ['i-1'],
      shrink: true,
    },
  },
  {
    line: 'group report-unhealthy web i-1 --now --reason slow',
    answers: {
      'Group.SetInstanceHealth': () => ({
        ID: 'web',
        Instance: 'i-1',
        HealthStatus: 'Unhealthy' as const,
        Changed: true,
      }),
    },
    sent: {
      ID: 'web',
      Instance: 'i-1',
      HealthStatus: 'Unhealthy',
      Reason: 'slow',
      ShouldRespectGracePeriod: false,
    },
    out: 'Reported i-1 of group web unhealthy: it is replaced now\n',
    json: { id: 'web', instance: 'i-1', healthStatus: 'Unhealthy', changed: true },
  },
  {
    line: 'group protect web i-1 --reason job --for 4h',
    answers: {
      'Group.SetAside': () => ({
        ID: 'web',
        Instance: 'i-1',
        As: 'protected' as const,
        Until: '2026-11-22T16:00:00.000Z',
      }),
    },
    sent: { ID: 'web', Instance: 'i-1', As: 'protected', Reason: 'job', For: '4h' },
    out: 'i-1 of group web is protected until 2026-11-22 16:00:00 UTC\n',
    json: { id: 'web', instance: 'i-1', as: 'protected', until: '2026-11-22T16:00:00.000Z' },
  },
  {
    line: 'group complete-hook web i-1 before-end --fail',
    answers: { 'Group.CompleteHook': () => ({ ...HOOK, Accepted: false }) },
    sent: HOOK,
    out: 'Nothing changed for BeforeEnd of i-1: the instance is not waiting\n',
    json: { id: 'web', instance: 'i-1', hook: 'BeforeEnd', result: 'fail', accepted: false },
  },
  {
    line: 'group standby web i-1 --end',
    answers: {
      'Group.TakeBack': () => ({ ID: 'web', Instance: 'i-1', As: 'standby' as const, Changed: false }),
    },
    sent: { ID: 'web', Instance: 'i-1', As: 'standby' },
    out: 'i-1 of group web was not in standby: nothing changed\n',
    json: { id: 'web', instance: 'i-1', as: 'standby', changed: false },
  },
  {
    line: 'group detach web i-1 --reason evidence',
    answers: {
      'Group.SetAside': () => ({
        ID: 'web',
        Instance: 'i-1',
        As: 'detached' as const,
        Until: '2026-11-23T12:00:00.000Z',
      }),
    },
    sent: { ID: 'web', Instance: 'i-1', As: 'detached', Reason: 'evidence' },
    out: 'i-1 of group web is being detached; reminders begin on 2026-11-23 12:00:00 UTC\n',
    json: { id: 'web', instance: 'i-1', as: 'detached', until: '2026-11-23T12:00:00.000Z' },
  },
  {
    line: 'group protect web i-1 --end',
    answers: {
      'Group.TakeBack': () => ({ ID: 'web', Instance: 'i-1', As: 'protected' as const, Changed: true }),
    },
    sent: { ID: 'web', Instance: 'i-1', As: 'protected' },
    out: 'i-1 of group web is no longer protected\n',
    json: { id: 'web', instance: 'i-1', as: 'protected', changed: true },
  },
  {
    line: 'group repair web --override-breaker 30m',
    answers: { 'Group.OverrideBreaker': () => ({ ID: 'web', Until: '2026-11-22T12:30:00.000Z' }) },
    sent: { ID: 'web', For: '30m' },
    out: 'Breaker of web overridden until 2026-11-22 12:30:00 UTC\n',
    json: { id: 'web', until: '2026-11-22T12:30:00.000Z' },
  },
  {
    line: 'freeze web --reason incident --for 2h',
    answers: { 'Group.Freeze': () => ({ Groups: ['web'], Until: '2026-11-22T14:00:00Z' }) },
    sent: { ID: 'web', Reason: 'incident', For: '2h' },
    out: 'Froze web until 2026-11-22 14:00:00 UTC (on the local cloud; for AWS, add --stack NAME)\n',
    json: { groups: ['web'], until: '2026-11-22T14:00:00Z' },
  },
  {
    line: 'freeze --reason incident',
    answers: { 'Group.Freeze': () => ({ Groups: ['db', 'web'] }) },
    sent: { Reason: 'incident' },
    out: 'Froze the whole fleet (db, web) until thawed (on the local cloud; for AWS, add --stack NAME)\n',
    json: { groups: ['db', 'web'] },
  },
  {
    line: 'thaw',
    answers: { 'Group.Thaw': () => ({ Groups: [] }) },
    sent: {},
    out: 'Thawed the whole fleet (no groups) (on the local cloud; for AWS, add --stack NAME)\n',
    json: { groups: [] },
  },
  {
    line: 'thaw web',
    answers: { 'Group.Thaw': () => ({ Groups: ['web'] }) },
    sent: { ID: 'web' },
    out: 'Thawed web (on the local cloud; for AWS, add --stack NAME)\n',
    json: { groups: ['web'] },
  },
  {
    line: 'instance destroy i-1 i-2 --reason left-over',
    answers: { 'Instance.Destroy': () => ({ Destroyed: ['i-1', 'i-2'] }) },
    sent: { IDs: ['i-1', 'i-2'], Reason: 'left-over' },
    out: 'Destroyed i-1\nDestroyed i-2\n',
    json: { destroyed: ['i-1', 'i-2'] },
  },
] as const;

describe.each(LINES)('holdfast $line', ({ line, answers, sent, out, json }) => {
  it('sends the expected parameters with a request ID, and prints the target and the result', async () => {
    const ran = await run(line, { answers });
    expect(ran.sent.map(({ params }) => params)).toEqual([{ ...sent, RequestId: 'id-1' }]);
    expect(ran.out).toBe(out);
    expect(ran.err).toBe('target: local cloud at http://127.0.0.1:4580\n');
    expect(ran.exitCode).toBe(0);
  });

  it('prints one document with --json', async () => {
    expect(documentOf(await run(`${line} --json`, { answers }))).toEqual(json);
  });
});

describe('holdfast group rollback', () => {
  it('does a dry run on request, and prints no target', async () => {
    const answers = { 'Group.Rollback': () => committed('Noop') };
    const ran = await run('group rollback web --pretend', { answers });
    expect(ran.sent.map(({ params }) => params)).toEqual([{ ID: 'web', Pretend: true }]);
    expect(ran.out).toBe('Committing web would involve: Noop\n');
    expect(ran.err).toBe('');
  });

  it('is confirmed by --yes when it terminates many instances at once', async () => {
    const answers = { 'Group.Rollback': () => committed('Noop') };
    const ran = await run('group rollback web --yes', { answers });
    expect(ran.sent[0]?.params).toEqual({ ID: 'web', RequestId: 'id-1', Confirm: true });
  });

  it.each(['0', '-1', '1.5'])('refuses "%s" as a revision', async (wrong) => {
    const ran = await run(['group', 'rollback', 'web', '--', wrong]);
    expect(ran.exitCode).toBe(2);
    expect(ran.err).toContain(wrong);
    expect(ran.sent).toEqual([]);
  });
});

describe('durations in options', () => {
  it.each(['freeze web --reason x --for', 'group repair web --override-breaker'])(
    'are checked before anything is sent by `%s`',
    async (line) => {
      for (const wrong of ['2', 'soon', '0s']) {
        const ran = await run(`${line} ${wrong}`);
        expect(ran.exitCode).toBe(2);
        expect(ran.err).toBe(`error: "${wrong}" is not a duration; give one such as 90s, 30m or 2h\n`);
      }
    },
  );
});

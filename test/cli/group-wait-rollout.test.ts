import { describe, expect, it } from 'vitest';
import type { GroupView, RolloutView } from '../../lib/app/api-types.js';
import { blocked, counts, groupView, instanceView, rolloutView, state } from './views.js';
import { documentOf, run } from './world.js';

/** Answers with one view after the other, then with the last for ever. */
const oneByOne = (views: readonly GroupView[]) => {
  let asked = 0;
  return {
    'Group.DescribeGroup': () => {
      const view = views[Math.min(asked, views.length - 1)];
      asked += 1;
      if (view === undefined) throw new Error('no view');
      return view;
    },
  };
};

const updating = (more: Partial<RolloutView>, group: Partial<GroupView> = {}) =>
  groupView({
    Converged: false,
    State: state('updating', 'progressing'),
    Rollout: rolloutView(more),
    ...group,
  });

const done = groupView({ Rollout: rolloutView({ Status: 'succeeded', Replaced: 3 }) });

describe('holdfast group wait during a rollout', () => {
  it('shows new, old and failed counts, the current step, and what it waits for until when', async () => {
    const first = updating(
      {
        Replaced: 0,
        Phase: 'canary',
        WaitsFor: 'waiting for i-2 to be healthy',
        Until: '2026-11-22T12:05:00.000Z',
      },
      {
        Instances: [
          instanceView({ UpToDate: false }),
          instanceView({ ID: 'i-2', Health: 'unknown', Proving: true }),
          instanceView({ ID: 'i-3', UpToDate: false, Bucket: 'leaving' }),
        ],
        Counts: counts(3, { Leaving: 1, Launching: 2 }),
        OpenOrders: [
          { Kind: 'drain', Reason: 'outdated', Since: '2026-11-22T11:59:00Z', Instance: 'i-3' },
          { Kind: 'launch', Reason: '2 missing', Since: '2026-11-22T11:59:00Z', Count: 2 },
        ],
      },
    );
    const ran = await run('group wait web', {
      answers: oneByOne([first, first, updating({ Failures: 2 }), done]),
    });
    expect(ran.exitCode).toBe(0);
    expect(ran.err).toBe(
      [
        'web: updating, revision 3 to 4: 0 of 3 new, 2 old; canary (1 leaving, 2 ordered, 1 being checked); ' +
          'waiting for i-2 to be healthy until 2026-11-22 12:05:00 UTC',
        'web: updating, revision 3 to 4: 1 of 3 new, 0 old, 2 failed; rolling',
        '',
      ].join('\n'),
    );
    expect(ran.took).toBe(3_000);
  });

  it('updates a single progress line on a terminal', async () => {
    const ran = await run('group wait web', {
      tty: true,
      answers: oneByOne([updating({}), updating({ Replaced: 2 }), done]),
    });
    expect(ran.err).toBe('target: local cloud at http://127.0.0.1:4580\n');
    expect(ran.spun).toEqual([
      'web: updating, revision 3 to 4: 1 of 3 new, 0 old; rolling',
      'web: updating, revision 3 to 4: 2 of 3 new, 0 old; rolling',
      '(stopped)',
    ]);
  });

  it.each([
    ['paused', 'failed and is paused'],
    ['stopped', 'is stopped'],
    ['failed', 'failed'],
    ['rolled-back', 'failed'],
  ])('exits with 3 when the rollout is %s', async (Status, words) => {
    const views = [updating({}), updating({ Status, Reason: '2 failed' })];
    const ran = await run('group wait web', { answers: oneByOne(views) });
    expect(ran.exitCode).toBe(3);
    expect(ran.err).toContain(
      `error: the update of group "web" from revision 3 to 4 ${words}: 2 failed (1 of 3 done)\n`,
    );
    const inJson = await run('group wait web --json', { answers: oneByOne(views) });
    expect(documentOf(inJson)).toMatchObject({ error: { code: 'UpdateFailed' } });
    expect(inJson.exitCode).toBe(3);
  });

  it('exits with 3 when the group converged because it was rolled back', async () => {
    const back = groupView({ Rollout: rolloutView({ Status: 'rolled-back', IsRollback: true }) });
    expect((await run('group wait web', { answers: oneByOne([back]) })).exitCode).toBe(3);
  });

  it('exits with 0 when a rollback that a user requested has succeeded', async () => {
    const back = groupView({ Rollout: rolloutView({ Status: 'succeeded', IsRollback: true }) });
    expect((await run('group wait web', { answers: oneByOne([back]) })).exitCode).toBe(0);
  });

  it.each(['failed', 'paused', 'rolled-back'])(
    'ignores a rollout to an older revision that is %s',
    async (Status) => {
      const ran = await run('group wait web', { answers: oneByOne([updating({ Status, To: 3 }), done]) });
      expect(ran.exitCode).toBe(0);
    },
  );

  it.each(['running', 'rolling-back'])('keeps waiting while the rollout is %s', async (Status) => {
    const ran = await run('group wait web', { answers: oneByOne([updating({ Status }), done]) });
    expect(ran.exitCode).toBe(0);
  });

  it('keeps waiting for an approval, says how to give it, and times out with 4', async () => {
    const waiting = updating(
      { Status: 'paused', AwaitsApproval: true, Phase: 'checkpoint' },
      { State: blocked('web', { name: 'awaiting approval', why: 'the rollout is at a checkpoint' }) },
    );
    const ran = await run('group wait web', { answers: oneByOne([waiting, done]) });
    expect(ran.exitCode).toBe(0);
    expect(ran.err).toMatch(
      /^web: awaiting approval \(blocked\): .*; `holdfast group approve web` continues the rollout\n$/,
    );
    const late = await run('group wait web --timeout 5s', { answers: oneByOne([waiting]) });
    expect(late.exitCode).toBe(4);
    expect(late.err).toContain('\n  1. holdfast group approve web\n');
  });
});

import { describe, expect, it } from 'vitest';
import type { EvacuationView, GroupSummaryView } from '../../lib/app/api-types.js';
import { NoAnswerError } from '../../lib/cli/target/target.js';
import { groupLine } from './views.js';
import { documentOf, type Given, run } from './world.js';

const blocked = (ID: string): GroupSummaryView =>
  groupLine({
    ID,
    Converged: false,
    State: {
      Name: 'diverged',
      Condition: 'blocked',
      Problems: [{ Name: 'diverged', Cause: `the cause of ${ID}`, Next: [], Steps: [] }],
    },
  });

const fleet = (Groups: readonly GroupSummaryView[], Evacuations: readonly EvacuationView[] = []): Given => ({
  answers: { 'Group.List': () => ({ Groups }), 'Group.Evacuations': () => ({ Evacuations }) },
});

const GROUPS = [groupLine({ ID: 'web' }), blocked('db-a'), blocked('db-b')];

describe('holdfast status GROUP', () => {
  it('reports and exits for the named group alone', async () => {
    const [web, db] = [
      await run('status web', fleet(GROUPS)),
      await run('status db-a --json', fleet(GROUPS)),
    ];
    expect([web.exitCode, web.out]).toEqual([
      0,
      'All is well: 1 group, 1 converged (on the local cloud; for AWS, add --stack NAME)\n',
    ]);
    expect([db.exitCode, documentOf(db)]).toMatchObject([
      6,
      { ok: false, counts: { blocked: 1, ok: 0 }, items: [{ group: 'db-a' }] },
    ]);
  });

  it('takes several groups and patterns', async () => {
    expect((await run('status web db-?', fleet(GROUPS))).out).toContain(
      'In all: 3 groups, 2 blocked, 1 converged (on the local cloud; for AWS, add --stack NAME)',
    );
  });

  it('fails for a group that does not exist', async () => {
    const ran = await run('status web wbe', fleet(GROUPS));
    expect([ran.exitCode, ran.out, ran.err]).toEqual([1, '', expect.stringContaining('no group "wbe"')]);
  });

  it("shows the fleet's freeze, and an evacuation with the group's own instances", async () => {
    const frozen = GROUPS.map((group) => ({
      ...group,
      Frozen: true,
      Freeze: { Reason: 'audit', Fleet: true },
    }));
    const Groups = [
      { ID: 'web', Leaving: ['i-1'], Staying: [] },
      { ID: 'db-a', Leaving: ['i-2', 'i-3'], Staying: [] },
    ];
    const time = '2026-11-22T12:00:00.000Z';
    const ran = await run(
      'status web',
      fleet(frozen, [{ Zone: 'eu-west-1a', Since: time, Until: time, Reason: 'dark', Groups }]),
    );
    expect(ran.out).toContain('fleet: freeze');
    expect(ran.out).toContain('dark; 1 still in the zone');
  });

  describe('on several stacks, one of which does not answer', () => {
    const stacks: Given = {
      connect: async (choice) => ({
        name: 'a stack',
        send: async ({ method }) => {
          if (choice.kind !== 'local' && choice.stack === 'us') throw new NoAnswerError('timed out', false);
          return { result: method === 'Group.List' ? { Groups: GROUPS } : { Evacuations: [] } };
        },
      }),
    };

    it.each([
      ['eu/web', 0],
      ['web', 6],
      ['only-in-us', 6],
      ['eu/only-in-us', 1],
      ['asia/web', 1],
    ])('exits for %s with %i', async (word, exitCode) => {
      expect((await run(`--stack eu,us status ${word}`, stacks)).exitCode).toBe(exitCode);
    });
  });
});

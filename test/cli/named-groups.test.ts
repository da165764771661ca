import { describe, expect, it } from 'vitest';
import { groupLine, groupView } from './views.js';
import { documentOf, run } from './world.js';

const IDS = ['svc-a', 'svc-b', 'web', 'svc.c'];
const listed = { 'Group.List': () => ({ Groups: IDS.map((ID) => groupLine({ ID })) }) };
const destroying = {
  ...listed,
  'Group.Inspect': () => ({ Spec: { Properties: {} } }) as never,
  'Group.Destroy': ({ ID }: { ID: string }) => ({ ID, Instances: 2 }),
};
const named = (
  ran: { readonly sent: readonly { readonly method: string; readonly params: Record<string, unknown> }[] },
  method: string,
) => ran.sent.filter((sent) => sent.method === method).map(({ params }) => params.ID);

describe('a group name pattern', () => {
  it('lists the matching groups, and treats a dot literally', async () => {
    const ran = await run('group ls svc-* --json', { answers: listed });
    expect(documentOf(ran)).toMatchObject({ groups: [{ id: 'svc-a' }, { id: 'svc-b' }] });
  });

  it('destroys the matching groups only with the right --expect count, even with --yes', async () => {
    const refused = await run('group destroy svc-* --yes', {
      answers: { ...destroying, 'Group.DescribeGroup': () => ({ Instances: [] }) as never },
    });
    expect(refused.exitCode).toBe(1);
    expect(refused.err).toContain('2 groups (svc-a, svc-b); give --expect 2');
    const other = await run('group destroy svc-* --expect 3', { answers: destroying });
    expect(other.err).toContain('2 groups (svc-a, svc-b), not 3');
    expect([...named(refused, 'Group.Destroy'), ...named(other, 'Group.Destroy')]).toEqual([]);
    const ran = await run('group destroy svc-* --expect 2', { answers: destroying });
    expect(named(ran, 'Group.Destroy')).toEqual(['svc-a', 'svc-b']);
  });

  it('never freezes the fleet when it matches nothing', async () => {
    const answers = { ...listed, 'Group.Freeze': ({ ID }: { ID?: string }) => ({ Groups: [ID ?? 'all'] }) };
    const none = await run('freeze db-* --reason x', { answers });
    expect(none).toMatchObject({ exitCode: 1, err: expect.stringContaining('no group matches "db-*"') });
    expect(named(none, 'Group.Freeze')).toEqual([]);
    const some = await run('freeze svc-? --reason x', { answers });
    expect(some.out).toBe(
      'Froze svc-a, svc-b until thawed (on the local cloud; for AWS, add --stack NAME)\n',
    );
  });

  it('restarts the matching groups in turn, each after the previous one has converged', async () => {
    let looks = 0;
    const ran = await run('group restart svc-*', {
      answers: {
        ...listed,
        'Group.Restart': ({ ID }) => ({
          ID,
          Plan: 'Performing a rolling update',
          Changed: true,
          Destroys: 0,
          Warnings: [],
        }),
        'Group.DescribeGroup': ({ ID }) => {
          looks += 1;
          return groupView({ ID, Converged: looks % 3 === 0 });
        },
      },
    });
    expect(ran.exitCode).toBe(0);
    const order = ran.sent
      .filter(({ method }) => method !== 'Group.List')
      .map(({ method, params }) => `${method.slice(6)} ${params.ID}`);
    const look = (id: string) => Array.from({ length: 3 }, () => `DescribeGroup ${id}`);
    expect(order).toEqual(['Restart svc-a', ...look('svc-a'), 'Restart svc-b', ...look('svc-b')]);
  });
});

describe('holdfast group commit --wait', () => {
  const answers = (Converged: boolean) => ({
    'Group.CommitGroups': () => ({
      Groups: [{ ID: 'web', Plan: 'Managing 3 instances', Changed: true, Destroys: 0, Warnings: [] }],
    }),
    'Group.DescribeGroup': () => groupView({ ID: 'web', Converged }),
  });
  const files = { 'web.json': JSON.stringify({ groups: { web: { Properties: {} } } }) };

  it('prints the plan, then reports that the group is converged', async () => {
    const ran = await run('group commit web.json --wait', { answers: answers(true), files });
    expect(ran.exitCode).toBe(0);
    expect(ran.out).toMatch(/^Committed web: Managing 3 instances\nGroup web is converged after /);
    const inJson = await run('group commit web.json --wait --json', { answers: answers(true), files });
    expect(documentOf(inJson)).toMatchObject({
      groups: [{ id: 'web' }],
      waited: { id: 'web', converged: true },
    });
  });

  it('exits with 4 when the group does not converge in time', async () => {
    const ran = await run('group commit web.json --wait --timeout 5s', { answers: answers(false), files });
    expect(ran.exitCode).toBe(4);
    expect(ran.out).toBe('Committed web: Managing 3 instances\n');
  });
});

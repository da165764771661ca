import { expect, it } from 'vitest';
import { groupLister } from '../../../lib/console/list-groups.js';
import { blocked, groupLine } from '../../cli/views.js';
import { documentOf, run } from '../../cli/world.js';
import { aTarget } from './a-target.js';

it('lists what `holdfast status` lists, in its order and with its commands', async () => {
  const Groups = [
    groupLine({
      ID: 'a',
      Converged: false,
      State: blocked('a', { name: 'rollout failed', why: 'it has failed', canRollBack: true }),
    }),
    groupLine({ ID: 'b' }),
    groupLine({
      ID: 'c',
      Converged: false,
      State: blocked('c', { name: 'quorum lost', why: 'no majority answers' }),
    }),
    groupLine({ ID: 'd', Frozen: true }),
  ];
  const time = '2026-11-22T12:00:00.000Z';
  const Evacuations = [{ Zone: 'eu-west-1a', Since: time, Until: time, Reason: 'power', Groups: [] }];
  const answers = { 'Group.List': () => ({ Groups }), 'Group.Evacuations': () => ({ Evacuations }) };
  const choices = [{ kind: 'stack', stack: 'prod', region: 'eu-west-1' }] as const;
  const selection = { choices, stacks: ['prod'], io: { env: {} } };

  const attention = (await groupLister(aTarget(answers), { selection })(0)).attention();
  const printed = documentOf(await run('status --json --stack prod --region eu-west-1', { answers }));
  expect(attention.map(({ name }) => name)).toEqual([
    'evacuation',
    'quorum lost',
    'rollout failed',
    'freeze',
  ]);
  expect(printed).toMatchObject({
    items: attention.map(({ until: _, serving: __, next, ...item }) => ({
      ...item,
      next: next.flatMap(({ command, does }) => (command ? { command, does } : [])),
    })),
  });
  expect(attention.at(-2)?.next[0]?.command).toBe(
    'holdfast --stack prod --region eu-west-1 group rollback a',
  );
});

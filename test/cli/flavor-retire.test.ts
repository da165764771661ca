import { describe, expect, it } from 'vitest';
import { groupView } from './views.js';
import { type Answers, run } from './world.js';

const answers: Answers = {
  'Group.DescribeGroup': ({ ID }) => groupView({ ID, Revision: 3 }),
  'Flavor.Retire': ({ ID, Address }) => ({ ID, Address }),
};

describe('holdfast flavor retire', () => {
  it("removes the member when the group's name is typed", async () => {
    const { sent, out } = await run('flavor retire kv 10.0.1.5', { answers, types: ['kv'] });
    expect(sent.at(-1)?.params).toEqual({ ID: 'kv', Address: '10.0.1.5', Confirm: 'kv', BasedOn: { kv: 3 } });
    expect(out).toContain('10.0.1.5 has left the cluster of kv');
  });

  it('changes nothing when another name was typed', async () => {
    const { sent, asked, out, err, exitCode } = await run('flavor retire kv 10.0.1.5', {
      answers,
      types: ['vk'],
    });
    expect(asked).toHaveLength(1);
    expect(err).toContain('"vk" is not "kv": not confirmed; nothing was changed');
    expect([sent.map(({ method }) => method), out, exitCode]).toEqual([['Group.DescribeGroup'], '', 1]);
  });
});

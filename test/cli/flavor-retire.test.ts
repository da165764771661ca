import { describe, expect, it } from 'vitest';
import { type Answers, run } from './world.js';

const answers: Answers = { 'Flavor.Retire': ({ ID, Address }) => ({ ID, Address }) };

describe('holdfast flavor retire', () => {
  it('takes the member out when the name of the group was typed', async () => {
    const { sent, out } = await run('flavor retire kv 10.0.1.5', { answers, types: ['kv'] });
    expect(sent).toMatchObject([{ params: { ID: 'kv', Address: '10.0.1.5', Confirm: 'kv' } }]);
    expect(out).toContain('10.0.1.5 has left the cluster of kv');
  });

  it('changes nothing when another name was typed', async () => {
    expect((await run('flavor retire kv 10.0.1.5', { answers, types: ['vk'] })).sent).toEqual([]);
  });
});

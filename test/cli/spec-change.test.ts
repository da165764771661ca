import { expect, it } from 'vitest';
import type { GroupCommitResult } from '../../lib/app/api-types.js';
import { ApiError, run } from './world.js';

const planned = (ID: string, Changed: boolean): GroupCommitResult => ({
  ID,
  Plan: Changed ? 'Adding 1 instances to increase the group size to 4' : 'Noop',
  Changed,
  Destroys: 0,
  Warnings: [],
});
const files = {
  'all.json': JSON.stringify({
    groups: {
      web: { Properties: { Flavor: { Plugin: 'vanilla' }, Allocation: { Size: 4 } } },
      db: { Properties: { Allocation: { Size: 1 } } },
      new: { Properties: { Allocation: { Size: 1 } } },
    },
  }),
};

it("shows each group's changes line by line, regardless of key order", async () => {
  const ran = await run('group diff all.json', {
    files,
    answers: {
      'Group.CommitGroups': () => ({
        Groups: [planned('web', true), planned('db', false), planned('new', true)],
      }),
      'Group.Inspect': ({ ID }) => {
        if (ID !== 'web') throw new ApiError('NotFound', `no group "${ID}"`);
        return {
          Spec: { ID, Properties: { Allocation: { Size: 3 }, Flavor: { Plugin: 'vanilla' } } },
        } as never;
      },
    },
  });
  expect(ran.out).toBe(`Committing web would involve: Adding 1 instances to increase the group size to 4
    {
      "Allocation": {
  -     "Size": 3
  +     "Size": 4
      },
      "Flavor": {
        "Plugin": "vanilla"
    … 2 lines
Committing db would involve: Noop
Committing new would involve: Adding 1 instances to increase the group size to 4
  + {
  +   "Allocation": {
  +     "Size": 1
  +   }
  + }
`);
  expect(ran.sent.filter(({ method }) => method === 'Group.Inspect')).toHaveLength(2);
});

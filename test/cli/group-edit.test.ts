import { expect, it } from 'vitest';
import { CommandFailure } from '../../lib/cli/failure.js';
import { parseGroupFile } from '../../lib/cli/parse-group-file.js';
import { run } from './world.js';

const Spec = {
  ID: 'web',
  Properties: {
    Allocation: { Size: 3 },
    Instance: {
      Plugin: 'aws/ec2-instance',
      Properties: { RunInstancesInput: { ImageId: 'ami-0abc', InstanceType: 't3.small' } },
    },
    Flavor: { Plugin: 'vanilla' },
  },
};
const committed = { ID: 'web', Plan: 'Adding 1 instances', Changed: true, Destroys: 0, Warnings: [] };
const given = {
  types: [],
  parseGroups: parseGroupFile,
  answers: {
    'Group.Inspect': () => ({ Spec, Revision: 7 }) as never,
    'Group.List': () => ({ Groups: [{ Watch: 'watched' }] }) as never,
    'Group.CommitGroups': () => ({ Groups: [committed] }),
  },
};
const commits = ({ sent }: { readonly sent: readonly { readonly method: string }[] }) =>
  sent.filter(({ method }) => method === 'Group.CommitGroups');

it('commits what was saved in the editor', async () => {
  const ran = await run('group edit web', {
    ...given,
    edits: (text) => text.replace('"Size": 3', '"Size": 4'),
  });
  expect(ran.exitCode).toBe(0);
  expect(commits(ran)).toMatchObject([
    { params: { IfRevision: 7, Specs: [{ ID: 'web', Properties: { Allocation: { Size: 4 } } }] } },
  ]);
});

it('commits nothing when the file is unchanged or invalid, and prints where it was saved', async () => {
  const same = await run('group edit web', given);
  expect([same.out, commits(same)]).toEqual(['web stays as it is\n', []]);
  const wrong = await run('group edit web', {
    ...given,
    edits: (text) => text.replace('"Size": 3', '"Size": "x"'),
  });
  expect([wrong.exitCode, commits(wrong)]).toEqual([2, []]);
  expect(wrong.err).toContain('/tmp/web.json:5:');
});

it('never commits another group than the one that is edited', async () => {
  const ran = await run('group edit web', { ...given, edits: (text) => text.replace('"web"', '"wbe"') });
  expect([ran.exitCode, commits(ran)]).toEqual([1, []]);
});

const edits = (text: string) => text.replace('t3.small', 't3.large');

it('reports a change that was made while the editor was open', async () => {
  const refuse = () => {
    throw new CommandFailure('Conflict', 'group "web" was changed meanwhile');
  };
  const ran = await run('group edit web', {
    ...given,
    answers: { ...given.answers, 'Group.CommitGroups': refuse },
    edits,
  });
  expect([ran.exitCode, commits(ran).length]).toEqual([1, 1]);
  expect(ran.err).toContain('was changed while you edited it');
});

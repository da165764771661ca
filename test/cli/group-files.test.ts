import { describe, expect, it, vi } from 'vitest';
import type { ApiParams, GroupSummaryView } from '../../lib/app/api-types.js';
import { parseGroupFile } from '../../lib/cli/parse-group-file.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { type Answers, ApiError, documentOf, type Given, run } from './world.js';

const textOf = (...ids: string[]) =>
  JSON.stringify({
    groups: Object.fromEntries(ids.map((id) => [id, { Properties: cattle(id, 1).Properties }])),
  });

const FILES = {
  'groups/web.json': textOf('web'),
  'groups/db.YAML': textOf('db', 'cache'),
  'groups/README.md': '# Groups',
  'groups/.web.json': 'an editor left this',
  'groups/.git/web.json': textOf('hidden'),
  'api.yml': textOf('api'),
};

const commitGroups = ({ Specs = [] }: ApiParams<'Group.CommitGroups'>) => ({
  Groups: Specs.map(({ ID }) => ({
    ID,
    Plan: 'Managing 1 instances',
    Changed: true,
    Destroys: 0,
    Warnings: [],
  })),
});

const given = (files: Record<string, string> = {}, more: Given = {}): Given => ({
  files: { ...FILES, ...files },
  parseGroups: parseGroupFile,
  answers: { 'Group.CommitGroups': commitGroups, 'Group.List': () => ({ Groups: [] }) },
  ...more,
});

describe('a commit of several files', () => {
  it('sends the documents of a folder and of other files in one request that every release accepts', async () => {
    const ran = await run(
      'group commit groups api.yml ./groups/web.json - --json',
      given({}, { stdin: textOf('piped') }),
    );
    expect(ran.sent.map(({ params }) => Object.keys(params))).toEqual([['Specs', 'RequestId']]);
    expect(documentOf(ran)).toMatchObject({
      groups: ['db', 'cache', 'web', 'api', 'piped'].map((id) => ({ id })),
    });
  });

  it('sends each file with its own signatures if any file has some', async () => {
    const ran = await run('group commit groups/ --pretend', given({ 'groups/web.json.sig': 'signed' }));
    expect(ran.sent[0]?.params).toEqual({
      Pretend: true,
      Documents: [
        { Name: 'groups/db.YAML', Document: FILES['groups/db.YAML'] },
        { Name: 'groups/web.json', Document: FILES['groups/web.json'], Signatures: ['signed'] },
      ],
    });
  });

  it('reports the mistakes of all files, and sends nothing', async () => {
    const wrong = (id: string) => textOf(id).replace('"Size":1', '"Size":-1');
    const files = { 'groups/a.json': wrong('a'), 'groups/b.json': wrong('b'), 'groups/x.json': textOf('db') };
    const ran = await run('group commit groups', given(files));
    expect([ran.exitCode, ran.sent]).toEqual([2, []]);
    expect(ran.err).toMatch(
      /^groups\/a.json:1:.*Size.*\ngroups\/b.json:1:.*Size.*\ngroups\/x.json:1:.* is also declared in groups\/db.YAML/,
    );
  });

  it("shows a control plane's refusal at its place in the right file", async () => {
    const refuse = () => {
      throw new ApiError('InvalidInput', 'no', [
        { path: 'groups.web.Properties.Allocation', message: 'too many' },
        { path: 'groups.api.Properties.Instance', message: 'no such image' },
      ]);
    };
    const ran = await run(
      'group commit groups api.yml -q',
      given({}, { answers: { 'Group.CommitGroups': refuse } }),
    );
    expect(ran.err).toMatch(/^api.yml:1:\d+ .*no such image\ngroups\/web.json:1:\d+ .*too many\n$/);
  });

  it.each([
    ['notes', 'folder "notes" has no .json, .yaml or .yml file'],
    ['groups missing.json', 'cannot read "missing.json": no such file'],
  ])('refuses %s', async (words, message) => {
    const ran = await run(`group commit ${words}`, given({ 'notes/a.txt': '' }));
    expect([ran.exitCode, ran.sent, ran.err]).toEqual([2, [], `error: ${message}\n`]);
  });

  it('refuses more groups than one commit can have', async () => {
    const many = (prefix: string) =>
      JSON.stringify({
        groups: Object.fromEntries(
          Array.from({ length: 501 }, (_, n) => [`${prefix}${n}`, { Properties: {} }]),
        ),
      });
    const ran = await run('group commit a.json b.json', {
      files: { 'a.json': many('a'), 'b.json': many('b') },
    });
    expect([ran.exitCode, ran.err]).toEqual([2, expect.stringContaining('more than the 1,000 groups')]);
  });

  it('is validated without a target', async () => {
    expect((await run('group validate groups api.yml', given())).out).toMatch(
      /^groups, api.yml are valid: 4 groups \(db, cache, web, api\)\n/,
    );
  });
});

describe("a commit's message", () => {
  it.each([
    [' New image\n', 'New image'],
    [' ', undefined],
  ])('%j is sent as %j', async (message, sent) => {
    const ran = await run(['group', 'commit', 'api.yml', '-m', message], given());
    expect(ran.sent.map(({ params }) => params.Message)).toEqual([sent]);
  });

  it('is refused above 500 characters', async () => {
    const ran = await run(`group commit api.yml -m ${'x'.repeat(501)}`, given());
    expect([ran.exitCode, ran.sent, ran.err]).toEqual([
      2,
      [],
      'error: --message has 501 characters; give at most 500\n',
    ]);
  });
});

describe('a folder', () => {
  const NESTED = { 'groups/prod/eu/shop.json': textOf('shop') };

  it.each(['commit', 'watch', 'validate', 'describe-update'])(
    'has its subfolders named by group %s, and read with --recursive',
    async (command) => {
      const flat = await run(`group ${command} groups/`, given(NESTED));
      expect(flat.err).toContain('Skipped subfolders, which --recursive reads: groups/prod\n');
      expect([flat.exitCode, flat.out.includes('shop')]).toEqual([0, false]);
      const deep = await run(`group ${command} groups/ --recursive`, given(NESTED));
      expect([deep.out.includes('shop'), deep.err.includes('Skipped')]).toEqual([true, false]);
    },
  );

  const diff = (words: string, list: Answers['Group.List']) =>
    run(
      `group diff ${words} --exit-code`,
      given(NESTED, { answers: { 'Group.CommitGroups': () => ({ Groups: [] }), 'Group.List': list } }),
    );
  const fleet = () => ({
    Groups: Object.entries({ web: 'watched', left: 'watched', ending: 'destroying' }).map(
      ([ID, Watch]) => ({ ID, Watch }) as GroupSummaryView,
    ),
  });

  it('has a plan that names the watched groups without a file, and exits with 0', async () => {
    const ran = await diff('groups --markdown', fleet);
    expect(ran.out).toMatch(/keep running: left\nSkipped subfolders.*groups\/prod\n/);
    expect(ran.exitCode).toBe(0);
    expect(documentOf(await diff('groups --json', fleet))).toMatchObject({
      withoutFile: ['left'],
      skippedFolders: ['groups/prod'],
    });
    expect((await diff('api.yml', fleet)).out).not.toContain('left');
  });

  it('has a plan even if the groups cannot be listed', async () => {
    const ran = await diff('groups', () => {
      throw new ApiError('Internal', 'no');
    });
    expect([ran.exitCode, ran.out]).toEqual([0, expect.stringContaining('could not be compared')]);
  });

  it('is refused as soon as its texts are too long together', async () => {
    const text = '#'.repeat(1_000_000);
    const files = Object.fromEntries(Array.from({ length: 600 }, (_, n) => [`big/${n}.yaml`, text]));
    const parseGroups = vi.fn(async () => ({ groups: [] }));
    expect((await run('group validate big', { files, parseGroups })).err).toContain(
      'more than 32,000,000 characters',
    );
    expect(parseGroups).toHaveBeenCalledTimes(32);
  });
});

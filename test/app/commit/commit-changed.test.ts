import { describe, expect, it } from 'vitest';
import { parseAllSpecs } from '../../../lib/app/api/declared.js';
import type { ApiParams, SpecDocument } from '../../../lib/app/api-types.js';
import { commitChangedGroups } from '../../../lib/app/commit/commit-changed.js';
import { finishInterruptedCommit } from '../../../lib/app/commit/finish-commit.js';
import { documentReader } from '../../../lib/config/document-reader.js';
import { instanceId } from '../../../lib/core/base/ids.js';
import type { Json } from '../../../lib/core/base/json.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';
import { sampleInstance } from '../../contract/sample-group.js';
import { call } from '../../support/direct-api.js';
import { directGroup, ID } from '../../support/direct-group.js';
import { cattle, PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';

const { api, commit, converge, record, run, scale, stored, use } = directGroup();

const web = (image: string, size = 3, properties: Record<string, Json> = {}) =>
  cattle(ID, size, { run: { ImageId: `ami-0${image}` }, properties });
const merge = (spec: SpecDocument, more: ApiParams<'Group.CommitGroups'> = {}) =>
  commit(spec, { OnlyChanged: true, ...more });
const edit = async (spec: SpecDocument) => commit(spec, { IfRevision: (await record()).revision });
const asAlice = () => use({ by: { kind: 'caller', name: 'arn:aws:iam::123456789012:user/alice' } });
const scaleOften = async () => {
  for (let n = 0; n < 12; n += 1) await scale(5 + (n % 2));
};
const rolledBack = async (release = web('b')) => {
  await merge(web('a'));
  await converge();
  await merge(release);
  await api('Group.Rollback', { ID });
};
const upload = (key: string, spec: SpecDocument) =>
  run(async (runtime) => {
    const origin = { name: `s3:${key}`, upload: { key, sequencer: '01' }, strict: true } as const;
    const request = {
      specs: parseAllSpecs(runtime, [spec]),
      pretend: key.startsWith('proposed/'),
      confirm: false,
      origin,
    };
    return (await commitChangedGroups(runtime, { ...request, basis: 'document' }))[0];
  });

describe.each([
  ['with --changed', merge],
  ['without it', commit],
  ['by upload', (spec: SpecDocument) => upload('groups/web.json', spec)],
])('--changed, after a document that was committed %s,', (_, first) => {
  it('skips it after an edit and many scales, and says how the group differs', async () => {
    await first(web('a'));
    await edit(web('b'));
    await scaleOften();
    expect(await merge(web('a'))).toMatchObject({
      Skipped: true,
      Changed: false,
      Differs: expect.stringMatching(/^Allocation.Size, Instance.*ImageId; .* scale/),
    });
    expect(await stored()).toEqual(web('b', 6));
  });

  it('keeps a later scale until the Allocation changes', async () => {
    await first(web('a'));
    await scale(12);
    for (const image of ['b', 'c']) {
      expect(await merge(web(image))).toMatchObject({
        KeepsAllocation: true,
        Plan: expect.not.stringContaining('Undoes'),
      });
      expect(await stored()).toEqual(web(image, 12));
    }
    expect((await merge(web('c', 4)))?.Plan).toContain('Undoes the scale');
    expect(await stored()).toEqual(web('c', 4));
  });

  it.each(['free', 'destroying', 'destroyed'] as const)('leaves a group alone that is %s', async (watch) => {
    await first(web('a'));
    await run(({ store }) => store.update(ID, { watch }, { fence: 0 }));
    expect((await merge(web('a')))?.Differs).toMatch(/unwatched|destroyed/);
    expect((await record()).watch).toBe(watch);
  });

  it('keeps a later commit by hand, and writes nothing more', async () => {
    await first(web('a'));
    await merge(web('a'));
    await commit(web('b'));
    const before = await record();
    await merge(web('a'));
    expect(await record()).toEqual(before);
  });

  it('recognizes a cluster whose stored spec has the default encryption', async () => {
    const etcd = pets(ID, PET_ADDRESSES, { plugin: 'etcd' });
    await first(etcd);
    expect(await merge(etcd)).toEqual({
      ID,
      Plan: 'Noop',
      Changed: false,
      Destroys: 0,
      Skipped: true,
      Warnings: [],
    });
  });
});

describe('--changed', () => {
  it('records a document that only catches up with the group', async () => {
    await merge(web('a'));
    await scale(5);
    expect((await merge(web('a', 5)))?.Changed).toBe(false);
    await scale(8);
    expect((await merge(web('a', 5)))?.Skipped).toBe(true);
  });

  it('does not take an edit in the console for a document', async () => {
    await commit(web('a'));
    await commit(web('b', 9), { Edited: true });
    expect((await merge(web('a')))?.Skipped).toBe(true);
  });

  it('needs Allow for a large shrink, which a plain commit ignores', async () => {
    await merge(web('a'));
    const members = ['i-1', 'i-2', 'i-3'].map((id) =>
      sampleInstance({ id: instanceId(id), state: 'running' }),
    );
    await run(({ store }) => store.putInstances(ID, members, 0));
    await expect(merge(web('a', 0))).rejects.toThrow('needs "Allow": ["shrink"]');
    const allowed = web('a', 0, { Allow: ['shrink'] });
    await expect(commit(allowed)).rejects.toThrow(/^[^\n]*more than its budget allows$/);
    expect((await merge(allowed))?.Destroys).toBe(3);
  });

  it('returns to a config that was rolled back only with confirmation', async () => {
    await rolledBack();
    await scaleOften();
    expect((await merge(web('b')))?.Skipped).toBe(true);
    const touched = web('b', 3, { Allow: ['shrink'] });
    await expect(merge(touched)).rejects.toThrow(/Undoes the rollback .* the config of revision 2/);
    await merge(touched, { Confirm: true });
    expect((await merge(web('b')))?.Changed).toBe(true);
  });

  it('lets a fix set the size that a rollback has withdrawn, with a warning', async () => {
    await rolledBack(web('b', 5));
    expect((await merge(web('c', 5)))?.Warnings).toEqual([
      expect.stringContaining('conflict at Allocation.Size (live: 3)'),
    ]);
    expect(await stored()).toEqual(web('c', 5));
  });

  it('commits the changed groups among unchanged ones, and answers in their order', async () => {
    await merge(web('a'));
    const Specs = [cattle('api', 1), web('a'), cattle('db', 1)];
    const { Groups } = await api('Group.CommitGroups', { Specs, OnlyChanged: true });
    expect(Groups.map((it) => `${it.ID} ${it.Changed}`)).toEqual(['api true', 'web false', 'db true']);
  });

  it('gives a retry its first answer', async () => {
    const first = await merge(web('a'), { RequestId: 'one' });
    expect(await merge(web('a'), { RequestId: 'one' })).toEqual(first);
  });

  it('records the documents of a commit that was interrupted', async () => {
    await merge(web('a'));
    await run(async (runtime) => {
      const store = { ...runtime.store, command: () => Promise.reject(new Error('killed')) };
      const params = { Specs: [web('b'), cattle('api', 1)], OnlyChanged: true };
      await expect(call({ ...runtime, store }, 'Group.CommitGroups', params)).rejects.toThrow('killed');
      for (const open of await store.openCommits()) {
        await store.putOpenCommit(open.id, { ...open, until: 0 });
        await finishInterruptedCommit(runtime, open.id, { deadline: open.until } as never);
      }
    });
    expect(await stored()).toEqual(web('b'));
    expect((await merge(web('b')))?.Skipped).toBe(true);
  });

  it("refuses another team's unchanged document", async () => {
    await merge(web('a'));
    use({ team: { name: 'db', groups: ['db'], clusters: [], profiles: [] } });
    await expect(merge(web('a'))).rejects.toThrow('may not change group "web"');
  });

  it("checks a skipped document's signatures, and records them for its own revisions only", async () => {
    await merge(web('a'));
    await scale(5);
    await edit(web('b'));
    const ada = { key: 'SHA256:a', name: 'ada', at: 1000 };
    use({
      readDocument: documentReader(flavorRegistry()),
      signers: {
        threshold: 1,
        keys: [ada],
        examine: (_, armored) => ({ signatures: armored.map(() => ada), rejected: [], misused: false }),
      },
    });
    await expect(merge(web('a'))).rejects.toThrow('needs 1 signature');
    expect((await merge(web('a'), { Pretend: true }))?.Warnings.join()).toContain('needs 1 signature');
    await merge(web('a'), { Document: JSON.stringify(web('a')), Signatures: ['ada'] });
    const { history, signedAt } = await record();
    expect([signedAt, ...history.map(({ signatures }) => signatures)]).toEqual([
      1000,
      undefined,
      [ada],
      [ada],
    ]);
  });
});

describe('a plan', () => {
  const warnings = async (spec: SpecDocument) => (await commit(spec, { Pretend: true }))?.Warnings;
  const undoes = (what: string, rest: string) =>
    expect.stringMatching(
      new RegExp(`^Undoes the ${what} by user/alice at \\d{4}-\\S+Z \\(revision \\d\\): ${rest}$`),
    );

  it('names each scale and edit that it undoes, and none that it keeps', async () => {
    await commit(web('a'));
    asAlice();
    await scale(5);
    await edit(web('a', 5, { Alarm: true }));
    expect(await warnings(web('b'))).toEqual([undoes('edit', 'Alarm'), undoes('scale', 'Allocation.Size')]);
    expect(await warnings(web('b', 6, { Alarm: true }))).toEqual([]);
  });

  it('names the rollback that it undoes', async () => {
    asAlice();
    await rolledBack();
    expect(await warnings(web('b'))).toEqual([undoes('rollback', 'returns to the config of revision 2')]);
  });

  it('names the later changes that a rollback undoes', async () => {
    await commit(web('a'));
    await converge();
    await commit(web('b'));
    asAlice();
    await commit(web('b', 3, { Protect: true, Alarm: true }));
    const plan = async (Revision?: number) =>
      (await api('Group.Rollback', { ID, Revision, Pretend: true })).Warnings;
    expect(await plan(1)).toEqual([undoes('commit', 'Protect, Alarm')]);
    expect(await plan()).toEqual([undoes('commit', 'Alarm')]);
  });

  it('names another file that declared the group', async () => {
    const other = (name: string) => `Another file declared this group: ${name},`;
    await upload('groups/web.json', web('a'));
    expect((await upload('groups/copy.json', web('b')))?.Plan).toContain(other('groups/web.json'));
    expect((await merge(web('c'), { Files: { web: 'prod/web.yaml' } }))?.Plan).toContain(
      other('groups/copy.json'),
    );
    expect((await merge(web('d'), { Files: { web: 'prod/web.yaml' } }))?.Warnings).toEqual([]);
    expect((await merge(web('e'), { Files: { web: 'test/web.yaml' } }))?.Plan).toContain(
      other('prod/web.yaml'),
    );
  });

  it('treats a proposal as the upload of the same name', async () => {
    await upload('groups/web.json', web('a'));
    await scale(9);
    expect(await upload('proposed/web.json', web('b'))).toMatchObject({
      Plan: expect.stringContaining('scale to 9 stays'),
      Warnings: [],
    });
  });

  it("keeps a tag's key on one line", async () => {
    await commit(web('a'));
    expect((await commit(web('a', 3, { Tags: { 'a\nb': 'c' } })))?.Plan).toContain('Tags.a\\nb');
  });
});

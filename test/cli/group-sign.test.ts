import { beforeAll, describe, expect, it } from 'vitest';
import type { GroupCommitResult } from '../../lib/app/api-types.js';
import type { SignText } from '../../lib/cli/command.js';
import { documentSigners } from '../../lib/config/signing/document-signers.js';
import { type SshOwner, sshOwner } from '../support/ssh-keys.js';
import { testFolder } from '../support/test-folder.js';
import { documentOf, type Given, NOW, run } from './world.js';

const TEXT = '{"groups": {"web": {"Properties": {}}}}';
let ada: SshOwner;
let bob: SshOwner;
let shop: ReturnType<typeof documentSigners>;
beforeAll(() => {
  const folder = testFolder();
  [ada, bob] = [sshOwner(folder, 'ada'), sshOwner(folder, 'bob')];
  shop = documentSigners({ threshold: 2, keys: [ada.line, bob.line] }, 'Shop');
});

const as =
  (owner: SshOwner): SignText =>
  async ({ text, namespace }) =>
    owner.sign(text, namespace);

const given = (owner: SshOwner, files: Given['files'] = {}): Given => ({
  files: { 'web.json': TEXT, ...files },
  signText: as(owner),
  answers: {
    'Group.Signers': () => ({
      ControlPlane: 'Shop',
      Threshold: 2,
      Keys: shop.keys.map(({ key, name }) => ({ Name: name, Key: key })),
    }),
    'Group.CommitGroups': () => ({
      Groups: [
        { ID: 'web', Plan: 'Noop', Changed: false, Warnings: [], Destroys: 0 } satisfies GroupCommitResult,
      ],
    }),
  },
});

const signers = (armored = ''): readonly string[] =>
  shop.examine(TEXT, [armored], NOW).signatures.map(({ name }) => name);

describe('holdfast group sign', () => {
  it('signs each document of a folder', async () => {
    const { created } = await run(
      'group sign all -R',
      given(ada, { 'all/a.json': TEXT, 'all/b/c.json': TEXT }),
    );
    expect([...created].map(([file, text]) => `${file} ${signers(text)}`)).toEqual([
      'all/a.json.sig ada',
      'all/b/c.json.sig ada',
    ]);
  });

  it("adds a signature for the target control plane, and keeps other signers' signatures", async () => {
    const first = await run('group sign web.json', given(ada));
    expect(first.out).toBe(
      'Signed web.json for Shop as ada; web.json.sig has 1 signature, it needs 1 more\n',
    );
    const one = first.created.get('web.json.sig') ?? '';
    expect(signers(one)).toEqual(['ada']);
    const second = await run('group sign web.json', given(bob, { 'web.json.sig': one }));
    expect(second.out).toContain('has 2 signatures, next: holdfast group commit web.json');
    expect(signers(second.created.get('web.json.sig'))).toEqual(['ada', 'bob']);
    const again = await run('group sign web.json', given(ada, { 'web.json.sig': one }));
    expect(signers(again.created.get('web.json.sig'))).toEqual(['ada']);
  });

  it('drops signatures of an earlier version of the file', async () => {
    const old = ada.sign('something else', 'holdfast:Shop:1');
    const ran = await run('group sign web.json', given(bob, { 'web.json.sig': old }));
    expect(signers(ran.created.get('web.json.sig'))).toEqual(['bob']);
  });

  it('signs for several control planes, and makes no call when the key is given', async () => {
    const ran = await run('group sign web.json --for Shop/eu --for Shop --key k --json', given(ada));
    expect(ran.sent).toEqual([]);
    expect(documentOf(ran)).toMatchObject({ for: ['Shop/eu', 'Shop'], signatures: 1 });
    expect(signers(ran.created.get('web.json.sig'))).toEqual(['ada']);
  });

  it('does not sign a document that is invalid or needs no signature', async () => {
    const wrong = await run('group sign web.json', {
      ...given(ada),
      parseGroups: async () => ({ issues: [{ path: '', message: 'is empty' }] }),
    });
    expect(wrong).toMatchObject({ exitCode: 2, err: expect.stringContaining('has mistakes') });
    const open = () => ({ ControlPlane: 'Shop', Threshold: 0, Keys: [] });
    const needless = await run('group sign web.json', { ...given(ada), answers: { 'Group.Signers': open } });
    expect(needless).toMatchObject({ exitCode: 1, err: expect.stringContaining('asks for no signatures') });
    expect([...wrong.created, ...needless.created]).toEqual([]);
  });
});

describe('a commit', () => {
  it("sends the file's text and signatures if a .sig file exists, and its specs otherwise", async () => {
    const signatures = ada.sign(TEXT, 'holdfast:Shop:1');
    for (const command of ['group commit web.json', 'group describe-update web.json']) {
      const signed = await run(command, given(ada, { 'web.json.sig': signatures }));
      expect(signed.sent[0]?.params).toMatchObject({ Document: TEXT, Signatures: [signatures] });
      expect(signed.sent[0]?.params).not.toHaveProperty('Specs');
      const plain = await run(command, given(ada));
      expect(plain.sent[0]?.params).toMatchObject({ Specs: [{ ID: 'web' }] });
      expect(plain.sent[0]?.params).not.toHaveProperty('Document');
    }
  });
});

describe('holdfast up', () => {
  it('requires signatures from the given keys', async () => {
    const told: unknown[] = [];
    const runLocalCloud = async ({ signers: it }: { readonly signers?: unknown }) => {
      told.push(it);
      return 0 as const;
    };
    const files = { 'ada.pub': `${ada.line}\n`, 'bob.pub': bob.line, 'ada.key': 'secret' };
    await run('up', { runLocalCloud, files });
    await run('up --signer ada.pub --signer bob.pub --signatures 2', { runLocalCloud, files });
    expect(told).toEqual([undefined, { threshold: 2, keys: [ada.line, bob.line] }]);
    const wrong = async (line: string) => (await run(line, { runLocalCloud, files })).err;
    expect(await wrong('up --signer ada.key')).toContain('ada.key: "secret" is not a public key');
    expect(await wrong('up --signer ada.pub --signatures 2')).toContain('--signatures: threshold: is 2');
    expect(told).toHaveLength(2);
  });
});

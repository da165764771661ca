import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { finishInterruptedCommit } from '../../lib/app/commit/finish-commit.js';
import type { Runtime } from '../../lib/app/runtime.js';
import { documentReader } from '../../lib/config/document-reader.js';
import { documentSigners } from '../../lib/config/signing/document-signers.js';
import { call, directRuntime } from '../support/direct-api.js';
import type { LocalPlane } from '../support/local-plane.js';
import { memoryTable } from '../support/memory-store.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { ada, answerOf, bob, signedNow, startSignedPlane, textOf } from '../support/signed-plane.js';

let plane: LocalPlane;
beforeAll(async () => {
  plane = await startSignedPlane();
});
afterAll(() => plane.stop());

const file = (id: string, size = 0, by = [ada, bob]) => ({
  Name: `${id}.json`,
  ...signedNow(plane, [cattle(id, size)], by),
});
const commit = (...Documents: { Document: string }[]) => answerOf(plane, 'Group.CommitGroups', { Documents });
const exists = async (id: string) => (await plane.api('Group.List', {})).Groups.some(({ ID }) => ID === id);

describe('a commit of several signed files', () => {
  it('commits nothing if one file lacks a signature, and names that file', async () => {
    const first = file('a');
    expect(await commit(first, file('b', 0, [ada]))).toMatch(
      /b.json: a document needs 2 signatures.*NotSigned/,
    );
    expect(await commit(first, { ...first, Document: textOf(cattle('b', 0)) })).toContain(
      'has signed another text',
    );
    expect(await commit(first, { Document: textOf(cattle('b', 0)) })).toContain(
      'Documents.1: a document needs',
    );
    expect(await exists('a')).toBe(false);
  });

  it('warns only for the groups of an unsigned file in a dry run', async () => {
    const Documents = [file('a'), file('b', 0, [ada])];
    const { Groups } = await plane.apiBy('read', 'Group.CommitGroups', { Documents, Pretend: true });
    expect(Groups.map(({ Warnings }) => Warnings.join().includes('needs 2 signatures'))).toEqual([
      false,
      true,
    ]);
  });

  it("does not let a file's new signatures admit an old version of another file", async () => {
    const old = file('c');
    await commit(old, file('d'));
    await plane.clock.advance(2_000);
    expect(await commit(old, file('d', 1))).toMatchObject({
      Groups: [{ Changed: false }, { Changed: true }],
    });
    await commit(file('c', 1));
    await plane.clock.advance(2_000);
    expect(await commit(file('e'), old)).toContain('sign it again');
    expect(await exists('e')).toBe(false);
  });

  it('refuses a group that two files declare, a file that cannot be parsed, and specs beside files', async () => {
    expect(await commit(file('f'), file('f'))).toContain('is given twice');
    const broken = { Documents: [{ Name: 'x.yaml', Document: '[' }], Pretend: true };
    expect(await answerOf(plane, 'Group.CommitGroups', broken)).toContain('x.yaml');
    const both = { Documents: [file('f')], Specs: [cattle('g', 0)] };
    expect(await answerOf(plane, 'Group.CommitGroups', both)).toContain('excludes Specs');
  });

  it('limits a team to its own groups in every file', async () => {
    const own = {
      Name: 'own',
      ...signedNow(plane, [cattle('web-1', 0, { run: { IamInstanceProfile: { Name: 'web' } } })]),
    };
    const send = (...Documents: { Document: string }[]) =>
      plane.apiBy('team-web', 'Group.CommitGroups', { Documents });
    await expect(send(own, file('h'))).rejects.toThrow('may not change group');
    expect((await send(own)).Groups).toHaveLength(1);
  });

  it.each(['at once', 'after an interruption'])(
    "records each file's signers and the message %s",
    async (when) => {
      const direct = directRuntime(plane, memoryTable());
      const signers = documentSigners({ threshold: 1, keys: [ada.line, bob.line] }, 'holdfast');
      const runtime: Runtime = { ...direct, signers, readDocument: documentReader(direct.flavors) };
      const params = { Documents: [file('a', 0, [ada]), file('b', 0, [bob])], Message: 'Both' };
      if (when === 'at once') await call(runtime, 'Group.CommitGroups', params);
      else {
        const store = { ...runtime.store, create: () => Promise.reject(new Error('killed')) };
        await expect(call({ ...runtime, store }, 'Group.CommitGroups', params)).rejects.toThrow('killed');
        const [{ id = '', until = 0 } = {}] = await runtime.store.openCommits();
        await finishInterruptedCommit({ ...direct, clock: { ...direct.clock, now: () => until } }, id, {
          id,
          deadline: until,
        });
      }
      for (const [ID, Name] of [
        ['a', 'ada'],
        ['b', 'bob'],
      ] as const)
        expect((await call(runtime, 'Group.History', { ID })).Revisions).toMatchObject([
          { Message: 'Both', Signatures: [{ Name }] },
        ]);
    },
  );
});

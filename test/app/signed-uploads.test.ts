import { GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { completed } from '../support/completed.js';
import type { LocalPlane } from '../support/local-plane.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { ada, bob, signedNow, startSignedPlane, textOf } from '../support/signed-plane.js';

let plane: LocalPlane;
beforeAll(async () => {
  plane = await startSignedPlane();
});
afterAll(() => plane.stop());

const revisionOf = async (ID: string) => (await plane.api('Group.Inspect', { ID })).Revision;

describe('an uploaded file', () => {
  const Bucket = 'holdfast-config';
  const put = (Key: string, Body: string) =>
    completed(plane.clock, () =>
      plane.cloud.clients('user').s3.send(new PutObjectCommand({ Bucket, Key, Body })),
    );
  const result = (key: string): Promise<unknown> =>
    completed(plane.clock, () =>
      plane.cloud
        .clients('user')
        .s3.send(new GetObjectCommand({ Bucket, Key: `results/${key}` }))
        .then(
          async ({ Body }) => JSON.parse((await Body?.transformToString()) ?? '{}'),
          () => undefined,
        ),
    );
  /** Once everything that was uploaded has been looked at. */
  const outcome = async (key: string) => {
    await plane.clock.advance(30_000);
    return result(key);
  };
  const given = (size: number, by = [ada, bob], id = 'up') => {
    const { Document, Signatures } = signedNow(plane, [cattle(id, size)], by);
    return [Document, Signatures.join('')] as const;
  };

  it('waits for its signatures, and for enough of them, without an alarm', async () => {
    const [text, both] = given(1, [ada, bob], 'waits');
    await put('groups/waits.json', text);
    expect(await outcome('groups/waits.json')).toMatchObject({
      outcome: 'waiting',
      waitsFor: expect.stringContaining('and this has none'),
    });
    await put('groups/waits.json.sig', both.slice(0, both.length / 2));
    expect(await outcome('groups/waits.json')).toMatchObject({
      outcome: 'waiting',
      waitsFor: expect.stringContaining('has that of ada'),
    });
    await put('groups/waits.json.sig', both);
    expect(await outcome('groups/waits.json')).toMatchObject({
      outcome: 'committed',
      signedBy: 'ada and bob',
      groups: [{ id: 'waits', changed: true }],
    });
    const { Events } = await plane.api('Group.Events', { ID: 'config-files' });
    const told = Events.filter(({ Reason }) => Reason.startsWith('groups/waits.json:')).map(
      ({ Event }) => Event,
    );
    expect(told).toEqual(['upload.waiting', 'upload.waiting', 'upload.committed']);
  });

  it.each([
    ['before', ['groups/both-before.json.sig', 'groups/both-before.json']],
    ['after', ['groups/both-after.json', 'groups/both-after.json.sig']],
  ])('is committed once when its signatures are uploaded right %s it', async (order, keys) => {
    const id = `both-${order}`;
    for (const size of [1, 2]) {
      const [text, signatures] = given(size, [ada, bob], id);
      for (const key of keys) await put(key, key.endsWith('.sig') ? signatures : text);
      expect(await outcome(`groups/${id}.json`)).toMatchObject({
        outcome: 'committed',
        groups: [{ changed: true }],
      });
      expect(await revisionOf(id)).toBe(size);
    }
    const { Events } = await plane.api('Group.Events', { ID: id });
    expect(Events.filter(({ Event }) => Event === 'group.committed')).toHaveLength(2);
  });

  it('is refused when an old pair is uploaded again, under its own name or another', async () => {
    const [text, signatures] = given(1);
    await put('groups/up.json', text);
    await put('groups/up.json.sig', signatures);
    expect(await outcome('groups/up.json')).toMatchObject({ outcome: 'committed' });
    const [next, signed2] = given(2);
    await put('groups/up.json.sig', signed2);
    await put('groups/up.json', next);
    expect(await outcome('groups/up.json')).toMatchObject({ outcome: 'committed' });
    for (const key of ['groups/up.json', 'groups/other.json']) {
      await put(`${key}.sig`, signatures);
      await put(key, text);
      expect(await outcome(key)).toMatchObject({
        outcome: 'refused',
        issues: [expect.stringContaining('sign it again')],
      });
    }
    expect(await revisionOf('up')).toBe(2);
  });

  it('is refused with signatures for another control plane', async () => {
    const { Document, Signatures } = signedNow(plane, [cattle('staged', 1)], [ada, bob], 'staging');
    await put('groups/staged.json', Document);
    await put('groups/staged.json.sig', Signatures.join(''));
    expect(await outcome('groups/staged.json')).toMatchObject({ outcome: 'refused' });
  });

  it('is planned under proposed/ without signatures, and the plan says which are missing', async () => {
    await put('proposed/up.json', textOf(cattle('up', 7)));
    expect(await outcome('proposed/up.json')).toMatchObject({
      outcome: 'proposed',
      groups: [{ plan: expect.stringContaining('needs 2 signatures of ada, bob') }],
    });
  });
});

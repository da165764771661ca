import { GetObjectCommand, ListObjectsV2Command, PutObjectCommand } from '@aws-sdk/client-s3';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { completed } from '../support/completed.js';
import { type LocalPlane, startLocalPlane } from '../support/local-plane.js';
import { cattle } from '../support/scenario/scenario-specs.js';

let plane: LocalPlane;
beforeAll(async () => {
  plane = await startLocalPlane({ auditBucket: 'audit' });
});
afterAll(() => plane.stop());

const kept = async (kind: string): Promise<Record<string, unknown>[]> => {
  const { s3 } = plane.cloud.clients('user');
  const { Contents = [] } = await completed(plane.clock, () =>
    s3.send(new ListObjectsV2Command({ Bucket: 'audit', Prefix: `${kind}/` })),
  );
  const read = async (Key: string | undefined) => {
    const object = await completed(plane.clock, () =>
      s3.send(new GetObjectCommand({ Bucket: 'audit', Key })),
    );
    return JSON.parse((await object.Body?.transformToString()) ?? '');
  };
  const found = [];
  for (const { Key } of Contents) found.push(await read(Key));
  return found;
};

it('records every command with its document before it runs, then its plan, and records no reads', async () => {
  const params = { Spec: cattle('web', 2) };
  await plane.apiBy(undefined, 'Group.CommitGroup', params, { Stated: 'alice' });
  await plane.api('Group.List', {});
  const by = { kind: 'stated', name: 'alice' };
  const records = await kept('commands');
  expect(records).toHaveLength(2);
  const asked = records.find((it) => 'params' in it);
  expect(asked).toMatchObject({ method: 'Group.CommitGroup', alias: 'destroy', by, params });
  expect(records.find((it) => 'result' in it)).toMatchObject({
    command: asked?.command,
    by,
    result: { Plan: expect.stringContaining('2') },
  });
  await expect(plane.api('Group.Unwatch', { ID: 'nobody' })).rejects.toThrow();
  expect((await kept('commands')).filter((it) => 'error' in it)).toHaveLength(1);
});

it('records terminations', async () => {
  await plane.until('both run', async () => plane.members('web').length === 2);
  await plane.api('Group.SetSize', { ID: 'web', Size: 1, Confirm: true });
  await plane.until('one is gone', async () => plane.members('web').length === 1);
  const events = (await kept('terminations')).flatMap((it) => it.events);
  expect(events).toEqual([expect.objectContaining({ event: 'instance.destroyed', group: 'web' })]);
});

it('records uploaded files and their outcomes', async () => {
  const { s3 } = plane.cloud.clients('user');
  const Body = JSON.stringify({ groups: { up: { Properties: cattle('up', 1).Properties } } });
  await completed(plane.clock, () =>
    s3.send(new PutObjectCommand({ Bucket: 'holdfast-config', Key: 'groups/up.json', Body })),
  );
  await plane.until('it is committed', async () => (await kept('uploads')).length === 2);
  const records = await kept('uploads');
  expect(records.map(({ text }) => text)).toContain(Body);
  expect(records).toContainEqual(expect.objectContaining({ file: 'groups/up.json', outcome: 'committed' }));
});

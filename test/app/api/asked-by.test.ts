import { PutObjectCommand } from '@aws-sdk/client-s3';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { requestDigest } from '../../../lib/core/access/caller-proof.js';
import { completed } from '../../support/completed.js';
import { type LocalPlane, startLocalPlane } from '../../support/local-plane.js';
import { cattle } from '../../support/scenario/scenario-specs.js';

const ARN = 'arn:aws:sts::123456789012:assumed-role/Deploy/alice';
const proof = (Signature: string) => ({ Credential: 'c', Date: 'd', Signature });

let plane: LocalPlane;
beforeAll(async () => {
  plane = await startLocalPlane({
    // Signed is what a signature repeats.
    callers: { prove: async ({ Signature }, digest) => (Signature === digest ? ARN : undefined) },
  });
});
afterAll(() => plane.stop());

const history = async (ID: string) =>
  (await plane.api('Group.History', { ID })).Revisions.map(({ By }) => By);
const told = async (ID: string, name: string) =>
  (await plane.api('Group.Events', { ID })).Events.filter(({ Event }) => Event === name).map(({ By }) => By);

describe('the caller of a change', () => {
  it('is recorded in the revision and the events, verified or as the client states it', async () => {
    const one = { Spec: cattle('web', 1) };
    const digest = requestDigest(plane.groupApi, { id: 1, method: 'Group.CommitGroup', params: one });
    await plane.apiBy(undefined, 'Group.CommitGroup', one, { Stated: 'alice', Proof: proof(digest) });
    await plane.clock.advance(1);
    const two = { Spec: cattle('web', 2) };
    await plane.apiBy(undefined, 'Group.CommitGroup', two, { Stated: 'alice', Proof: proof(digest) });
    await plane.clock.advance(1);
    await plane.api('Group.CommitGroup', { Spec: cattle('web', 3) });
    const proved = { Kind: 'caller', Name: ARN };
    const stated = { Kind: 'stated', Name: 'alice' };
    expect(await history('web')).toEqual([undefined, stated, proved]);
    expect(await told('web', 'group.committed')).toEqual([proved, stated, undefined]);
    await plane.apiBy(undefined, 'Group.Freeze', { ID: 'web', Reason: 'rest' }, { Stated: 'bob' });
    expect(await told('web', 'group.frozen')).toEqual([{ Kind: 'stated', Name: 'bob' }]);
  });

  it('is recorded for every group of a commit, and never for the actions of a pass', async () => {
    const Specs = [cattle('a', 1), cattle('b', 1)];
    await plane.apiBy(undefined, 'Group.CommitGroups', { Specs }, { Stated: 'carol' });
    for (const id of ['a', 'b']) expect(await history(id)).toEqual([{ Kind: 'stated', Name: 'carol' }]);
    await plane.until('a runs', async () => (await told('a', 'instance.launched')).length > 0);
    expect(await told('a', 'instance.launched')).toEqual([undefined]);
  });

  it("is the file's key for an upload", async () => {
    const { s3 } = plane.cloud.clients('user');
    const Body = JSON.stringify({ groups: { up: { Properties: cattle('up', 1).Properties } } });
    await completed(plane.clock, () =>
      s3.send(new PutObjectCommand({ Bucket: 'holdfast-config', Key: 'groups/up.json', Body })),
    );
    await plane.until('it is committed', async () =>
      (await plane.api('Group.List', {})).Groups.some(({ ID }) => ID === 'up'),
    );
    expect(await history('up')).toEqual([{ Kind: 'upload', Name: 'groups/up.json' }]);
  });

  it('is left out when it is malformed, and the request is still accepted', async () => {
    const bad = { Stated: 7, Proof: 'x' } as never;
    await plane.apiBy(undefined, 'Group.CommitGroup', { Spec: cattle('odd', 1) }, bad);
    expect(await history('odd')).toEqual([undefined]);
  });
});

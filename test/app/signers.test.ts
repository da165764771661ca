import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { neededAlias } from '../../lib/app/api-access.js';
import type { ApiMethod, ApiParams, SpecDocument } from '../../lib/app/api-types.js';
import { API_PARAMS } from '../../lib/config/requests/api-params.js';
import type { LocalPlane } from '../support/local-plane.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { ada, answerOf, bob, eve, signedNow, startSignedPlane, textOf } from '../support/signed-plane.js';

let plane: LocalPlane;
beforeAll(async () => {
  plane = await startSignedPlane();
});
afterAll(() => plane.stop());

const signed = (...given: Tail<Parameters<typeof signedNow>>) => signedNow(plane, ...given);
type Tail<All extends readonly unknown[]> = All extends [unknown, ...infer Rest] ? Rest : never;
const answer = <M extends ApiMethod>(method: M, params: ApiParams<M>) => answerOf(plane, method, params);
const notSigned = (words: string) => expect.stringMatching(new RegExp(`${words}.*"NotSigned"`));
const later = () => plane.clock.advance(2_000);
const revisionOf = async (ID: string) => (await plane.api('Group.Inspect', { ID })).Revision;

describe('a control plane with signers', () => {
  it('accepts a document with enough signatures, and names the signers', async () => {
    expect(await answer('Group.CommitGroup', signed([cattle('web', 2)]))).toMatchObject({
      ID: 'web',
      Changed: true,
    });
    const { Revisions } = await plane.api('Group.History', { ID: 'web' });
    expect(Revisions).toMatchObject([{ Signatures: [{ Name: 'ada' }, { Name: 'bob' }] }]);
    const { Events } = await plane.api('Group.Events', { ID: 'web' });
    expect(Events[0]).toMatchObject({
      Reason: expect.stringContaining('revision 1, signed by ada and bob: '),
    });
  });

  it.each([
    [
      'no signatures',
      () => ({ Document: textOf(cattle('new', 1)) }),
      'needs 2 signatures of ada, bob, and this has none',
    ],
    ['one signature', () => signed([cattle('new', 1)], [ada]), 'has that of ada'],
    ['two of one key', () => signed([cattle('new', 1)], [ada, ada]), 'has that of ada'],
    [
      'one of a stranger',
      () => signed([cattle('new', 1)], [ada, eve]),
      'key that this control plane does not know',
    ],
    [
      'those of another control plane',
      () => signed([cattle('new', 1)], [ada, bob], 'staging'),
      'not for holdfast',
    ],
    [
      'those of another document',
      () => ({ ...signed([cattle('new', 1)]), Document: textOf(cattle('new', 100)) }),
      'has signed another text',
    ],
    ['specs alone', () => ({ Specs: [cattle('new', 1)] }), 'this has none'],
    [
      'specs beside signatures of another document',
      () => ({ Specs: [cattle('new', 1)], Signatures: signed([cattle('new', 1)]).Signatures }),
      'this has none',
    ],
  ])('refuses a commit with %s', async (_, params, words) => {
    expect(await answer('Group.CommitGroups', params())).toEqual(notSigned(words));
    expect(await answer('Group.Inspect', { ID: 'new' })).toContain('NotFound');
  });

  it('refuses specs that are not what was signed', async () => {
    const given = signed([cattle('new', 1)]);
    expect(await answer('Group.CommitGroups', { ...given, Specs: [cattle('new', 3)] })).toContain(
      'are not what Document declares',
    );
    expect(await answer('Group.CommitGroup', signed([cattle('new', 1), cattle('newer', 1)]))).toContain(
      'declares 2 groups',
    );
  });

  it('refuses an old document with valid signatures, and accepts it when it is signed again', async () => {
    const specs = [cattle('old', 1)];
    const first = signed(specs);
    await plane.api('Group.CommitGroups', first);
    await later();
    await plane.api('Group.CommitGroups', signed([cattle('old', 2)]));
    expect(await answer('Group.CommitGroups', first)).toEqual(notSigned('sign it again'));
    // By another name of the file, or with one more signature, it is as old.
    const third = { ...first, Signatures: [...first.Signatures, ...signed(specs, [ada]).Signatures] };
    await later();
    expect(await answer('Group.CommitGroups', third)).toEqual(notSigned('sign it again'));
    expect(await revisionOf('old')).toBe(2);
    expect(await answer('Group.CommitGroups', signed(specs))).toMatchObject({ Groups: [{ Changed: true }] });
  });

  it('commits no group of a document that is outdated for one of them', async () => {
    const both = signed([cattle('half-a', 1), cattle('half-b', 1)]);
    await later();
    await plane.api('Group.CommitGroups', signed([cattle('half-b', 2)]));
    expect(await answer('Group.CommitGroups', both)).toEqual(notSigned('sign it again'));
    expect(await answer('Group.Inspect', { ID: 'half-a' })).toContain('NotFound');
  });

  it('accepts the same document again if it changes nothing, but not if it would undo a later change', async () => {
    const given = signed([cattle('again', 3)]);
    await plane.api('Group.CommitGroups', given);
    expect(await answer('Group.CommitGroups', given)).toMatchObject({ Groups: [{ Changed: false }] });
    await plane.api('Group.SetSize', { ID: 'again', Size: 2 });
    expect(await answer('Group.CommitGroups', given)).toEqual(notSigned('sign it again'));
  });

  it('invalidates a signed but uncommitted document when the current one is signed again', async () => {
    await plane.api('Group.CommitGroups', signed([cattle('withdrawn', 1)]));
    await later();
    const mistaken = signed([cattle('withdrawn', 9)]);
    await later();
    expect(await answer('Group.CommitGroups', signed([cattle('withdrawn', 1)]))).toMatchObject({
      Groups: [{ Changed: false }],
    });
    expect(await answer('Group.CommitGroups', mistaken)).toEqual(notSigned('sign it again'));
  });

  it('refuses an old signed document after its group was destroyed', async () => {
    const given = signed([cattle('gone', 1)]);
    await plane.api('Group.CommitGroups', given);
    await plane.api('Group.Destroy', { ID: 'gone' });
    await plane.until('destroyed', async () =>
      String(await answer('Group.Inspect', { ID: 'gone' })).includes('NotFound'),
    );
    expect(await answer('Group.CommitGroups', given)).toEqual(notSigned('sign it again'));
  });

  it('plans without signatures, and says which are missing', async () => {
    const missing = [expect.stringContaining('needs 2 signatures of ada, bob')];
    const pretended = { Spec: cattle('planned', 1) };
    expect(await answer('Group.DescribeUpdate', pretended)).toMatchObject({ Warnings: missing });
    expect(await answer('Group.CommitGroup', { ...pretended, Pretend: true })).toMatchObject({
      Warnings: missing,
    });
    const { Warnings } = await plane.api('Group.DescribeUpdate', signed([cattle('planned', 1)]));
    expect(Warnings).toEqual([]);
  });

  it('commits many groups from one document, and records the signers for each', async () => {
    const specs = Array.from({ length: 5 }, (_, index) => cattle(`many-${index}`, 1));
    await plane.api('Group.CommitGroups', signed(specs));
    for (const { ID } of specs) {
      const { Revisions } = await plane.api('Group.History', { ID });
      expect(Revisions[0]?.Signatures).toHaveLength(2);
    }
  });

  it('limits a team to its groups even when the document is signed', async () => {
    const by = (specs: readonly SpecDocument[]) =>
      plane.apiBy('team-web', 'Group.CommitGroups', signed(specs)).catch((error: Error) => error.message);
    expect(await by([cattle('payments', 1)])).toContain('"NotAllowed"');
    const own = { run: { IamInstanceProfile: { Name: 'web' } } };
    expect(await by([cattle('web-front', 1, own)])).toMatchObject({ Groups: [{ Changed: true }] });
  });
});

describe('an earlier revision', () => {
  const run = (ImageId: string) => ({ run: { ImageId } });

  it('can be rolled back to while it has enough valid signers, and keeps their signatures', async () => {
    await plane.api('Group.CommitGroups', signed([cattle('back', 1, run('ami-1'))]));
    await later();
    await plane.api('Group.CommitGroups', signed([cattle('back', 1, run('ami-2'))]));
    await plane.api('Group.Rollback', { ID: 'back', Revision: 1 });
    await plane.api('Group.SetSize', { ID: 'back', Size: 2 });
    const { Revisions } = await plane.api('Group.History', { ID: 'back' });
    expect(Revisions.map(({ Signatures }) => Signatures?.map(({ Name }) => Name))).toEqual(
      Array(4).fill(['ada', 'bob']),
    );
  });

  it("can be watched again by the group's ID", async () => {
    await plane.api('Group.CommitGroups', signed([cattle('freed', 1)]));
    await plane.api('Group.Unwatch', { ID: 'freed' });
    await plane.until(
      'free',
      async () => (await plane.api('Group.DescribeGroup', { ID: 'freed' })).Watch === 'free',
    );
    expect(await answer('Group.Watch', { ID: 'freed' })).toMatchObject({ ID: 'freed' });
  });
});

describe('a group that a template declares', () => {
  it('is committed through its own alias, and needs no signatures', async () => {
    await plane.apiBy('template', 'Group.CommitGroup', { Spec: cattle('declared', 1) });
    const { Revisions } = await plane.api('Group.History', { ID: 'declared' });
    expect(Revisions).toMatchObject([{ Unsigned: 'template' }]);
    expect(Revisions[0]).not.toHaveProperty('Signatures');
    const ofTeam = (ID: string) =>
      plane
        .apiBy('template-web', 'Group.CommitGroup', {
          Spec: cattle(ID, 1, { run: { IamInstanceProfile: { Name: 'web' } } }),
        })
        .catch((error: Error) => error.message);
    expect(await ofTeam('web-declared')).toMatchObject({ Changed: true });
    expect(await ofTeam('payments')).toContain('"NotAllowed"');
  });
});

describe('an emergency', () => {
  const Reason = 'the site is down, and bob is on a mountain';
  const commit = (ID: string) =>
    plane
      .apiBy('emergency', 'Group.CommitGroup', { Spec: cattle(ID, 1) })
      .catch((error: Error) => error.message);

  it('lets one role commit without signatures for an hour, and is reported at once', async () => {
    await plane.clock.advance(3_600_000);
    expect(await commit('urgent')).toEqual(notSigned(''));
    const { Until } = await plane.apiBy('emergency', 'Group.DeclareEmergency', { Reason });
    expect(Date.parse(Until) - plane.clock.now()).toBeGreaterThan(3_500_000);
    const { Events } = await plane.api('Group.Events', { ID: 'emergencies' });
    expect(Events.at(-1)).toMatchObject({
      Event: 'emergency.declared',
      Reason: expect.stringContaining(Reason),
    });
    expect(await commit('urgent')).toMatchObject({ Changed: true });
    expect((await plane.api('Group.History', { ID: 'urgent' })).Revisions).toMatchObject([
      { Unsigned: 'emergency' },
    ]);
    // Nobody else.
    expect(await answer('Group.CommitGroup', { Spec: cattle('urgent', 2) })).toEqual(notSigned(''));
    await plane.clock.advance(3_600_000);
    expect(await commit('too-late')).toEqual(notSigned(''));
  });

  it.each(['read', 'commit', 'destroy', 'template', undefined])(
    'cannot be declared through the alias %s',
    async (alias) => {
      const declared = plane.apiBy(alias, 'Group.DeclareEmergency', { Reason });
      await expect(declared).rejects.toThrow('"NotAllowed"');
    },
  );
});

/** What lets a method change something: signatures over what it declares, or the rights of the caller alone. */
const LET_IN = {
  'Group.CommitGroups': 'signatures',
  'Group.CommitGroup': 'signatures',
  'Group.Update': 'signatures',
  'Group.Watch': 'signatures',
  'Group.Rollback': 'signatures',
  'Instance.Provision': 'signatures',
  // They change how many run, or which, of what was signed.
  'Group.SetSize': 'rights',
  'Group.Restart': 'rights',
  'Group.DestroyInstances': 'rights',
  'Group.ReplaceInstances': 'rights',
  'Group.SetInstanceHealth': 'rights',
  'Group.SetAside': 'rights',
  'Group.TakeBack': 'rights',
  'Group.CompleteHook': 'rights',
  'Group.Evacuate': 'rights',
  'Group.EndEvacuation': 'rights',
  'Instance.Destroy': 'rights',
  // They end, hold or go on.
  'Group.Unwatch': 'rights',
  'Group.FreeGroup': 'rights',
  'Group.Destroy': 'rights',
  'Group.StopUpdate': 'rights',
  'Group.Resume': 'rights',
  'Group.Freeze': 'rights',
  'Group.Thaw': 'rights',
  'Group.OverrideBreaker': 'rights',
  'Volume.Forget': 'rights',
  'Volume.Snapshot': 'rights',
  'Volume.Restore': 'rights',
  'Flavor.Recover': 'rights',
  'Flavor.Restore': 'rights',
  'Flavor.Retire': 'rights',
  'Flavor.RotateTokens': 'rights',
  'Group.DeclareEmergency': 'rights',
} as const satisfies Partial<Record<ApiMethod, 'signatures' | 'rights'>>;

describe('every way to change the desired state', () => {
  it('is in the table of this test', () => {
    const changing = (Object.keys(API_PARAMS) as ApiMethod[]).filter(
      (method) => neededAlias(method, {}) !== 'read',
    );
    expect(Object.keys(LET_IN).sort()).toEqual(changing.sort());
  });

  const Spec = cattle('unsigned', 1);
  const declaring: { readonly [M in ApiMethod]?: ApiParams<M> } = {
    'Group.CommitGroups': { Specs: [Spec] },
    'Group.CommitGroup': { Spec },
    'Group.Update': { Spec },
    'Group.Watch': { Spec },
    'Group.Rollback': { ID: 'before', Revision: 1 },
    'Instance.Provision': {
      Properties: Object(Spec.Properties).Instance.Properties,
      Tags: { 'infrakit.group': 'x' },
    },
  };

  it.each(Object.entries(LET_IN).filter(([, by]) => by === 'signatures'))(
    '%s is refused without signatures',
    async (method) => {
      if (method === 'Group.Rollback') {
        await plane.apiBy('emergency', 'Group.DeclareEmergency', { Reason: 'both are on a mountain' });
        await plane.apiBy('emergency', 'Group.CommitGroup', { Spec: cattle('before', 1) });
        await plane.api('Group.CommitGroup', signed([cattle('before', 2)]));
      }
      const params = declaring[method as ApiMethod];
      expect(params).toBeDefined();
      expect(await answer(method as ApiMethod, params as never)).toEqual(notSigned(''));
      expect(await answer('Group.Inspect', { ID: 'unsigned' })).toContain('NotFound');
    },
  );
});

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ApiParams, SpecDocument } from '../../../lib/app/api-types.js';
import { finishInterruptedCommit } from '../../../lib/app/commit/finish-commit.js';
import type { Json } from '../../../lib/core/base/json.js';
import { sampleInstance } from '../../contract/sample-group.js';
import { call } from '../../support/direct-api.js';
import { directGroup, ID } from '../../support/direct-group.js';
import { cattle, pets } from '../../support/scenario/scenario-specs.js';

const { api, commit, converge, record, reset, run, scale, stored, use } = directGroup();

const FIRST = { image: 'a', type: 't3.small', size: 3, max: 6, tag: 'x' };
type Keys = typeof FIRST;
const web = (keys: Partial<Keys> = {}, more: Record<string, Json> = {}) => {
  const { image, type, size, max, tag } = { ...FIRST, ...keys };
  return cattle(ID, size, {
    run: { ImageId: `ami-0${image}`, InstanceType: type },
    properties: { Scaling: { Min: 1, Max: max }, Tags: { team: tag }, ...more },
  });
};
const live = async (): Promise<Keys> => {
  const { Allocation, Instance, Scaling, Tags } = Object((await stored()).Properties);
  const { ImageId, InstanceType } = Instance.Properties.RunInstancesInput;
  return {
    image: ImageId.at(-1),
    type: InstanceType,
    size: Allocation.Size,
    max: Scaling.Max,
    tag: Tags.team,
  };
};
const merge = (spec: SpecDocument, more: ApiParams<'Group.CommitGroups'> = {}) =>
  commit(spec, { OnlyChanged: true, Strict: true, ...more });
const edit = async (spec: SpecDocument) => commit(spec, { IfRevision: (await record()).revision });
const OVERWRITE = { Allow: ['overwrite'] };
/** Commits by hand until the history has dropped every earlier document. */
const prune = async (keys: Partial<Keys>) => {
  for (let n = 0; n < 12; n += 1) await commit(web({ ...keys, size: 4 + (n % 2) }));
};

describe('a merge over an edit', () => {
  const edited = async () => {
    await merge(web());
    use({ by: { kind: 'caller', name: 'arn:aws:iam::123456789012:user/alice' } });
    await edit(web({ max: 20 }));
  };
  const CONFLICT = /the edit by user\/alice .*conflict at Scaling.Max \(live: 20\)/;

  it.each([{ tag: 'y' }, { max: 10 }])('is refused for %j, and asked about without Strict', async (keys) => {
    await edited();
    for (const more of [{}, { Pretend: true }, { Confirm: true }])
      await expect(merge(web(keys), more)).rejects.toThrow(CONFLICT);
    await expect(merge(web(keys), { Strict: false })).rejects.toMatchObject({ name: 'ConfirmationNeeded' });
    expect((await merge(web(keys), { Strict: false, Confirm: true }))?.Warnings).toEqual([
      expect.stringMatching(CONFLICT),
    ]);
    expect(await stored()).toEqual(web(keys));
  });

  it('passes with the live value', async () => {
    await edited();
    expect((await merge(web({ max: 20, tag: 'y' })))?.Warnings).toEqual([]);
  });

  it('passes with Allow, and later plans warn that it is not needed', async () => {
    await edited();
    expect((await merge(web({}, OVERWRITE)))?.Warnings).toEqual([expect.stringMatching(CONFLICT)]);
    for (const tag of ['x', 'y'])
      expect((await merge(web({ tag }, OVERWRITE)))?.Warnings).toEqual([
        expect.stringContaining('not needed'),
      ]);
  });

  it('is refused after the history has dropped the last document', async () => {
    await edited();
    await prune({ max: 20 });
    await expect(merge(web({ tag: 'y' }))).rejects.toThrow('conflict at Scaling.Max (live: 20);');
  });

  it('does not show a value that may be a secret', async () => {
    await merge(web());
    await edit(cattle(ID, 3, { flavor: { Init: ['hunter2'] } }));
    const plan = (await merge(web({ tag: 'y' }), { Strict: false, Pretend: true }))?.Plan;
    expect(plan).toContain('Flavor.Properties.Init (live: not shown)');
    expect(plan).not.toContain('hunter2');
  });

  it('takes a list of pets as one value, also after a merge that kept it', async () => {
    await merge(pets(ID, ['a']));
    await edit(pets(ID, ['a', 'b']));
    await merge(pets(ID, ['a'], { properties: { Alarm: true } }));
    await expect(merge(pets(ID, ['a', 'c']))).rejects.toThrow(/the edit .*LogicalIDs \(live: \[a, b\]\)/);
  });
});

describe('a merge after a rollback', () => {
  it.each([0, 14])('may give the key a new value, but not keep it, after %i scales', async (scales) => {
    await merge(web());
    await converge();
    await merge(web({ image: 'b' }));
    await api('Group.Rollback', { ID });
    for (let n = 0; n < scales; n += 1) await scale(4 + (n % 2));
    await expect(merge(web({ image: 'b', type: 't3.medium' }))).rejects.toThrow(
      /the rollback .*ImageId \(live: ami-0a\)/,
    );
    expect((await merge(web({ image: 'c' }), { Pretend: true }))?.Warnings).toEqual([]);
    await merge(web());
    await expect(merge(web({ image: 'b' }), { Pretend: true })).rejects.toThrow('returns to the config');
    expect((await merge(web({ image: 'b' }, OVERWRITE)))?.Warnings.join()).not.toContain('not needed');
  });
});

describe('a group of 0.6.0 whose applied revision is pruned', () => {
  const upgraded = async (keys: Partial<Keys>) => {
    await merge(web());
    const { specHash: _, ...applied } = Object((await record()).applied);
    await run(({ store }) => store.update(ID, { applied }, { fence: 0 }));
    await prune(keys);
  };

  it('is compared with its live spec if the hashes match', async () => {
    await upgraded({});
    expect((await merge(web({ tag: 'y' })))?.Warnings).toEqual([]);
  });

  it('otherwise gets one warning', async () => {
    await upgraded({ max: 20 });
    expect((await merge(web({ tag: 'y' })))?.Warnings).toEqual([expect.stringContaining('no longer known')]);
    expect((await merge(web({ tag: 'z' })))?.Warnings).toEqual([]);
  });

  it('learns the document from a merge that skips it', async () => {
    await upgraded({ max: 20 });
    await merge(web());
    await expect(merge(web({ tag: 'y' }))).rejects.toThrow('conflict at Scaling.Max');
  });
});

describe('a revert while an alarm fires', () => {
  const WATCHED = { Updating: { Alarms: ['errors'] } };
  const alarmIs = (state: 'OK' | 'ALARM') => ({
    alarmReader: { states: async () => new Map([['errors', state]]) },
  });
  const released = async (good = web({}, WATCHED)) => {
    await merge(good);
    await converge();
    await merge(web({ image: 'b' }, WATCHED));
    const { configHash } = await record();
    await run(({ store }) => store.putInstances(ID, [sampleInstance({ state: 'running', configHash })], 0));
    use(alarmIs('ALARM'));
  };

  it('needs the signatures of any document, also for its strict plan', async () => {
    await released();
    const examine = () => ({ signatures: [], rejected: [], misused: false });
    use({ signers: { threshold: 1, keys: [{ key: 'SHA256:a', name: 'ada' }], examine } });
    for (const Pretend of [false, true])
      await expect(merge(web({}, WATCHED), { Pretend })).rejects.toThrow('needs 1 signature');
  });

  it("is held to its team's limits", async () => {
    const good = cattle(ID, 3, { run: { IamInstanceProfile: { Name: 'admin' } }, properties: WATCHED });
    await released(good);
    use({ team: { name: 'shop', groups: [ID], clusters: [], profiles: ['shop'] } });
    await expect(merge(good)).rejects.toThrow('profile "admin"');
  });

  it('stays a rollback if it is interrupted and the alarm clears', async () => {
    await released();
    await run(async (runtime) => {
      const store = { ...runtime.store, command: () => Promise.reject(new Error('killed')) };
      const Specs = [web({}, WATCHED), cattle('api', 1)];
      await expect(call({ ...runtime, store }, 'Group.CommitGroups', { Specs })).rejects.toThrow('killed');
      for (const open of await store.openCommits()) {
        await store.putOpenCommit(open.id, { ...open, until: 0 });
        await finishInterruptedCommit({ ...runtime, ...alarmIs('OK') }, open.id, {
          deadline: open.until,
        } as never);
      }
    });
    expect((await record()).history[0]).toMatchObject({ number: 3, origin: 'rollback', restores: 1 });
  });
});

it('a strict merge never changes a key that its file did not change, and its repetition changes nothing', async () => {
  const change = fc
    .subarray<Partial<Keys>>(
      [
        { image: 'a' },
        { image: 'b' },
        { image: 'c' },
        { type: 't3.small' },
        { type: 't3.medium' },
        { size: 2 },
        { size: 5 },
        { max: 4 },
        { max: 9 },
        { tag: 'x' },
        { tag: 'y' },
      ],
      { minLength: 1, maxLength: 2 },
    )
    .map((some): Partial<Keys> => Object.assign({}, ...some));
  const kind = fc.constantFrom(
    'merge',
    'merge',
    'merge',
    'catch up',
    'edit',
    'commit',
    'scale',
    'rollback',
    'converge',
  );
  const seen = { refused: 0, merged: 0, rollbacks: 0 };
  const unless = (expected: RegExp) => (error: Error) => void expect(error.message).toMatch(expected);
  const steps = fc.array(fc.tuple(kind, change, fc.integer({ min: 1, max: 8 })), {
    maxLength: 40,
    size: 'max',
  });
  await fc.assert(
    fc.asyncProperty(steps, async (all) => {
      reset();
      let last = FIRST;
      await merge(web(last));
      await converge();
      for (const [step, keys, size] of all) {
        const before = await live();
        if (step === 'edit' || step === 'commit')
          await (step === 'edit'
            ? edit(web({ ...before, ...keys }))
            : commit(web({ ...before, ...keys }), { Confirm: true }));
        else if (step === 'scale') await scale(size);
        else if (step === 'converge') await converge();
        else if (step === 'rollback')
          seen.rollbacks += (await api('Group.Rollback', { ID }).catch(unless(/nothing to roll back/)))
            ? 1
            : 0;
        else {
          const file = step === 'merge' ? { ...last, ...keys } : before;
          const refusal = unless(/conflict at|returns to the config/);
          const plan = await merge(web(file), { Pretend: true }).catch(refusal);
          const answer = await merge(web(file)).catch(refusal);
          expect(answer?.Changed).toBe(plan?.Changed);
          if (step === 'catch up') expect(answer?.Changed).toBe(false);
          const after = await live();
          for (const key of Object.keys(FIRST) as (keyof Keys)[])
            if (!answer || file[key] === last[key]) expect(after[key], key).toBe(before[key]);
            // A `Size` that repeats a commit by hand keeps a later scale.
            else if (key !== 'size') expect(after[key], key).toBe(file[key]);
          const once = await record();
          await merge(web(file)).catch(refusal);
          expect(await record()).toEqual(once);
          if (answer) last = file;
          seen.merged += answer?.Changed ? 1 : 0;
          seen.refused += answer ? 0 : 1;
        }
      }
    }),
    { numRuns: 50 },
  );
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(20);
}, 240_000);

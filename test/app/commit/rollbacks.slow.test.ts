import { describe, expect, it } from 'vitest';
import type { SpecDocument } from '../../../lib/app/api-types.js';
import { finishInterruptedCommit } from '../../../lib/app/commit/finish-commit.js';
import { documentReader } from '../../../lib/config/document-reader.js';
import { maxInstancesOfSteadyRevision } from '../../../lib/core/revision/fallback-limit.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';
import { sampleInstance } from '../../contract/sample-group.js';
import { call } from '../../support/direct-api.js';
import { directGroup, ID } from '../../support/direct-group.js';
import { cattle } from '../../support/scenario/scenario-specs.js';

const { api, commit, converge, record, run, scale, stored, use } = directGroup();

const web = (image: string, Max = 3, team = 'x') =>
  cattle(ID, 2, {
    run: { ImageId: `ami-0${image}` },
    properties: { Scaling: { Min: 1, Max }, Tags: { team }, Updating: { Alarms: ['errors'] } },
  });
const merge = (spec: SpecDocument) => commit(spec, { OnlyChanged: true, Strict: true });
const alarm = (state: 'OK' | 'ALARM') =>
  use({ alarmReader: { states: async () => new Map([['errors', state]]) } });

const MEMBER = sampleInstance({ state: 'running' });

const rolled = async () => {
  const { configHash } = await record();
  await run(({ store }) => store.putInstances(ID, [{ ...MEMBER, configHash }], 0));
  await converge();
};

const alarmAfter = async (...specs: readonly SpecDocument[]) => {
  alarm('OK');
  for (const spec of specs) {
    await merge(spec);
    await rolled();
  }
  alarm('ALARM');
};

describe("an alarm's refusal", () => {
  it('names no rollback if there is none', async () => {
    await alarmAfter(web('a'));
    await expect(merge(web('b'))).rejects.toThrow(/or remove it$/);
  });

  it('names a revision after a rollback', async () => {
    await alarmAfter(web('a'), web('b'), web('c'));
    await expect(merge(web('d'))).rejects.toThrow(/run holdfast group rollback web$/);
    await api('Group.Rollback', { ID });
    await expect(merge(web('a'))).rejects.toThrow(/run holdfast group rollback web 1$/);
  });

  it('meets a stale job again once the older file has undone it', async () => {
    await alarmAfter(web('a'), web('b'), web('a'));
    await merge(web('b'));
    await rolled();
    await expect(api('Group.Rollback', { ID })).rejects.toThrow(/holdfast group rollback web 3$/);
    expect((await merge(web('a')))?.Plan).toContain('rollback to revision 3');
    await rolled();
    await expect(merge(web('b'))).rejects.toThrow('is in ALARM');
  });

  it("meets the reverted release after the history has dropped the revert's target", async () => {
    await alarmAfter(web('a'), web('b'));
    for (let count = 0; count < 10; count += 1) await scale(3 - (count % 2));
    await merge(web('a'));
    await rolled();
    await expect(merge(web('b'))).rejects.toThrow('is in ALARM');
  });
});

const interrupted = () =>
  run(async (runtime) => {
    const store = { ...runtime.store, command: () => Promise.reject(new Error('killed')) };
    const params = { Specs: [web('a'), cattle('api', 1)], OnlyChanged: true };
    await expect(call({ ...runtime, store }, 'Group.CommitGroups', params)).rejects.toThrow('killed');
    for (const open of await store.openCommits()) {
      await store.putOpenCommit(open.id, { ...open, until: 0 });
      await finishInterruptedCommit(runtime, open.id, { deadline: open.until } as never);
    }
  });

it.each([
  ['the command', () => api('Group.Rollback', { ID })],
  ['a revert', () => merge(web('a'))],
  ['an interrupted revert', interrupted],
])('the Max that %s has kept is a conflict until a file has copied it', async (_, rollBack) => {
  await alarmAfter(web('a'), web('b', 8));
  await scale(7);
  await rollBack();
  await rolled();
  expect((await stored()).Properties).toMatchObject({ Allocation: { Size: 7 }, Scaling: { Max: 8 } });
  await expect(merge(web('a', 3, 'y'))).rejects.toThrow(
    /Undoes the rollback .*conflict at Scaling.Max \(live: 8\)/,
  );
  expect((await merge(web('a', 8)))?.Warnings).toEqual([]);
  expect((await merge(web('a', 7)))?.Changed).toBe(true);
});

it('new signatures of a reverted file cover its revision with the kept Max', async () => {
  await alarmAfter(web('a'), web('b', 8));
  await scale(7);
  await merge(web('a'));
  const ada = { key: 'SHA256:a', name: 'ada' };
  const examine = () => ({ signatures: [{ ...ada, at: 1 }], rejected: [], misused: false });
  use({ readDocument: documentReader(flavorRegistry()), signers: { threshold: 1, keys: [ada], examine } });
  await api('Group.CommitGroups', {
    Document: JSON.stringify(web('a')),
    Signatures: ['ada'],
    OnlyChanged: true,
  });
  expect((await record()).history[0]).toMatchObject({ number: 4, signatures: [ada] });
});

it('a release that interrupts a rollback may not grow from a target that its team could not commit', async () => {
  const as = (Name: string, ImageId: string) =>
    cattle(ID, 2, { run: { ImageId, IamInstanceProfile: { Name } } });
  await alarmAfter(as('admin', 'ami-0a'), as('shop', 'ami-0b'));
  await api('Group.Rollback', { ID });
  const { configHash } = await record();
  use({ team: { name: 'shop', groups: [ID], clusters: [], profiles: ['shop'] } });
  await commit(as('shop', 'ami-0c'));
  expect(await record()).toMatchObject({
    steady: { configHash },
    fallbackLimit: { configHash, instances: 0 },
  });
});

it.each(['shop', 'admin'])(
  'a withdrawn release that the team could not commit has a limit, beside a target with the profile %s',
  async (profile) => {
    const as = (Name: string, ImageId: string) =>
      cattle(ID, 2, { run: { ImageId, IamInstanceProfile: { Name } } });
    await alarmAfter(as(profile, 'ami-0a'), as('admin', 'ami-0b'));
    const { steady } = await record();
    await api('Group.Rollback', { ID });
    use({ team: { name: 'shop', groups: [ID], clusters: [], profiles: ['shop'] } });
    await commit(as('shop', 'ami-0c'));
    for (let count = 0; count < 10; count += 1) await scale(3 - (count % 2));
    const group = await record();
    expect(maxInstancesOfSteadyRevision(group)).toBe(profile === 'shop' ? undefined : 0);
    expect(maxInstancesOfSteadyRevision({ ...group, steady })).toBe(1);
    expect(group.history.slice(-2)).toMatchObject([{ number: 2 }, { number: 1 }]);
  },
);

describe('a revision of others that may become the steady one', () => {
  const as = (Name: string, ImageId: string, properties = {}) =>
    cattle(ID, 2, { run: { ImageId, IamInstanceProfile: { Name } }, properties });
  const interrupt = async (target: string, withdrawn: string) => {
    await alarmAfter(as(target, 'ami-0a'), as(withdrawn, 'ami-0b'));
    const { steady } = await record();
    await api('Group.Rollback', { ID });
    use({ team: { name: 'shop', groups: [ID], clusters: [], profiles: ['shop'] } });
    await commit(as('shop', 'ami-0c'));
    await run(({ store }) => store.dropInstances(ID, [MEMBER.id], 0));
    return steady;
  };
  const tag = () => commit(as('shop', 'ami-0c', { Tags: { role: 'db' } }));

  it("bars a team's tags if it is the withdrawn release", async () => {
    await interrupt('shop', 'admin');
    await expect(tag()).rejects.toThrow('while revision 2 can launch with the profile');
  });

  it("bars a team's tags and keeps its limit if it is the target", async () => {
    const withdrawn = await interrupt('admin', 'shop');
    const { steady, intent } = await record();
    await run(({ store }) => store.command(ID, { steady: withdrawn }, { intent }));
    await scale(3);
    expect(maxInstancesOfSteadyRevision({ ...(await record()), steady })).toBe(0);
    await expect(tag()).rejects.toThrow('while revision 3 can launch with the profile');
  });
});

describe('the size of a group that stops following its load', () => {
  const file = (image: string, more = {}, size = 2) =>
    cattle(ID, size, {
      run: { ImageId: `ami-0${image}` },
      properties: { Updating: { Alarms: ['errors'] }, ...more },
    });
  const Tags = { team: 'y' };
  const grownAfter = async (good: SpecDocument) => {
    await alarmAfter(
      good,
      file('b', { Scaling: { Min: 1, Max: 8, Rules: [{ Alarm: 'busy', Change: '+1' }] } }),
    );
    await scale(7);
  };

  it('is a conflict after the command, until a file has copied it', async () => {
    await grownAfter(file('a'));
    expect((await api('Group.Rollback', { ID })).Plan).toContain('Keeps Allocation.Size');
    await rolled();
    await expect(merge(file('a', { Tags }))).rejects.toThrow('conflict at Allocation.Size (live: 7)');
    await merge(file('a', {}, 7));
    expect((await merge(file('a', {}, 6)))?.Changed).toBe(true);
  });

  it('stays after a revert and the next file', async () => {
    await grownAfter(file('a'));
    expect((await merge(file('a')))?.Plan).toContain('Keeps Allocation.Size at 7');
    await rolled();
    await merge(file('a', { Tags }));
    expect(await stored()).toEqual(file('a', { Tags }, 7));
  });

  it('stays with its Max after an interrupted revert to fixed limits', async () => {
    await grownAfter(web('a'));
    await interrupted();
    expect((await stored()).Properties).toMatchObject({ Allocation: { Size: 7 }, Scaling: { Max: 8 } });
  });
});

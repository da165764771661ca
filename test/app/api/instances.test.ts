import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type LocalPlane, startLocalPlane } from '../../support/local-plane.js';
import { cattle } from '../../support/scenario/scenario-specs.js';

let plane: LocalPlane;
beforeAll(async () => {
  plane = await startLocalPlane();
});
afterAll(() => plane.stop());

/** A group of four whose instances wait two minutes before they are terminated. */
const slowToLeave = async (ID: string) => {
  const properties = { Hooks: { BeforeEnd: { Timeout: '2m' } }, Updating: { MaxUnavailable: 2 } };
  await plane.api('Group.CommitGroup', { Spec: cattle(ID, 4, { properties }) });
  const settled = async () => {
    await plane.until('converged', async () => (await plane.api('Group.DescribeGroup', { ID })).Converged);
    return plane.members(ID).map(({ id }) => id);
  };
  const name = async (Instances: string[], Shrink: boolean) => {
    const answer = await plane.api('Group.ReplaceInstances', { ID, Instances, Shrink });
    await plane.clock.advance(15_000);
    return answer;
  };
  return { ids: await settled(), settled, name };
};

describe('an instance that a user names', () => {
  it('lowers the size at most once', async () => {
    const { ids, settled, name } = await slowToLeave('twice');
    const first = ids.slice(0, 1);
    await name(first, true);
    const again = await plane.api('Group.DestroyInstances', { ID: 'twice', Instances: first });
    expect(again).toMatchObject({ Changed: false, Plan: `Noop\nThe size was already lowered for ${first}` });
    await name(first, false);
    await name(ids.slice(0, 2), true);
    await name(first, true);
    expect(await settled()).toEqual(ids.slice(2));
  });

  it('lowers the size once while it waits for its turn', async () => {
    const { ids, settled, name } = await slowToLeave('waiting');
    await plane.api('Group.Freeze', { ID: 'waiting', Reason: 'test' });
    for (const shrinks of [true, false, true]) await name(ids.slice(0, 1), shrinks);
    await plane.api('Group.Thaw', { ID: 'waiting' });
    expect(await settled()).toEqual(ids.slice(1));
  });

  it('lowers the size at its first shrink, even if it is already being replaced', async () => {
    const { ids, settled, name } = await slowToLeave('leaving');
    for (const shrinks of [false, true, true]) await name(ids.slice(0, 1), shrinks);
    expect(await settled()).toEqual(ids.slice(1));
  });
});

describe('a request for a single instance that is repeated', () => {
  it('launches and terminates it once', async () => {
    const { Properties } = Object(cattle('manual', 1).Properties).Instance;
    const launch = (RequestId: string) =>
      plane.api('Instance.Provision', { Properties, Tags: { 'infrakit.group': 'manual' }, RequestId });
    const [first, other] = [await launch('first'), await launch('other')];
    expect(await launch('first')).toEqual(first);
    await plane.clock.advance(60_000);
    for (const _ of [1, 2]) await plane.api('Instance.Destroy', { IDs: [first.ID], RequestId: 'end' });
    expect(plane.members('manual').map(({ id }) => id)).toEqual([other.ID]);
  });
});

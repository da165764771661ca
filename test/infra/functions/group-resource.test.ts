import { RunInstancesCommand } from '@aws-sdk/client-ec2';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type GroupResource, task } from '../../../lambdas/group-resource.js';
import type { SpecDocument } from '../../../lib/app/api-types.js';
import { groupApiCaller, invokeAsynchronously } from '../../../lib/aws/lambda/group-api-caller.js';
import { type LocalPlane, startLocalPlane } from '../../support/local-plane.js';
import { cattle } from '../../support/scenario/scenario-specs.js';

const FUNCTION = 'declared-groups';

interface Answer {
  readonly Status: 'SUCCESS' | 'FAILED';
  readonly Reason?: string;
  readonly PhysicalResourceId: string;
}

interface Asked {
  readonly type?: 'Create' | 'Update' | 'Delete';
  readonly id?: string;
  readonly physicalId?: string;
  readonly requestId?: string;
  /** The spec before an Update. */
  readonly from?: SpecDocument;
  readonly properties?: Readonly<Record<string, string>>;
}

let plane: LocalPlane;
let answers: Answer[];
/** Of each invocation, whether it took over from another. */
let invocations: ('first' | 'next')[];
let rollingBack: boolean;
let requests = 0;

/** What CloudFormation does with one resource of a template, in a cloud where Lambda delivers its event. */
const ask = async (spec: SpecDocument, asked: Asked = {}): Promise<Answer> => {
  const { type = 'Create', id = spec.ID, physicalId, properties = {} } = asked;
  const resourceOf = ({ Properties }: SpecDocument) => ({
    ServiceToken: 'arn',
    GroupId: id,
    Properties: JSON.stringify(Properties),
    Wait: 'true',
    TimeoutSeconds: '3300',
    OnDelete: 'free',
    ...properties,
  });
  requests += 1;
  const event = {
    RequestType: type,
    ResponseURL: 'https://answers.example/signed',
    StackId: 'arn:aws:cloudformation:eu-west-1:123456789012:stack/Shop/1',
    RequestId: asked.requestId ?? `request-${requests}`,
    LogicalResourceId: 'Web',
    ...(physicalId === undefined ? {} : { PhysicalResourceId: physicalId }),
    ResourceProperties: resourceOf(spec),
    ...(asked.from === undefined ? {} : { OldResourceProperties: resourceOf(asked.from) }),
  };
  const before = answers.length;
  await plane.clock.run(
    () => invokeAsynchronously(plane.cloud.clients('user').lambda, FUNCTION, event),
    'deploy',
  );
  await plane.until('an answer', async () => answers.length > before);
  const answer = answers.at(-1);
  if (answer === undefined) throw new Error('no answer');
  return answer;
};
const view = (ID: string) => plane.api('Group.DescribeGroup', { ID });
const update = (spec: SpecDocument, asked: Asked = {}) =>
  ask(spec, { type: 'Update', physicalId: spec.ID, ...asked });
const remove = (spec: SpecDocument, onDelete: 'free' | 'destroy', physicalId = spec.ID) =>
  ask(spec, { type: 'Delete', physicalId, properties: { OnDelete: onDelete } });

const sized = (id: string, size: number, more: Readonly<Record<string, string | boolean>> = {}) =>
  cattle(id, size, { properties: { Updating: { HealthTimeout: '3m', MaxUnavailable: 2 }, ...more } });
/** With an image on whose instances nothing comes up. */
const broken = (id: string, updating: Readonly<Record<string, string>> = {}) =>
  cattle(id, 2, {
    run: { ImageId: 'ami-0bad' },
    properties: { Updating: { HealthTimeout: '3m', ...updating } },
  });

beforeAll(async () => {
  plane = await startLocalPlane();
  const { lambda } = plane.cloud.clients('user');
  const resource: GroupResource = {
    api: groupApiCaller({ client: lambda, functionName: plane.groupApi }),
    clock: plane.clock,
    fetch: async (_, { body }) => {
      answers.push(JSON.parse(body));
      return { ok: true, status: 200 };
    },
    isRollingBack: async () => rollingBack,
    goOn: (functionArn, event) => invokeAsynchronously(lambda, functionArn, event),
  };
  plane.cloud.registerFunction(
    FUNCTION,
    (event, context) => {
      invocations.push(Object(event).Progress === undefined ? 'first' : 'next');
      return task(resource)(event, context);
    },
    { timeoutSeconds: 900, memoryMegabytes: 256 },
  );
});
afterAll(() => plane.stop());
beforeEach(() => {
  answers = [];
  invocations = [];
  rollingBack = false;
});

describe('a declared group', () => {
  it('is converged when its creation succeeds, and is committed once for repeated requests', async () => {
    const asked = { requestId: 'twice' };
    expect(await ask(sized('web', 2), asked)).toMatchObject({ Status: 'SUCCESS', PhysicalResourceId: 'web' });
    expect(await view('web')).toMatchObject({ Converged: true, Declared: 2, Revision: 1 });
    expect(await ask(sized('web', 2), asked)).toMatchObject({ Status: 'SUCCESS', PhysicalResourceId: 'web' });
    expect((await view('web')).Revision).toBe(1);
  });

  it('is not waited for when Wait is false', async () => {
    const answer = await ask(sized('quick', 2), { properties: { Wait: 'false' } });
    expect(answer.Status).toBe('SUCCESS');
    expect((await view('quick')).Converged).toBe(false);
  });

  it('fails with all validation errors, and its deletion then removes nothing', async () => {
    const spec = { ID: 'wrong', Properties: { Allocation: { Size: -1 }, Flavour: {} } };
    const answer = await ask(spec);
    expect(answer).toMatchObject({ Status: 'FAILED', PhysicalResourceId: 'wrong/not-ours' });
    expect(answer.Reason).toContain('groups.wrong.Properties.Allocation.Size: must be a whole number');
    expect(answer.Reason).toContain('groups.wrong.Properties.Flavour: unknown key');
    expect(await remove(spec, 'destroy', 'wrong/not-ours')).toMatchObject({ Status: 'SUCCESS' });
    expect(await ask(spec, { properties: { Properties: '{"Size": }' } })).toMatchObject({
      Status: 'FAILED',
      Reason: 'Properties: is not valid JSON once CloudFormation has filled it in',
    });
  });

  it("fails the deployment when its rollout fails, and is restored by the stack's rollback", async () => {
    await ask(sized('roll', 2));
    const failed = await update(broken('roll'));
    expect(failed).toMatchObject({ Status: 'FAILED', PhysicalResourceId: 'roll' });
    expect(failed.Reason).toMatch(/^the update of group "roll" from revision 1 to 2 failed and is paused: /);
    expect(await update(sized('roll', 2))).toMatchObject({ Status: 'SUCCESS' });
    expect(await view('roll')).toMatchObject({ Converged: true, Revision: 3 });
    expect(plane.members('roll').map(({ imageId }) => imageId)).toEqual(['ami-0abc', 'ami-0abc']);
  });

  it("fails the deployment after its own automatic rollback, so the stack's rollback changes nothing", async () => {
    const whole = cattle('turns', 2, { properties: { Updating: { OnFailure: 'rollback' } } });
    await ask(whole);
    const failed = await update(broken('turns', { OnFailure: 'rollback' }));
    expect(failed.Reason).toMatch(/^the update of group "turns" from revision 1 to 2 failed: /);
    const { Revision } = await view('turns');
    expect(await update(whole)).toMatchObject({ Status: 'SUCCESS' });
    expect((await view('turns')).Revision).toBe(Revision);
  });

  it('is waited for across several invocations, up to its timeout', async () => {
    await ask(sized('slow', 2));
    invocations = [];
    const slowly = cattle('slow', 2, {
      run: { InstanceType: 't3.medium' },
      properties: { Updating: { Bake: '30m' } },
    });
    const late = await update(slowly, { properties: { TimeoutSeconds: '600' } });
    expect(late.Reason).toMatch(/^group "slow" is not converged after 10m: 2 of 2 done, waiting for /);
    expect(invocations).toEqual(['first']);
    expect(await update(slowly)).toMatchObject({ Status: 'SUCCESS' });
    expect(invocations).toEqual(['first', 'first', 'next']);
  });

  it('is replaced when its ID changes: the new group is created before the old one is deleted', async () => {
    await ask(sized('old', 1));
    const moved = await update(sized('new', 1), { physicalId: 'old' });
    expect(moved).toMatchObject({ Status: 'SUCCESS', PhysicalResourceId: 'new' });
    expect(plane.members('old')).toHaveLength(1);
    await remove(sized('old', 1), 'destroy');
    expect(plane.members('old')).toHaveLength(0);
    expect(plane.members('new')).toHaveLength(1);
  });

  it('shrinks beyond its budget only when that is explicitly allowed', async () => {
    await ask(sized('shrinks', 6));
    const refused = await update(sized('shrinks', 1));
    expect(refused.Reason).toMatch(/terminates 5 instances at once.*say "Allow": \["shrink"\]/);
    const allowed = cattle('shrinks', 1, { properties: { Allow: ['shrink'] } });
    expect(await update(allowed)).toMatchObject({ Status: 'SUCCESS' });
    expect((await view('shrinks')).Declared).toBe(1);
  });
});

describe("a stack's rollback", () => {
  const QUICK = { Wait: 'false' };
  const propertiesOf = async (ID: string) => (await plane.api('Group.Inspect', { ID })).Spec.Properties;
  const scale = async (ID: string, Size: number) => {
    await plane.api('Group.SetSize', { ID, Size });
    await plane.until('the scale', async () => (await view(ID)).Instances.length >= Size);
  };
  const change = (from: SpecDocument, to: SpecDocument) => update(to, { from, properties: QUICK });
  const rollBack = async (from: SpecDocument, to: SpecDocument) => {
    rollingBack = true;
    const answer = await change(from, to);
    rollingBack = false;
    expect(answer).toMatchObject({ Status: 'SUCCESS' });
  };
  const create = (spec: SpecDocument) => ask(spec, { properties: QUICK });

  it.each([
    ['shrink', sized('refused-shrink', 1)],
    ['image', cattle('refused-image', 5, { run: { ImageId: 'ami-0404' } })],
  ])('changes nothing after an update that was refused for its %s', async (_, refused) => {
    const { ID } = refused;
    await create(sized(ID, 1));
    await change(sized(ID, 1), sized(ID, 2));
    await scale(ID, 5);
    const { Revision } = await view(ID);
    expect(await change(sized(ID, 2), refused)).toMatchObject({ Status: 'FAILED' });
    await rollBack(refused, sized(ID, 2));
    expect(await view(ID)).toMatchObject({ Revision, Declared: 5 });
  });

  it('restores the size that was in force instead of that of the template, once', async () => {
    await create(sized('grown', 1));
    await scale('grown', 2);
    await change(sized('grown', 1), sized('grown', 6));
    await plane.until('six', async () => (await view('grown')).Converged);
    await rollBack(sized('grown', 6), sized('grown', 1));
    expect(await propertiesOf('grown')).toEqual(sized('grown', 2).Properties);
    await scale('grown', 6);
    await rollBack(sized('grown', 6), sized('grown', 1));
    expect((await view('grown')).Declared).toBe(6);
  });

  it('keeps a scale that came after the update, and restores the rest', async () => {
    await create(sized('later', 1));
    await change(sized('later', 1), broken('later'));
    await plane.api('Group.SetSize', { ID: 'later', Size: 3 });
    await rollBack(broken('later'), sized('later', 1));
    expect(await propertiesOf('later')).toEqual(sized('later', 3).Properties);
  });

  it('keeps a fix that somebody committed after the update', async () => {
    const fix = cattle('fixed', 2, { run: { ImageId: 'ami-0def' } });
    await create(cattle('fixed', 2));
    await change(cattle('fixed', 2), broken('fixed'));
    await plane.api('Group.CommitGroup', { Spec: fix });
    await rollBack(broken('fixed'), cattle('fixed', 2));
    expect(await propertiesOf('fixed')).toEqual(fix.Properties);
  });

  it("undoes neither a user's commit that the update repeated, nor an earlier update", async () => {
    await create(sized('same', 1));
    await change(sized('same', 1), sized('same', 2));
    await plane.api('Group.CommitGroup', { Spec: sized('same', 3) });
    await change(sized('same', 2), sized('same', 3));
    await rollBack(sized('same', 3), sized('same', 2));
    expect((await view('same')).Declared).toBe(3);
  });

  it('undoes every update since the version that it returns to', async () => {
    await create(sized('twice', 1));
    await change(sized('twice', 1), broken('twice'));
    await change(broken('twice'), sized('twice', 3));
    await rollBack(sized('twice', 3), sized('twice', 1));
    expect(await propertiesOf('twice')).toEqual(sized('twice', 1).Properties);
  });

  it('is not confused with an update that arrives after the stack began to roll back', async () => {
    await create(sized('late', 1));
    await change(sized('late', 1), sized('late', 2));
    await rollBack(sized('late', 2), sized('late', 3));
    await rollBack(sized('late', 3), sized('late', 2));
    expect(await view('late')).toMatchObject({ Revision: 2, Declared: 2 });
  });

  it('keeps the size of a group that the update watched again', async () => {
    await create(sized('freed', 1));
    await scale('freed', 4);
    await plane.api('Group.Unwatch', { ID: 'freed' });
    await plane.until('it is free', async () => (await view('freed')).Watch === 'free');
    await plane.clock.advance(360_000);
    await change(sized('freed', 1), cattle('freed', 4));
    await rollBack(cattle('freed', 4), sized('freed', 1));
    expect(await propertiesOf('freed')).toEqual(sized('freed', 4).Properties);
  });

  it('waits for the restored revision, and not for a problem that the update did not cause', async () => {
    await ask(sized('waits', 2));
    await update(broken('waits'), { from: sized('waits', 2) });
    rollingBack = true;
    await update(sized('waits', 2), { from: broken('waits') });
    expect((await view('waits')).Converged).toBe(true);
    await plane.api('Group.CommitGroup', { Spec: broken('waits') });
    expect(await update(sized('waits', 2), { from: sized('waits', 9) })).toMatchObject({ Status: 'SUCCESS' });
  });
});

describe('an existing group', () => {
  it('is taken over, and is kept when the takeover fails', async () => {
    await plane.api('Group.CommitGroup', { Spec: sized('there', 2) });
    await plane.until('two', async () => (await view('there')).Converged);
    const failed = await ask(broken('there'));
    expect(failed).toMatchObject({ Status: 'FAILED', PhysicalResourceId: 'there/not-ours' });
    expect(await remove(broken('there'), 'destroy', failed.PhysicalResourceId)).toMatchObject({
      Status: 'SUCCESS',
    });
    expect((await view('there')).Watch).toBe('watched');
    expect(await ask(sized('there', 2))).toMatchObject({
      Status: 'SUCCESS',
      PhysicalResourceId: 'there/taken-over',
    });
  });

  it.each(['free', 'destroy'] as const)(
    'keeps its instances when it was freed and a takeover with OnDelete %s fails',
    async (OnDelete) => {
      const ID = `freed-${OnDelete}`;
      await ask(sized(ID, 2));
      await remove(sized(ID, 2), 'free');
      await plane.until('it is free', async () => (await view(ID)).Watch === 'free');
      const before = plane.members(ID).map(({ id }) => id);
      const larger = cattle(ID, 3, { run: { ImageId: 'ami-0bad' } });
      const failed = await ask(larger, { properties: { OnDelete, TimeoutSeconds: '5' } });
      expect(failed.Status).toBe('FAILED');
      await remove(larger, OnDelete, failed.PhysicalResourceId);
      await plane.clock.advance(120_000);
      expect(plane.members(ID).map(({ id }) => id)).toEqual(expect.arrayContaining(before));
      expect((await view(ID)).Watch).toBe(OnDelete === 'free' ? 'free' : 'watched');
    },
  );

  it('keeps the instances that it adopted by their tag when its creation with OnDelete destroy fails', async () => {
    const launch = new RunInstancesCommand({
      ImageId: 'ami-0abc',
      MinCount: 1,
      MaxCount: 1,
      TagSpecifications: [{ ResourceType: 'instance', Tags: [{ Key: 'infrakit.group', Value: 'tagged' }] }],
    });
    const { Instances } = await plane.clock.run(() => plane.cloud.clients('user').ec2.send(launch), 'launch');
    await plane.clock.advance(120_000);
    const failed = await ask(broken('tagged'), { properties: { OnDelete: 'destroy', TimeoutSeconds: '30' } });
    expect(failed.Status).toBe('FAILED');
    await remove(broken('tagged'), 'destroy', failed.PhysicalResourceId);
    await plane.clock.advance(120_000);
    expect(plane.members('tagged').map(({ id }) => id)).toContain(Instances?.[0]?.InstanceId);
  });
});

describe('a group that is removed from the template', () => {
  it('is unwatched, and its instances keep running', async () => {
    await ask(sized('free', 2));
    expect(await remove(sized('free', 2), 'free')).toMatchObject({ Status: 'SUCCESS' });
    await plane.clock.advance(120_000);
    expect((await view('free')).Watch).toBe('free');
    expect(plane.members('free')).toHaveLength(2);
    // Once more, as when CloudFormation did not hear the answer.
    expect(await remove(sized('free', 2), 'free')).toMatchObject({ Status: 'SUCCESS' });
  });

  it('is gone after a successful destroy, which is refused while it is protected', async () => {
    const kept = sized('ends', 2, { Protect: true });
    await ask(kept);
    expect(await remove(kept, 'destroy')).toMatchObject({
      Status: 'FAILED',
      PhysicalResourceId: 'ends',
      Reason: expect.stringContaining('set "Protect": false with "holdfast group edit ends"'),
    });
    await update(sized('ends', 2));
    expect(await remove(sized('ends', 2), 'destroy')).toMatchObject({ Status: 'SUCCESS' });
    expect(plane.members('ends')).toEqual([]);
  });
});

import { DeleteCommand, UpdateCommand } from '@aws-sdk/lib-dynamodb';
import { describe, expect } from 'vitest';
import { groupKey, specKey } from '../../lib/aws/dynamo/dynamo-keys.js';
import { groupId } from '../../lib/core/base/ids.js';
import type { Json } from '../../lib/core/base/json.js';
import type { FaultRule } from '../../lib/local/faults/fault-rule.js';
import type { WakeRequest } from '../../lib/ports/outbox.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const OPTIONS = {
  alone: true,
  models: true,
  cloud: { pages: 'real' },
  except: { deadLetters: true },
} as const;
const ELB = 'Elastic Load Balancing v2';
const LOAD = { namespace: 'App', metric: 'Load', dimensions: {} };
const Scaling = {
  Min: 1,
  Max: 4,
  Track: [{ Metric: { Namespace: 'App', Name: 'Load', Stat: 'Sum' }, PerInstance: 100 }],
};

const checked = (id: string, size: number, port = 80, properties: Record<string, Json> = {}) =>
  cattle(id, size, { flavor: { HealthCheck: { HTTP: { Port: port } } }, properties });
const balanced = ({ cloud }: World, name: string, size = 1) =>
  cattle(name, size, { instance: { TargetGroupARNs: [cloud.elb.createTargetGroup({ name })] } });

/** Ends five seconds before a sweep. */
const start = async (world: World, ...specs: ReturnType<typeof cattle>[]) => {
  for (const spec of specs) await world.commit(spec);
  for (const { ID } of specs) await world.settle(ID);
  await world.advance(175 - (world.now() % 60_000) / 1000);
  world.seen.length = 0;
};
const first = (world: World, id: string) => world.members(id)[0]?.id ?? '';
const healths = async (world: World, id: string) =>
  (await world.plane.store.instances(groupId(id))).map(({ health }) => health).sort();
const untilUnhealthy = (world: World, id: string, seconds: number) =>
  world.until(`${id} is unhealthy`, async () => (await healths(world, id)).includes('unhealthy'), seconds);
const calls = (world: World, operation: string) =>
  world.seen.filter((it) => it.principal.endsWith('-sweep') && it.operation === operation);
const wakes = (world: World): WakeRequest[] =>
  calls(world, 'SendMessageBatch')
    .flatMap(({ input }) => (input as { Entries: { MessageBody: string }[] }).Entries)
    .map(({ MessageBody }) => JSON.parse(MessageBody))
    .filter(({ checksLaunch }) => !checksLaunch);
const entry = async (world: World, name: string) =>
  (await world.api('Group.List', {})).Fleet?.find(({ Name }) => Name === name);
const isAlarmRaised = (world: World) =>
  world.cloud.cloudwatch
    .alarms()
    .some((it) => it.state === 'ALARM' && JSON.stringify(it).includes('HealthStale'));
const throttle = (world: World, operation: string) =>
  world.faults.add({ kind: 'rate', perSecond: 0, operation });

describe("the sweep's sources", () => {
  const FAULTS: readonly FaultRule[] = [
    { kind: 'deny', service: 'SSM' },
    { kind: 'hang', service: 'SSM' },
    { kind: 'hang', service: ELB },
  ];
  for (const fault of FAULTS)
    scenario(
      `delay no wake that does not need them: ${Object.values(fault).join(' ')}`,
      async (world) => {
        world.cloud.cloudwatch.setMetric(LOAD, 50);
        await start(world, cattle('plain', 1), checked('scaled', 1, 80, { Scaling }), balanced(world, 'web'));
        world.cloud.cloudwatch.setMetric(LOAD, 390);
        await world.advance(60);
        expect(world.members('scaled')).toHaveLength(1);
        world.faults.add(fault);
        for (const id of ['plain', 'web']) world.others.impair(first(world, id));
        await world.advance(6);
        expect(await healths(world, 'plain')).toEqual(['unhealthy']);
        await world.advance(3);
        expect(wakes(world)).toContainEqual({ group: 'web', impaired: 'changed' });
        expect(world.members('scaled').length).toBeGreaterThan(1);
      },
      OPTIONS,
    );

  scenario(
    'go on beside damaged groups and failing status checks',
    async (world) => {
      await start(world, checked('lost', 1), cattle('damaged', 1), cattle('plain', 1), checked('web', 1));
      const { dynamo } = world.cloud.clients('tester');
      const TableName = world.plane.table;
      const { id, specHash, status } = await world.record('lost');
      const setStatus = (value: unknown) =>
        dynamo.send(
          new UpdateCommand({
            TableName,
            Key: groupKey(groupId('damaged')),
            UpdateExpression: 'SET #status = :value',
            ExpressionAttributeNames: { '#status': 'status' },
            ExpressionAttributeValues: { ':value': value },
          }),
        );
      const spec = await world.plane.store.spec(id, specHash);
      await dynamo.send(new DeleteCommand({ TableName, Key: specKey(id, specHash) }));
      await setStatus({ ...status, targetGroups: 7 });
      world.plane.redeploy({}, ['sweep']);
      world.faults.add({ kind: 'deny', operation: 'DescribeInstanceStatus', function: 'sweep' });
      world.software().kill(first(world, 'web'));
      await untilUnhealthy(world, 'web', 240);
      expect(wakes(world)).toContainEqual({ group: 'damaged' });
      await world.advance(600);
      expect((await world.view('plain')).NotObservedSince).toBeDefined();
      expect((await world.view('web')).NotObservedSince).toBeUndefined();
      world.faults.clear();
      await world.advance(60);
      expect(await entry(world, 'health stale')).toMatchObject({
        Groups: ['lost'],
        Cause: expect.stringContaining('is not in the table'),
      });
      if (spec) await world.plane.store.putSpec(specHash, spec);
    },
    OPTIONS,
  );

  scenario(
    "use at most half of the load balancers' limit",
    async (world) => {
      await start(world, ...Array.from({ length: 30 }, (_, index) => balanced(world, `web-${index}`, 0)));
      await world.advance(60);
      const times = calls(world, 'DescribeTargetHealth').map(({ at }) => at % 60_000);
      expect([0, 1_000, 2_000].map((ms) => times.filter((at) => at <= ms).length)).toEqual([20, 25, 30]);
    },
    OPTIONS,
  );
});

describe('node checks', () => {
  scenario(
    'are read by a cold function, with one call for a command and two writes for the fleet',
    async (world) => {
      await start(world, checked('a', 3, 80, { Repair: { LaunchFirst: false } }), checked('b', 3, 81));
      world.software().kill(first(world, 'a'));
      for (let minute = 0; minute < 4; minute += 1) {
        world.plane.redeploy({}, ['sweep']);
        await world.advance(60);
      }
      expect(await healths(world, 'a')).toContain('unhealthy');
      const operations = ['SendCommand', 'ListCommandInvocations', 'GetCommandInvocation', 'PutItem'];
      expect(operations.map((it) => calls(world, it).length / 4)).toEqual([2, 2, 0, 2]);
    },
    OPTIONS,
  );

  scenario(
    'run once in a longer probeInterval, and are read a minute later',
    async (world) => {
      world.plane.redeploy({ HOLDFAST_PROBE_INTERVAL_SECONDS: '300' }, ['sweep']);
      await start(world, checked('web', 1));
      await world.advance(1_200);
      const minutes = (operation: string) => calls(world, operation).map(({ at }) => (at / 60_000) % 5);
      expect([minutes('SendCommand'), minutes('ListCommandInvocations')]).toEqual([
        [4, 4, 4, 4],
        [0, 0, 0, 0],
      ]);
      expect(await entry(world, 'health stale')).toBeUndefined();
    },
    OPTIONS,
  );

  for (const operation of ['SendCommand', 'ListCommandInvocations']) {
    scenario(
      `take turns if the rate of ${operation} is too low, and status says how often`,
      async (world) => {
        await start(world, ...Array.from({ length: 12 }, (_, n) => checked(`web-${n}`, 1, 80 + n)));
        let [minute, used] = [0, 0];
        const end = world.before((call) => {
          if (call.function !== 'sweep' || call.operation !== operation) return;
          if (minute !== Math.floor(world.now() / 60_000))
            [minute, used] = [Math.floor(world.now() / 60_000), 0];
          used += 1;
          if (used > 4) throw Object.assign(new Error('Rate exceeded'), { name: 'ThrottlingException' });
        });
        await world.advance(15 * 60);
        expect(wakes(world)).toEqual([]);
        expect((await world.api('Group.List', {})).Fleet).toMatchObject([
          { Name: 'checks slowed', Level: 'notice', Cause: expect.stringContaining('every 3 minutes') },
        ]);
        world.software().kill(first(world, 'web-9'));
        await untilUnhealthy(world, 'web-9', 13 * 60);
        end();
        await world.advance(180);
        expect(await entry(world, 'checks slowed')).toBeUndefined();
      },
      OPTIONS,
    );

    scenario(
      `wake nobody while ${operation} is throttled, and raise an alarm after ten minutes`,
      async (world) => {
        await start(world, checked('web', 2), checked('empty', 0), cattle('plain', 1));
        throttle(world, operation);
        await world.advance(9 * 60);
        expect([await entry(world, 'health stale'), isAlarmRaised(world)]).toEqual([undefined, false]);
        await world.advance(4 * 60);
        expect(await entry(world, 'health stale')).toMatchObject({
          Groups: ['web'],
          Cause: expect.stringContaining('ThrottlingException'),
        });
        expect([wakes(world), isAlarmRaised(world)]).toEqual([[], true]);
        world.faults.clear();
        // The next result is missing or late.
        await world.plane.store.wake(groupId('web'));
        await world.advance(60);
        await world.plane.store.wake(groupId('web'));
        await world.advance(7 * 60);
        expect(wakes(world).map(({ impaired }) => impaired)).toEqual([undefined, 'same']);
        expect([await entry(world, 'health stale'), isAlarmRaised(world)]).toEqual([undefined, false]);
      },
      OPTIONS,
    );
  }

  scenario(
    'that are throttled change no record, and hold a repair and a scale-in',
    async (world) => {
      await start(
        world,
        checked('sick', 2, 80, { Repair: { Grace: '4m', LaunchFirst: false } }),
        checked('large', 3),
      );
      const victim = first(world, 'sick');
      world.software().kill(victim);
      await untilUnhealthy(world, 'sick', 240);
      throttle(world, 'ListCommandInvocations');
      await world.advance(200);
      const { askedAt } = await world.record('sick');
      await world.commit(checked('large', 2), { Confirm: true });
      await world.advance(12 * 60);
      expect(await healths(world, 'sick')).toEqual(['healthy', 'unhealthy']);
      expect(await healths(world, 'large')).toEqual(['healthy', 'healthy', 'healthy']);
      expect((await world.record('sick')).askedAt).toBe(askedAt);
      for (const id of ['sick', 'large'])
        expect((await world.view(id)).Waits).toMatchObject([{ Reason: 'checked' }]);
      world.faults.clear();
      for (const id of ['sick', 'large']) await world.settle(id);
      expect(world.members('sick').map(({ id }) => id)).not.toContain(victim);
    },
    OPTIONS,
  );

  scenario(
    'that are throttled make a new member neither silent nor a failed launch',
    async (world) => {
      throttle(world, 'SendCommand');
      await world.commit(checked('web', 1, 80, { Repair: { Grace: '3m' } }));
      await world.advance(15 * 60);
      expect(await world.plane.store.instances(groupId('web'))).toMatchObject([{ unasked: 'throttled' }]);
      expect((await world.view('web')).State?.Problems.map(({ Name }) => Name)).not.toContain(
        'health unknown',
      );
      world.faults.clear();
      await world.settle('web');
    },
    OPTIONS,
  );

  const DENIALS: Readonly<Record<string, (world: World) => unknown>> = {
    'the action': (world) => world.faults.add({ kind: 'deny', operation: 'SendCommand' }),
    'each instance': (world) =>
      world.before(({ operation, input }) => {
        if (operation !== 'SendCommand') return;
        const [id] = (input as { InstanceIds: string[] }).InstanceIds;
        throw Object.assign(new Error(`instance/${id} is denied in a service control policy`), {
          name: 'AccessDeniedException',
        });
      }),
  };
  for (const [what, deny] of Object.entries(DENIALS))
    scenario(
      `that are denied for ${what} are no answer with AWS's words, and a failed status check still counts`,
      async (world) => {
        await start(world, checked('web', 3, 80, { Repair: { Grace: '3m' } }));
        deny(world);
        await world.advance(14 * 60);
        const records = await world.plane.store.instances(groupId('web'));
        const healthReason = expect.stringContaining('service control policy');
        expect(records).toMatchObject(Array(3).fill({ health: 'unknown', unasked: 'failed', healthReason }));
        expect(records.filter(({ unreached }) => unreached)).toEqual([]);
        expect(JSON.stringify((await world.view('web')).State)).not.toMatch(/destroy-instance|SSM agent/);
        const victim = first(world, 'web');
        world.others.impair(victim);
        await world.until('repaired', () => world.members('web').every(({ id }) => id !== victim), 330);
      },
      OPTIONS,
    );
});

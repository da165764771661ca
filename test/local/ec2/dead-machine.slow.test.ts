import { TerminateInstancesCommand, type TerminateInstancesRequest } from '@aws-sdk/client-ec2';
import { describe, expect, test } from 'vitest';
import { DEAD_MACHINE } from '../../support/aws-timings.js';
import { freshEc2, refused, TIMING } from './setup.js';

type Parameters = Pick<TerminateInstancesRequest, 'Force' | 'SkipOsShutdown'>;

const running = async (timing: object = DEAD_MACHINE, InstanceType: 't3.micro' | 't2.micro' = 't3.micro') => {
  const world = freshEc2({ timing: { ...TIMING, ...timing } });
  const { clock, client, ec2 } = world;
  const id = await world.launchOne({ InstanceType });
  await clock.advance(120_000);
  const secondsUntil = async (state: string) => {
    const from = clock.now();
    await clock.runUntil(() => ec2.instance(id)?.state === state, { limitMs: 7_200_000 });
    return (clock.now() - from) / 1000;
  };
  const terminate = (parameters: Parameters = {}) =>
    client.send(new TerminateInstancesCommand({ InstanceIds: [id], ...parameters }));
  return { ...world, id, secondsUntil, terminate, checks: () => ec2.instance(id)?.checks };
};

describe('a crashed machine', () => {
  test.each([
    ['instance', 'ok'],
    ['system', 'impaired'],
  ] as const)('it fails its %s check after 255 s', async (check, system) => {
    const { clock, ec2, id, checks } = await running();
    ec2.others.crash(id, check);
    await clock.advance(254_999);
    expect(checks()).toEqual({ instance: 'ok', system: 'ok' });
    await clock.advance(1);
    expect(checks()).toEqual({ instance: 'impaired', system });
  });

  test('it fails no check, and shuts down as usual, if it is healed in time', async () => {
    const { clock, ec2, id, checks, terminate, secondsUntil } = await running();
    ec2.others.crash(id);
    await clock.advance(200_000);
    ec2.others.heal(id);
    await clock.advance(200_000);
    expect(checks()).toEqual({ instance: 'ok', system: 'ok' });
    await terminate();
    expect(await secondsUntil('terminated')).toBe(30);
  });

  test('it causes no delay by default', async () => {
    const { ec2, id, checks, terminate, secondsUntil } = await running({});
    ec2.others.crash(id);
    expect(checks()?.instance).toBe('impaired');
    await terminate();
    expect(await secondsUntil('terminated')).toBe(30);
  });

  test.each<[Parameters, number]>([
    [{}, 252],
    [{ Force: true }, 252],
    [{ SkipOsShutdown: true }, 12],
  ])('it terminates with %j in %i s', async (parameters, seconds) => {
    const { ec2, id, terminate, secondsUntil } = await running();
    ec2.others.crash(id);
    await terminate(parameters);
    expect(await secondsUntil('terminated')).toBe(seconds);
  });

  test('it stops in 252 s, and lives again after a start', async () => {
    const { ec2, id, secondsUntil } = await running();
    ec2.others.crash(id);
    ec2.others.stop(id);
    expect(await secondsUntil('stopped')).toBe(252);
    ec2.others.start(id);
    await secondsUntil('running');
    ec2.others.stop(id);
    expect(await secondsUntil('stopped')).toBe(20);
  });

  test.each<['slow-shutdown' | 'stuck-shutdown' | undefined, Parameters, number]>([
    [undefined, { Force: true }, 192],
    [undefined, { Force: true, SkipOsShutdown: true }, 12],
    ['stuck-shutdown', {}, 2_160],
    ['stuck-shutdown', { SkipOsShutdown: true }, 2_160],
    ['stuck-shutdown', { Force: true }, 252],
    ['stuck-shutdown', { Force: true, SkipOsShutdown: true }, 12],
    ['slow-shutdown', { Force: true, SkipOsShutdown: true }, 2_160],
  ])('with the fault %s, a second call with %j leaves %i s', async (kind, parameters, seconds) => {
    const { clock, ec2, id, fault, terminate, secondsUntil } = await running();
    if (kind) fault({ kind, ms: 2_220_000 });
    ec2.others.crash(id, 'system');
    await terminate();
    await clock.advance(60_000);
    await terminate(parameters);
    expect(await secondsUntil('terminated')).toBe(seconds);
  });

  test('it cannot skip its shutdown on a Xen type', async () => {
    const { ec2, id, terminate } = await running(DEAD_MACHINE, 't2.micro');
    expect(await refused(terminate({ Force: true, SkipOsShutdown: true }))).toBe('OperationNotPermitted');
    expect(ec2.instance(id)?.state).toBe('running');
  });
});

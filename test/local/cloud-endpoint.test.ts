import { afterEach, describe, expect, it } from 'vitest';
import { type ClockSpeedControl, cloudEndpoint } from '../../lib/local/cloud-endpoint.js';
import { createRuleBasedFaultInjector } from '../../lib/local/faults/faults.js';
import { seededRandom } from '../../lib/local/seeded-random.js';
import { type AdjustableSpeedClock, adjustableSpeedClock } from '../../lib/local/time/paced-clock.js';
import { aCloud } from './a-cloud.js';
import { aSite } from './models/a-site.js';

let clock: AdjustableSpeedClock | undefined;
afterEach(() => clock?.stop());

const aPacedCloud = async () => {
  const paced = adjustableSpeedClock({
    onError: (error) => {
      throw error;
    },
  });
  clock = paced;
  const speed: ClockSpeedControl = { clock: paced, keeper: { setSpeed: paced.setSpeed } };
  const cloud = await aCloud({ withoutTable: true });
  const faults = createRuleBasedFaultInjector(cloud.clock, seededRandom(1));
  const endpoint = cloudEndpoint(cloud, faults, 'config', undefined, speed);
  return { paced, ask: (method: string, params: object = {}) => endpoint({ id: 1, method, params }) };
};

describe("the local cloud's control endpoint", () => {
  it('lists its zones', async () => {
    const { ask } = await aPacedCloud();
    expect(await ask('Cloud.Zones')).toMatchObject({
      result: { Zones: ['eu-west-1a', 'eu-west-1b', 'eu-west-1c'] },
    });
  });

  it('changes its clock speed, within the range that its functions tolerate', async () => {
    const { paced, ask } = await aPacedCloud();
    expect(await ask('Cloud.Clock')).toMatchObject({ result: { Speed: 1, Fastest: 10 } });
    expect(await ask('Cloud.SetSpeed', { Speed: 0 })).toMatchObject({ result: { Speed: 0 } });
    expect(paced.speed).toBe(0);
    for (const Speed of [-1, 11, Number.NaN, '2', undefined]) {
      expect(await ask('Cloud.SetSpeed', { Speed })).toMatchObject({
        error: { data: { name: 'InvalidInput' } },
      });
    }
    expect(paced.speed).toBe(0);
  });

  it('lets an instance report its job as done before it shuts down', async () => {
    const cloud = await aCloud({ withoutTable: true });
    const endpoint = cloudEndpoint(
      cloud,
      createRuleBasedFaultInjector(cloud.clock, seededRandom(1)),
      'config',
    );
    const [done = '', other = ''] = [1, 2].map(() => cloud.ec2.others.launchForeign({ tags: {} }));
    await cloud.clock.advance(60_000);
    await endpoint({ id: 1, method: 'Cloud.ShutDown', params: { ID: done, JobDone: true } });
    await endpoint({ id: 2, method: 'Cloud.ShutDown', params: { ID: other } });
    expect(cloud.ec2.instances().map(({ state, tags }) => [state, tags])).toEqual([
      ['stopping', { 'holdfast.job': 'done' }],
      ['stopping', {}],
    ]);
  });

  it('removes one fault, and reports an unknown fault number', async () => {
    const { ask } = await aPacedCloud();
    await ask('Cloud.Fault', { Rule: { kind: 'throttle' } });
    await ask('Cloud.Fault', { Rule: { kind: 'events', how: 'never' } });
    expect(await ask('Cloud.RemoveFault', { ID: 1 })).toMatchObject({ result: { ID: 1 } });
    expect(await ask('Cloud.Faults')).toMatchObject({ result: { Faults: [{ id: 2 }] } });
    expect(await ask('Cloud.RemoveFault', { ID: 1 })).toMatchObject({
      error: { data: { name: 'NotFound' } },
    });
  });

  it('lists partitioned instances, and omits the speed when it cannot be changed', async () => {
    const site = await aSite();
    const id = site.launch('swarm/manager', { Path: '/holdfast/local/demo' });
    await site.advance(30);
    const endpoint = cloudEndpoint(site.cloud, site.faults, 'config', site.models);
    await endpoint({ id: 1, method: 'Cloud.CutOff', params: { ID: id } });
    expect(await endpoint({ id: 2, method: 'Cloud.List', params: {} })).toMatchObject({
      result: { Instances: [{ ID: id, CutOff: true }] },
    });
    await endpoint({ id: 3, method: 'Cloud.Reconnect', params: { ID: id } });
    expect(JSON.stringify(await endpoint({ id: 4, method: 'Cloud.List', params: {} }))).not.toContain(
      'CutOff',
    );
    expect(await endpoint({ id: 5, method: 'Cloud.Clock', params: {} })).not.toHaveProperty('result.Fastest');
    expect(await endpoint({ id: 6, method: 'Cloud.SetSpeed', params: { Speed: 2 } })).toHaveProperty('error');
  });
});

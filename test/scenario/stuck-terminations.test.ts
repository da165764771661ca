import { expect, it, onTestFinished } from 'vitest';
import { startLocalPlane } from '../support/local-plane.js';
import { cattle } from '../support/scenario/scenario-specs.js';

const MINUTE_MS = 60_000;

const start = async (size: number, properties = {}) => {
  const plane = await startLocalPlane({ strict: false });
  onTestFinished(() => plane.stop());
  await plane.api('Group.CommitGroup', { Spec: cattle('web', size, { properties }) });
  await plane.clock.advance(3 * MINUTE_MS);
  return plane;
};

it('continues a scale-in five minutes after an instance began to hang in shutting-down', async () => {
  const Track = [{ Metric: { Namespace: 'App', Name: 'Load', Stat: 'Sum' }, PerInstance: 100 }];
  const { cloud, clock, faults, members, until } = await start(3, { Scaling: { Min: 1, Max: 3, Track } });
  faults.add({ kind: 'slow-shutdown', ms: 240 * MINUTE_MS, times: 1 });
  cloud.cloudwatch.setMetric({ namespace: 'App', metric: 'Load', dimensions: {} }, 10);
  await until('the first step', async () => members('web').length < 3);
  await clock.advance(4 * MINUTE_MS);
  expect(members('web')).toHaveLength(2);
  await clock.advance(3 * MINUTE_MS);
  expect(members('web')).toHaveLength(1);
});

it('gives a stand-in to cattle that EC2 refuses to terminate, up to MaxUnavailable', async () => {
  const { cloud, clock, api, members } = await start(3);
  const old = members('web').map(({ id }) => id);
  for (const id of old) cloud.ec2.others.protect(id);
  await api('Group.Restart', { ID: 'web' });
  await clock.advance(10 * MINUTE_MS);
  expect(members('web')).toHaveLength(4);
  for (const id of old) cloud.ec2.others.protect(id, false);
  await clock.advance(10 * MINUTE_MS);
  expect(members('web').map(({ id }) => old.includes(id))).toEqual([false, false, false]);
});

it('continues a scale-in beside a refused termination, down to its size in service', async () => {
  const Track = [{ Metric: { Namespace: 'App', Name: 'Load', Stat: 'Sum' }, PerInstance: 100 }];
  const { cloud, clock, members, until } = await start(4, { Scaling: { Min: 2, Max: 4, Track } });
  const all = members('web').map(({ id }) => id);
  for (const id of all) cloud.ec2.others.protect(id);
  cloud.cloudwatch.setMetric({ namespace: 'App', metric: 'Load', dimensions: {} }, 10);
  await clock.advance(25 * MINUTE_MS);
  for (const id of all) cloud.ec2.others.protect(id, false);
  // Both refused orders are repeated at once. A second step would take longer.
  await until('the first termination', async () => members('web').length < 4);
  await clock.advance(2_000);
  expect(members('web')).toHaveLength(2);
  await clock.advance(5 * MINUTE_MS);
  expect(members('web').map(({ id }) => all.includes(id))).toEqual([true, true]);
});

import { afterEach, beforeEach, expect, it } from 'vitest';
import { type LocalPlane, startLocalPlane } from '../../../support/local-plane.js';
import { pets } from '../../../support/scenario/scenario-specs.js';

let plane: LocalPlane;
beforeEach(async () => {
  plane = await startLocalPlane();
});
afterEach(() => plane.stop());

it('names the holder of the address that a pet waits for, once, and launches the pet when the address is free', async () => {
  await plane.api('Group.CommitGroup', { Spec: pets('holder', ['10.0.1.70']) });
  await plane.until('the holder runs', async () => plane.members('holder').length === 1);
  await plane.api('Group.Unwatch', { ID: 'holder' });
  await plane.api('Group.CommitGroup', { Spec: pets('late', ['10.0.1.70', '10.0.1.71']) });
  const waiting = async () => {
    const { OpenOrders } = await plane.api('Group.DescribeGroup', { ID: 'late' });
    return OpenOrders.map(({ Reason }) => Reason).join();
  };
  await plane.until('it is said', async () => (await waiting()).includes('is in use by'));
  const holder = plane.members('holder')[0]?.id;
  const said = `address 10.0.1.70 is in use by ${holder} of group "holder"`;
  expect(await waiting()).toContain(said);
  await plane.clock.advance(600_000);
  const { Events } = await plane.api('Group.Events', { ID: 'late' });
  const told = Events.filter(({ Event }) => Event === 'launch.waiting');
  expect(told.map(({ Reason }) => Reason)).toEqual([expect.stringContaining(said)]);
  const { State } = await plane.api('Group.DescribeGroup', { ID: 'late' });
  expect(State?.Cause).not.toContain('terminate');
  expect(State?.Problems[0]?.Steps?.map(({ Command }) => Command)).toEqual([
    'holdfast group edit late',
    'holdfast group unwatch late',
  ]);
  plane.cloud.ec2.others.terminate(holder ?? '');
  await plane.until('it launches', async () => plane.members('late').length === 2);
});

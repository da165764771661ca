import { InstanceType, UserData } from 'aws-cdk-lib/aws-ec2';
import { afterEach, describe, expect, it } from 'vitest';
import type { StatefulGroupProps } from '../../lib/index.js';
import { addAccountResource } from '../../lib/local/account/account.js';
import { groupsOfTemplate } from '../../lib/local/account/template-groups.js';
import { templateOf } from '../support/cdk-assembly.js';
import { type PolicyEvaluator, policyEvaluator } from '../support/policy-evaluator.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import { LEADER, membersOf, pet, statefulApp } from '../support/stateful-app.js';
import { logicalIdOf } from '../support/synthesized.js';
import { startWorld, type World } from '../support/world.js';

const PLACE = { region: 'eu-west-1', account: '123456789012' };

let world: World;
afterEach(() => world.stop());

/** Deploys one group as CloudFormation would. Only the synthesized template's own policy allows a launch on an interface. */
async function startStack() {
  let policies: PolicyEvaluator | undefined;
  let send: ReturnType<typeof stackResource> | undefined;
  world = await startWorld({
    alone: true,
    models: true,
    allows: (call) =>
      call.operation === 'RunInstances' &&
      policies?.authorise({ ...call, principal: 'reconcile' }, { tagsOf: () => undefined }) === 'allow',
  });
  const deploy = async (props: Partial<StatefulGroupProps>, rollsBack = false) => {
    const { controlPlane, group } = statefulApp({ name: world.plane.stack });
    const declared = group('g', props);
    const template = templateOf(declared);
    const { facts, groups } = groupsOfTemplate(template, PLACE);
    for (const { Kind, ID, Fields } of facts) await addAccountResource(world.cloud, Kind, ID, Fields);
    const names = Object.fromEntries(
      Object.entries(template.Resources).flatMap(([id, { Properties }]) =>
        facts
          .filter(({ Fields }) => Fields?.address && Fields.address === Properties?.PrivateIpAddress)
          .map(({ ID }) => [id, ID]),
      ),
    );
    const reconcile = logicalIdOf(controlPlane.functions.reconcile);
    policies = policyEvaluator(template, Object({ reconcile }), { ...PLACE, names });
    const spec = { ID: 'g', Properties: Object(groups[0]?.properties) };
    const type = send ? 'Update' : 'Create';
    send ??= stackResource(world, 'Prod/g', spec, { Wait: 'true' });
    const { Status, Reason } = await send(type, { spec, rollsBack, timeoutSeconds: 3300 });
    return Status === 'SUCCESS' ? Status : Reason;
  };
  const remove = async () => {
    expect((await send?.('Delete'))?.Status).toBe('SUCCESS');
    send = undefined;
  };
  return { deploy, remove };
}

const running = () => world.members('g').filter(({ state }) => state === 'running');
const instances = () => running().map(({ id }) => id);

/** Each member's address and data volume. */
const disks = () =>
  world.cloud.ec2
    .volumes()
    .filter(({ tags }) => tags['holdfast.volume'])
    .flatMap(({ id, attachment }) =>
      running()
        .filter((it) => it.id === attachment?.instance)
        .map(({ privateIp }) => `${privateIp} ${id}`),
    );

describe('a deployed StatefulGroup', () => {
  it.each([
    ['etcd', {}],
    ['a leader behind its load balancer', { software: LEADER }],
  ])('keeps the addresses and volumes of %s through a new type and a deletion', async (_, props) => {
    const { deploy, remove } = await startStack();
    expect(await deploy(props)).toBe('SUCCESS');
    const before = disks();
    expect(before).toHaveLength(3);
    expect(await deploy({ ...props, instanceType: new InstanceType('t3.large') })).toBe('SUCCESS');
    expect(running().map(({ instanceType }) => instanceType)).toEqual(Array(3).fill('t3.large'));
    expect(disks()).toEqual(before);
    await remove();
    expect(running()).toEqual([]);
    await world.advance(120);
    expect(await deploy(props)).toBe('SUCCESS');
    expect(disks()).toEqual(before);
  });

  it('grows without a replacement, rolls that back, and shrinks by two only if allowed', async () => {
    const { deploy } = await startStack();
    await deploy({});
    const first = instances();
    expect(await deploy({ members: membersOf(5) })).toBe('SUCCESS');
    expect(instances()).toHaveLength(5);
    expect(await deploy({}, true)).toBe('SUCCESS');
    expect(instances()).toEqual(first);
    await world.advance(120);
    expect(await deploy({ members: membersOf(5) })).toBe('SUCCESS');
    expect(await deploy({})).toContain('Terminating 2 instances');
    expect(instances()).toHaveLength(5);
    expect(await deploy({ properties: { Allow: ['shrink'] } })).toBe('SUCCESS');
    expect(instances()).toEqual(first);
  });

  it("keeps a pet's volume at another address, and refuses another zone or name", async () => {
    const { deploy } = await startStack();
    const at = (members: Record<string, string>) =>
      deploy({ ...pet(members), userData: UserData.custom('#!/bin/sh\nserve') });
    await at({ a: '10.0.96.30' });
    const [before = ''] = disks();
    expect(await at({ b: '10.0.96.30' })).toContain('is attached to');
    expect(await at({ a: '10.0.128.30' })).toContain('is in eu-west-1a');
    expect(await at({ a: '10.0.96.31' })).toBe('SUCCESS');
    expect(disks()).toEqual([before.replace('96.30', '96.31')]);
  });
});

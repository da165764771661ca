import { DescribeSubnetsCommand } from '@aws-sdk/client-ec2';
import { unlessDenied } from './denial.js';
import { type Deployment, deployApp, OWN_APP } from './deploy-app.js';
import { interfacesOf, removeFreeInterfaces } from './interfaces.js';
import { keepHistory, type Life, membersOf, placeOf, step } from './life.js';
import { STATEFUL } from './names.js';
import { removeProtected } from './protection.js';
import type { StatefulWish } from './stateful-group.js';

/** Adds a `StatefulGroup` of four to the stack, shrinks it to three, protects it for a while, and removes it. `context` is the stack's. */
export async function shrinkStateful(life: Life, context: Deployment['context']): Promise<void> {
  const { clients, plane, stack, tags, folder, signal, trail, instanceType } = life;
  const { subnet, addresses } = await placeOf(life, 4);
  const { Subnets = [] } = await clients.ec2.send(new DescribeSubnetsCommand({ SubnetIds: [subnet] }));
  const { VpcId: vpc = '', AvailabilityZone: zone = '', CidrBlock: range = '' } = Subnets[0] ?? {};
  const deploy = (count: number, { isProtected = false } = {}) => {
    const wish: StatefulWish = {
      vpc,
      subnet,
      zone,
      range,
      instanceType,
      isProtected,
      addresses: addresses.slice(0, count),
    };
    return deployApp({
      ...{ app: OWN_APP, output: 'stateful.out', stack, tags, folder, signal },
      context: { ...context, ...(count > 0 && { [STATEFUL]: JSON.stringify(wish) }) },
    });
  };
  await unlessDenied(trail, `group ${STATEFUL}`, async () => {
    await step(life, 'stateful', 'a StatefulGroup with four members of etcd is deployed', () => deploy(4));
    const before = await membersOf(plane, STATEFUL);
    await step(life, 'stateful shrink', 'it is deployed with three', () => deploy(3));
    const after = await membersOf(plane, STATEFUL);
    trail.answers.membersAfterShrink = `${after.length} run, ${after.filter((it) => !before.includes(it)).length} new`;
    trail.answers.interfacesAfterShrink = (await interfacesOf(clients, stack, STATEFUL)).length;
    await step(life, 'protection', 'it is protected', () => deploy(3, { isProtected: true }));
    await removeProtected(life, () => deploy(0));
    await step(life, 'protection ends', 'it is deployed without its protection', () => deploy(3));
    await keepHistory(life, STATEFUL);
    // An interface that CloudFormation gave up on would keep the security group, and the pet's address.
    await removeFreeInterfaces(clients, stack, STATEFUL);
    await step(life, 'stateful removal', 'it is removed from the stack', () => deploy(0));
    await removeFreeInterfaces(clients, stack, STATEFUL);
  });
}

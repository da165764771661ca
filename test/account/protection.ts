import type { Belief } from './judge.js';
import { type Life, membersOf, step } from './life.js';
import { STATEFUL } from './names.js';
import { planeOf } from './plane.js';
import { stackOf } from './stacks.js';

const REFUSED = 'UPDATE_ROLLBACK_COMPLETE';

/** Deploys the app twice without its protected `StatefulGroup`. The second time shows whether the rollback has restored the list. */
export async function removeProtected(life: Life, deployWithout: () => Promise<void>): Promise<void> {
  const { clients, plane, stack, signal, trail } = life;
  const before = await membersOf(plane, STATEFUL);
  const statuses: (string | undefined)[] = [];
  await step(life, 'protected removal', 'the app is deployed twice without that group', async () => {
    for (const _ of [1, 2]) {
      await deployWithout().catch(() => signal.throwIfAborted());
      const found = await stackOf(clients.cloudformation, stack);
      statuses.push(found?.StackStatus);
    }
  });
  const kept = (await membersOf(plane, STATEFUL)).filter((it) => before.includes(it));
  trail.answers.protectedRemoval = `${statuses.join(', ')}; ${kept.length} members kept`;
}

/** An interrupted run can leave the group protected, and its stack could then not be deleted. */
export async function liftGroupProtection(stack: string): Promise<void> {
  const plane = await planeOf(stack, new AbortController().signal);
  const { Groups } = await plane.call('Group.List', {});
  if (!Groups.some(({ ID }) => ID === STATEFUL)) return;
  const { Spec } = await plane.call('Group.Inspect', { ID: STATEFUL });
  const Properties = Object(Spec.Properties);
  if (Properties.Protect === true)
    await plane.call('Group.CommitGroup', {
      Spec: { ID: STATEFUL, Properties: { ...Properties, Protect: false } },
    });
}

export const PROTECTION_BELIEF: Belief = {
  name: 'removal of a protected group',
  says: "a custom resource's failed Update rolls the stack back before its cleanup, and the next Update has the same old properties",
  source: 'CloudFormation User Guide, "Stack status codes"; our own model of a stack',
  observed: "the stack's status after two deployments without the group, and its running members",
  expected: { is: `${REFUSED}, ${REFUSED}; 3 members kept` },
  seen: ({ answers }) => answers.protectedRemoval,
};

import { type EC2Client, ModifyInstanceAttributeCommand } from '@aws-sdk/client-ec2';
import { terminateEc2Instances } from '../../lib/aws/ec2/terminate.js';
import { instanceId } from '../../lib/core/base/ids.js';
import type { Belief } from './judge.js';
import { type Life, membersOf, step, untilGone, whole } from './life.js';
import { ask } from './questions.js';

const REFUSED = 'refused for disableApiStop';

const protect = (ec2: EC2Client, InstanceId: string, Value: boolean) =>
  ec2.send(new ModifyInstanceAttributeCommand({ InstanceId, DisableApiStop: { Value } }));

/** The call also fails for a Spot instance and for one that is shutting down. If the protection stays, the termination says so. */
export async function liftProtection(ec2: EC2Client, instances: readonly string[]): Promise<void> {
  for (const id of instances) await protect(ec2, id, false).catch(() => undefined);
}

/** Protects an instance, terminates it as a pass does, and lifts the protection. */
export async function terminateProtected(ec2: EC2Client, id: string): Promise<string> {
  // An account that would not let the run lift the protection must refuse before it is set.
  await protect(ec2, id, false);
  try {
    await protect(ec2, id, true);
    const [outcome] = await terminateEc2Instances(ec2, [instanceId(id)]);
    if (outcome?.kind !== 'blocked') return String(outcome?.kind);
    return outcome.stopProtected ? REFUSED : outcome.reason;
  } finally {
    await liftProtection(ec2, [id]);
  }
}

export const askStopProtection = (life: Life): Promise<void> =>
  step(life, 'stop protection', 'an instance with stop protection is terminated', async () => {
    const [id = ''] = await membersOf(life.plane, 'web');
    await ask(life, 'stopProtection', () => terminateProtected(life.clients.ec2, id));
    if (life.trail.answers.stopProtection !== 'ending') return;
    await untilGone(life, 'web', id);
    await whole(life);
  });

export const STOP_PROTECTION_BELIEF: Belief = {
  name: 'stop protection',
  says: 'EC2 refuses to terminate an instance with stop protection, and names that attribute',
  source: 'EC2 User Guide, "Enable stop protection for your EC2 instances"',
  observed: 'TerminateInstances after ModifyInstanceAttribute',
  expected: { is: REFUSED },
  seen: ({ answers }) => answers.stopProtection,
};

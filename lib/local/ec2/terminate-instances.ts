import type { TerminateInstancesRequest, TerminateInstancesResult } from '@aws-sdk/client-ec2';
import type { Ec2Context } from './context.js';
import { invalidValue, refusal, wouldSucceed } from './errors.js';
import { named } from './filter-instances.js';
import { type InstanceItem, truth } from './instance-item.js';
import { stateOf } from './instance-shape.js';
import { isXen } from './instance-types.js';

/** EC2 API Reference, TerminateInstances: up to 1000 instances. */
const MOST_IDS = 1_000;

/**
 * Terminates instances idempotently. With one unknown ID, none is terminated. A protected instance fails the request
 * and spares all in its zone, while those in other zones are terminated (EC2 API Reference, TerminateInstances).
 */
export const terminateInstances =
  (context: Ec2Context) =>
  async (input: TerminateInstancesRequest): Promise<TerminateInstancesResult> => {
    const ids = input.InstanceIds ?? [];
    if (ids.length === 0) {
      throw refusal('MissingParameter', 'The request must contain the parameter InstanceId');
    }
    if (ids.length > MOST_IDS)
      throw invalidValue('instancesSet', `${ids.length} ids`, `At most ${MOST_IDS}.`);
    const time = context.clock.now() - context.faults.readAge('TerminateInstances');
    const items = named(context, ids, time).map(({ item }) => item);
    const parameters = { force: input.Force === true, skipsOs: input.SkipOsShutdown === true };
    // github.com/kubernetes/kops, pull request 17675, quotes this refusal.
    if (parameters.skipsOs && items.some(({ facts }) => isXen(facts.instanceType)))
      throw refusal('OperationNotPermitted', 'SkipOsShutdown is not supported on Xen instance types.');
    const guarded = items.filter((item) => isProtected(item));
    const closedZones = new Set(guarded.map(({ facts }) => facts.zone));
    if (input.DryRun && guarded.length === 0) throw wouldSucceed();
    const ending = input.DryRun ? [] : items.filter(({ facts }) => !closedZones.has(facts.zone));
    const changes = ending.map((item) => {
      const before = truth(item).state;
      context.lifecycle.end(item, 'api');
      context.lifecycle.hasten(item, parameters);
      return {
        InstanceId: item.facts.id,
        PreviousState: stateOf(before),
        CurrentState: stateOf(truth(item).state),
      };
    });
    const [first] = guarded;
    if (first) {
      throw refusal(
        'OperationNotPermitted',
        `The instance '${first.facts.id}' may not be terminated. Modify its 'disableApi${truth(first).protected === 'stop' ? 'Stop' : 'Termination'}' instance attribute and try again.`,
      );
    }
    return { TerminatingInstances: changes };
  };

/** Stop protection also prevents a termination (EC2 User Guide, "Enable stop protection for your EC2 instances"). */
const isProtected = (item: InstanceItem): boolean => {
  const { protected: isSet, state } = truth(item);
  return Boolean(isSet) && state !== 'shutting-down' && state !== 'terminated';
};

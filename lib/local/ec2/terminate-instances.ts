import type { TerminateInstancesRequest, TerminateInstancesResult } from '@aws-sdk/client-ec2';
import type { Ec2Context } from './context.js';
import { dryRunSucceededError, invalidValueError, refusal } from './errors.js';
import { instancesByIds } from './filter-instances.js';
import { currentInstanceVersion, type StoredInstance } from './instance-item.js';
import { toSdkInstanceState } from './instance-shape.js';
import { isXenInstanceType } from './instance-types.js';

/** EC2 API Reference, TerminateInstances: up to 1000 instances. */
const MAX_TERMINATE_IDS = 1_000;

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
    if (ids.length > MAX_TERMINATE_IDS)
      throw invalidValueError('instancesSet', `${ids.length} ids`, `At most ${MAX_TERMINATE_IDS}.`);
    const time = context.clock.now() - context.faults.readAge('TerminateInstances');
    const items = instancesByIds(context, ids, time).map(({ item }) => item);
    const parameters = { force: input.Force === true, skipsOs: input.SkipOsShutdown === true };
    // EC2 refuses `SkipOsShutdown` for Xen instance types. The error is quoted in github.com/kubernetes/kops, pull request 17675.
    if (parameters.skipsOs && items.some(({ facts }) => isXenInstanceType(facts.instanceType)))
      throw refusal('OperationNotPermitted', 'SkipOsShutdown is not supported on Xen instance types.');
    const guarded = items.filter((item) => isProtected(item));
    const closedZones = new Set(guarded.map(({ facts }) => facts.zone));
    if (input.DryRun && guarded.length === 0) throw dryRunSucceededError();
    const ending = input.DryRun ? [] : items.filter(({ facts }) => !closedZones.has(facts.zone));
    const changes = ending.map((item) => {
      const before = currentInstanceVersion(item).state;
      context.lifecycle.end(item, 'api');
      context.lifecycle.hasten(item, parameters);
      return {
        InstanceId: item.facts.id,
        PreviousState: toSdkInstanceState(before),
        CurrentState: toSdkInstanceState(currentInstanceVersion(item).state),
      };
    });
    const [first] = guarded;
    if (first) {
      throw refusal(
        'OperationNotPermitted',
        `The instance '${first.facts.id}' may not be terminated. Modify its 'disableApi${currentInstanceVersion(first).protected === 'stop' ? 'Stop' : 'Termination'}' instance attribute and try again.`,
      );
    }
    return { TerminatingInstances: changes };
  };

/**
 * Whether an instance is protected from termination. Stop protection also prevents one (EC2 User Guide, "Enable stop protection for
 * your EC2 instances").
 */
const isProtected = (item: StoredInstance): boolean => {
  const { protected: isSet, state } = currentInstanceVersion(item);
  return Boolean(isSet) && state !== 'shutting-down' && state !== 'terminated';
};

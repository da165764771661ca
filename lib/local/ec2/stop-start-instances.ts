import type {
  InstanceStateChange,
  StartInstancesRequest,
  StartInstancesResult,
  StopInstancesRequest,
  StopInstancesResult,
} from '@aws-sdk/client-ec2';
import type { InstanceState } from '../../core/member/instance.js';
import type { Ec2Context } from './context.js';
import { dryRunSucceededError, refusal } from './errors.js';
import { instancesByIds } from './filter-instances.js';
import { currentInstanceVersion, type StoredInstance } from './instance-item.js';
import { toSdkInstanceState } from './instance-shape.js';

/** Stops all instances or none, and accepts stopped ones (EC2 API Reference, StopInstances). */
export const stopInstances =
  (context: Ec2Context) =>
  async (input: StopInstancesRequest): Promise<StopInstancesResult> => {
    const items = inStates(
      context,
      'StopInstances',
      input.InstanceIds,
      ['running', 'stopping', 'stopped'],
      'stopped',
    );
    const spot = items.find(({ facts }) => facts.spotRequest !== undefined);
    if (spot) {
      throw refusal(
        'UnsupportedOperation',
        `You can't stop the Spot Instance '${spot.facts.id}' because it is associated with a one-time Spot Instance request.`,
      );
    }
    if (input.DryRun) throw dryRunSucceededError();
    return {
      StoppingInstances: items.map((item) =>
        changed(item, () => {
          if (currentInstanceVersion(item).state === 'running') context.lifecycle.stop(item);
        }),
      ),
    };
  };

/** Starts all instances or none, and accepts running ones (EC2 API Reference, StartInstances). */
export const startInstances =
  (context: Ec2Context) =>
  async (input: StartInstancesRequest): Promise<StartInstancesResult> => {
    const items = inStates(
      context,
      'StartInstances',
      input.InstanceIds,
      ['stopped', 'pending', 'running'],
      'started',
    );
    if (input.DryRun) throw dryRunSucceededError();
    const homeless = items.find(
      (item) => currentInstanceVersion(item).state === 'stopped' && !hasCapacityToStart(context, item),
    );
    if (homeless) {
      const { instanceType, zone } = homeless.facts;
      throw refusal(
        'InsufficientInstanceCapacity',
        `We currently do not have sufficient ${instanceType} capacity in the Availability Zone you requested (${zone}).`,
        500,
      );
    }
    return {
      StartingInstances: items.map((item) =>
        changed(item, () => {
          if (currentInstanceVersion(item).state === 'stopped') context.lifecycle.start(item);
        }),
      ),
    };
  };

/** Whether EC2 has capacity to start a stopped instance, which has released its own (EC2 User Guide, "Start an instance"). */
const hasCapacityToStart = ({ faults }: Ec2Context, { facts }: StoredInstance): boolean =>
  !faults.noCapacity({
    zone: facts.zone,
    subnet: facts.subnet,
    instanceType: facts.instanceType,
    market: 'on-demand',
  });

function inStates(
  context: Ec2Context,
  operation: string,
  ids: readonly string[] | undefined,
  states: readonly InstanceState[],
  participle: string,
): readonly StoredInstance[] {
  if (!ids || ids.length === 0) {
    throw refusal('MissingParameter', 'The request must contain the parameter InstanceId');
  }
  const time = context.clock.now() - context.faults.readAge(operation);
  const items = instancesByIds(context, ids, time).map(({ item }) => item);
  const wrong = items.find((item) => !states.includes(currentInstanceVersion(item).state));
  if (wrong) {
    throw refusal(
      'IncorrectInstanceState',
      `The instance '${wrong.facts.id}' is not in a state from which it can be ${participle}.`,
    );
  }
  return items;
}

const changed = (item: StoredInstance, change: () => void): InstanceStateChange => {
  const before = currentInstanceVersion(item).state;
  change();
  return {
    InstanceId: item.facts.id,
    PreviousState: toSdkInstanceState(before),
    CurrentState: toSdkInstanceState(currentInstanceVersion(item).state),
  };
};

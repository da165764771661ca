import type { AutoScalingGroup } from '@aws-sdk/client-auto-scaling';
import type { AsgAccount } from './asg-facts.js';

/** The tag that holds an Auto Scaling group's original settings during a move. */
const BEFORE_TAG = 'holdfast.before';

/**
 * The processes that would launch or terminate in response to the move. The others keep managing the remaining
 * instances.
 */
const FIGHTING = ['AlarmNotification', 'AZRebalance', 'InstanceRefresh', 'ScheduledActions'];

export interface AsgSettingsBeforeMove {
  /** The size in instances. */
  readonly size: number;
  readonly min: number;
  /** The Auto Scaling processes that the move has suspended, and must resume afterwards. */
  readonly suspended: readonly string[];
}

/** Formats the settings as a tag value, with only the characters that a tag value allows. */
const textOf = ({ size, min, suspended }: AsgSettingsBeforeMove): string =>
  [`size=${size}`, `min=${min}`, `suspended=${suspended.join('+')}`].join(' ');

/** The settings before the move, or `undefined` if no move has changed them. */
export const settingsBeforeMoveOf = ({ Tags = [] }: AutoScalingGroup): AsgSettingsBeforeMove | undefined => {
  const text = Tags.find(({ Key }) => Key === BEFORE_TAG)?.Value;
  const [, size, min, suspended] = /^size=(\d+) min=(\d+) suspended=(\S*)$/.exec(text ?? '') ?? [];
  if (size === undefined || min === undefined || suspended === undefined) return undefined;
  return { size: Number(size), min: Number(min), suspended: suspended.split('+').filter((it) => it !== '') };
};

/**
 * Returns the Auto Scaling group as it was before `prepareAsgForMove`, so that a document that is written during or after a move
 * has the original sizes.
 */
export const asgAsBeforeMove = (group: AutoScalingGroup, weight = 1): AutoScalingGroup => {
  const before = settingsBeforeMoveOf(group);
  if (before === undefined) return group;
  const { MaxSize = 0 } = group;
  // The saved size counts instances, so it is multiplied by the weight to give a desired capacity in units.
  const desired = before.size * weight;
  return {
    ...group,
    MinSize: Math.min(MaxSize, before.min),
    DesiredCapacity: Math.min(MaxSize, Math.max(before.min, desired)),
    SuspendedProcesses: group.SuspendedProcesses?.filter(
      ({ ProcessName = '' }) => !before.suspended.includes(ProcessName),
    ),
    Tags: group.Tags?.filter(({ Key }) => Key !== BEFORE_TAG),
  };
};

const tagOf = (name: string) => ({
  ResourceId: name,
  ResourceType: 'auto-scaling-group',
  Key: BEFORE_TAG,
  PropagateAtLaunch: false,
});

/**
 * Returns the size of an Auto Scaling group in instances. With weights, desired capacity counts units instead (API Reference,
 * `LaunchTemplateOverrides.WeightedCapacity`).
 */
export const asgSizeInInstances = ({ DesiredCapacity = 0, Instances = [] }: AutoScalingGroup): number =>
  Instances.some(({ WeightedCapacity }) => WeightedCapacity !== undefined)
    ? Instances.length
    : DesiredCapacity;

/** Records an Auto Scaling group's settings, then lets it shrink to zero. Safe to repeat. */
export async function prepareAsgForMove(
  { autoScaling }: AsgAccount,
  group: AutoScalingGroup,
): Promise<AsgSettingsBeforeMove> {
  const { CreateOrUpdateTagsCommand, SuspendProcessesCommand, UpdateAutoScalingGroupCommand } = await import(
    '@aws-sdk/client-auto-scaling'
  );
  const { AutoScalingGroupName = '', MinSize = 0, SuspendedProcesses = [] } = group;
  const suspended = FIGHTING.filter(
    (it) => !SuspendedProcesses.some(({ ProcessName }) => ProcessName === it),
  );
  const before = settingsBeforeMoveOf(group) ?? { size: asgSizeInInstances(group), min: MinSize, suspended };
  if (settingsBeforeMoveOf(group) === undefined) {
    const tag = { ...tagOf(AutoScalingGroupName), Value: textOf(before) };
    await autoScaling.send(new CreateOrUpdateTagsCommand({ Tags: [tag] }));
  }
  if (suspended.length > 0)
    await autoScaling.send(
      new SuspendProcessesCommand({ AutoScalingGroupName, ScalingProcesses: suspended }),
    );
  // DetachInstances refuses to go below the minimum.
  if (MinSize > 0)
    await autoScaling.send(new UpdateAutoScalingGroupCommand({ AutoScalingGroupName, MinSize: 0 }));
  return before;
}

/**
 * Restores the minimum and the processes that the Auto Scaling group had before `prepareAsgForMove`. AWS then launches instances up
 * to the minimum (API Reference, `UpdateAutoScalingGroup`). Safe to repeat.
 */
export async function restoreAsgSettings(
  { autoScaling }: AsgAccount,
  group: AutoScalingGroup,
): Promise<void> {
  const { DeleteTagsCommand, ResumeProcessesCommand, UpdateAutoScalingGroupCommand } = await import(
    '@aws-sdk/client-auto-scaling'
  );
  const { AutoScalingGroupName = '' } = group;
  const before = settingsBeforeMoveOf(group);
  if (before === undefined) return;
  await autoScaling.send(new UpdateAutoScalingGroupCommand({ AutoScalingGroupName, MinSize: before.min }));
  if (before.suspended.length > 0)
    await autoScaling.send(
      new ResumeProcessesCommand({ AutoScalingGroupName, ScalingProcesses: [...before.suspended] }),
    );
  await autoScaling.send(new DeleteTagsCommand({ Tags: [tagOf(AutoScalingGroupName)] }));
}

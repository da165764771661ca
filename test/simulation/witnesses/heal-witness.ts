import { parseDuration } from '../../../lib/core/base/duration.js';
import type { Json } from '../../../lib/core/base/json.js';
import { INSTANCE_TYPES } from '../../../lib/local/ec2/instance-types.js';
import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';
import type { Story } from '../generators/story.js';
import { allowanceOf, propertiesOf, rolledSize } from './budget.js';
import { DESCRIBE_MS, type Described, NOTICED_MS } from './described.js';

/** The longest back-off, and the time to boot. */
const HEALED_MS = 20 * 60_000;

const isOfAccount = ({ kind }: FaultRule): boolean =>
  ['deleted', 'type-refuses-image', 'vcpu-quota'].includes(kind);

interface Candidate {
  readonly name: string;
  /** Everything that it names exists, and its image boots on its type. */
  readonly isValid: boolean;
  /** It also fits the quota. */
  readonly works: boolean;
}

const vcpusOf = (type: string): number => INSTANCE_TYPES.get(type)?.vcpus ?? 0;

/** What EC2 would do with each launch that a document permits, by the cloud's own records. */
const candidatesOf = (
  { cloud }: Described,
  rules: readonly FaultRule[],
  properties: Json,
): readonly Candidate[] => {
  const {
    RunInstancesInput: run,
    Subnets,
    InstanceTypes = [run.InstanceType],
    ImageIds,
    TargetGroupARNs = [],
  } = Object(properties).Instance.Properties;
  const used = cloud.ec2
    .instances()
    .reduce(
      (sum, { state, instanceType }) =>
        sum + (state === 'pending' || state === 'running' ? vcpusOf(instanceType) : 0),
      0,
    );
  const broken = cloud.ec2.world().images.filter(({ checksEndAs }) => checksEndAs !== undefined);
  const shared = [
    run.KeyName,
    run.IamInstanceProfile.Name,
    run.BlockDeviceMappings[0].Ebs.KmsKeyId,
    ...TargetGroupARNs,
  ];
  return InstanceTypes.flatMap((type: string) =>
    Subnets.map((subnet: string): Candidate => {
      const needs = [
        ...shared,
        subnet,
        run.ImageId ?? ImageIds[INSTANCE_TYPES.get(type)?.architecture ?? ''],
      ];
      const isValid =
        !broken.some(({ id }) => needs.includes(id)) &&
        !rules.some(
          (rule) =>
            (rule.kind === 'deleted' && needs.includes(rule.id)) ||
            (rule.kind === 'type-refuses-image' && rule.instanceType === type),
        );
      const fits = rules.every((rule) => rule.kind !== 'vcpu-quota' || used + vcpusOf(type) <= rule.vcpus);
      return { name: `${type} in ${subnet}`, isValid, works: isValid && fits };
    }),
  );
};

/** A group that a permitted candidate could fill does not stay below its size (docs/internals/protocol/orders.md#failed-launches). */
export const checkHealing = (described: Described, story: Story, rules: readonly FaultRule[]): void => {
  const { name, plane, group, properties, view, members, truth, isCalm, lasted, check } = described;
  const { HealthTimeout, OnFailure, MaintenanceWindows } = Object(properties).Updating;
  const { Status = 'succeeded', Failure } = view.Rollout ?? {};
  const declared = candidatesOf(described, rules, properties);
  const steady =
    group.steady &&
    candidatesOf(described, rules, propertiesOf(plane.table, { ...group, ...group.steady, id: group.id }));
  const isHeld = ['paused', 'failed', 'stopped'].includes(Status);
  // Under `OnFailure: continue`, a revision that fails keeps its places.
  const fallsBack =
    isHeld || (Status === 'running' && (OnFailure !== 'continue' || declared.some(({ isValid }) => isValid)));
  const permitted = [
    ...(isHeld && steady && Failure !== undefined ? [] : declared),
    ...(fallsBack ? (steady ?? []) : []),
  ];
  const working = permitted.find(({ works }) => works);
  const size = Math.min(
    allowanceOf(properties).size,
    ['running', 'rolling-back'].includes(Status) ? rolledSize(properties, group) : Number.POSITIVE_INFINITY,
  );
  const inService = members.filter(({ id }) => truth.isAvailable(id)).length;
  const failingImages = rules.filter((rule) => rule.kind === 'deleted' && rule.id.startsWith('ami-')).length;
  if (working !== undefined && inService < size && isCalm && rules.every(isOfAccount))
    check(
      'heal',
      lasted(`down ${group.configHash}`, true) <=
        HEALED_MS + failingImages * (parseDuration(HealthTimeout) ?? 0),
      () =>
        `${name}: ${inService} of ${size} in service, and ${working.name} works; ${group.status.reasons.join('; ')}`,
    );
  if (
    story.steps.some((step) => 'asTeam' in step) &&
    Object(properties).Instance.Properties.Tags.Version !== '0'
  )
    check(
      'heal',
      members.every(({ instanceProfile }) => instanceProfile?.endsWith('/app-2')),
      () => `${name}: it has grown from a revision that its team may not use`,
    );
  // Nothing but their age or a delayed rollout ends the members of such a story.
  const isVoluntary = 'Lifetime' in Object(properties) || MaintenanceWindows !== undefined;
  if (isVoluntary && !declared.some(({ isValid }) => isValid))
    check(
      'heal',
      inService >= size,
      () => `${name}: a healthy member was given up, and no successor can be launched`,
    );
  if (story.steps.every((step) => step.do !== 'fault' || isOfAccount(step.rule)))
    checkRollout(described, declared, members.length < size);
};

/** A revision with a candidate that has been valid since its commit has no failure, and gets an empty place at once if that fits. */
const checkRollout = (
  { name, plane, group, truth, now, lasted, check }: Described,
  declared: readonly Candidate[],
  hasEmptyPlace: boolean,
): void => {
  const { rollout, configHash } = group;
  if (rollout === undefined || rollout.isRollback || rollout.configHash !== configHash) return;
  const throughout = (key: 'isValid' | 'works'): boolean =>
    declared
      .map((it) => lasted(`${rollout.id} ${it.name} ${key}`, it[key]))
      .some((ms) => ms >= Math.max(0, now - rollout.startedAt - DESCRIBE_MS));
  if (throughout('isValid'))
    check(
      'heal',
      rollout.failures === 0,
      () => `${name}: a valid revision has failed: ${rollout.lastFailure?.why}`,
    );
  const wasLaunched = truth
    .shown(plane.stack, group.id, Number.POSITIVE_INFINITY)
    .some(({ tagsAtLaunch }) => tagsAtLaunch['infrakit.config.hash'] === configHash);
  if (throughout('works'))
    check(
      'heal',
      lasted(`${rollout.id} waits`, hasEmptyPlace && !wasLaunched) <= NOTICED_MS,
      () =>
        `${name}: revision ${rollout.to} works, and has not got an empty place; ${group.status.reasons.join('; ')}`,
    );
};

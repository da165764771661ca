import { flattenProperties } from '../../core/access/document-keys.js';
import { contentHash } from '../../core/base/content-hash.js';
import { InvalidInputError, NotFoundError, NotSignedError, RefusedError } from '../../core/base/errors.js';
import { groupId, instanceId, logicalId, orderId } from '../../core/base/ids.js';
import type { Json, JsonObject } from '../../core/base/json.js';
import type { InstanceDescription } from '../../core/member/instance.js';
import {
  BOOTSTRAP_CONFIG_HASH,
  CONFIG_HASH_TAG,
  GROUP_TAG,
  LOGICAL_ID_TAG,
  RESERVED_TAGS,
} from '../../core/member/tags.js';
import type { ValuesResolvedAtCommit } from '../../core/spec/group-spec.js';
import { poolsToValidate } from '../../core/spec/instance-types.js';
import { formatThousands } from '../../core/text/in-figures.js';
import { jsonBytes } from '../../core/text/shorten.js';
import {
  cliArgumentsToPreserveVolume,
  deletedOnTerminationText,
  mappingsDeletedOnTermination,
} from '../../core/volumes/delete-on-termination.js';
import type { ApiParams, ApiResult } from '../api-types.js';
import { uncachedDryRunFindings } from '../commit/check/check-launches.js';
import { requireSnapshotsAllowedForTeam, teamProfileRefusal } from '../require-team.js';
import type { Runtime } from '../runtime.js';
import { MAX_RESPONSE_BYTES } from './fit-response.js';

const requireValid = (runtime: Runtime, properties: Json): void => {
  const issues = runtime.parser.instanceProperties(properties);
  if (issues.length > 0) throw new InvalidInputError(issues);
};

/** Validates against the schema, then with an EC2 dry run for each subnet and instance type, as for a new group. */
export const validateInstance = async (
  runtime: Runtime,
  { Properties }: ApiParams<'Instance.Validate'>,
): Promise<ApiResult<'Instance.Validate'>> => {
  requireValid(runtime, Properties);
  const pins = await runtime.pins.resolve(Properties);
  const warnings: string[] = [];
  for (const pools of poolsToValidate(pins, runtime.parser.pools(Properties, pins))) {
    const request = launchRequestWithoutFlavor(runtime, 'example', Properties, pins, pools[0]?.instanceType);
    const { issues = [], warnings: inconclusive = [] } = await uncachedDryRunFindings(runtime, {
      request,
      pools,
    });
    if (issues.length > 0) throw new InvalidInputError(issues.map(({ message }) => ({ path: '', message })));
    warnings.push(...inconclusive);
  }
  return { Valid: true, Warnings: warnings };
};

/** The launch request for these properties, without a flavor. */
const launchRequestWithoutFlavor = (
  runtime: Runtime,
  group: string,
  properties: Json,
  pins: ValuesResolvedAtCommit = { images: {}, subnets: [] },
  instanceType?: string,
): JsonObject =>
  runtime.instances.render({
    group: groupId(group),
    properties,
    pins,
    configHash: BOOTSTRAP_CONFIG_HASH,
    tags: {},
    init: '',
    instanceType,
  });

/** Launches one instance manually, for an unwatched group. A watched group launches its own. */
export const requestSingleLaunch = async (
  runtime: Runtime,
  params: ApiParams<'Instance.Provision'>,
): Promise<ApiResult<'Instance.Provision'>> => {
  if (runtime.signers !== undefined && runtime.unsigned === undefined)
    throw new NotSignedError('an instance by hand is in no document that could be signed: commit a group');
  const group = params.Tags[GROUP_TAG];
  requireValid(runtime, params.Properties);
  if (group === undefined) {
    throw new InvalidInputError([
      {
        path: `Tags.${GROUP_TAG}`,
        message: 'name the group that the instance is for; it must not be watched',
      },
    ]);
  }
  if (runtime.team !== undefined) {
    const request = launchRequestWithoutFlavor(runtime, group, params.Properties);
    const refusal = teamProfileRefusal(runtime.team, request);
    if (refusal !== undefined) throw refusal;
    await requireSnapshotsAllowedForTeam(
      runtime,
      runtime.team,
      flattenProperties({ Instance: { Properties: { RunInstancesInput: request } } }),
    );
  }
  const record = await runtime.store.read(groupId(group));
  if (record !== undefined && record.watch !== 'free' && record.watch !== 'destroyed') {
    throw new RefusedError(
      `group "${group}" is ${record.watch}: it launches its own instances; scale it instead`,
    );
  }
  await requireBelowLimit(runtime);
  return (await runtime.functions.call('reconcile', {
    provision: params,
  })) as ApiResult<'Instance.Provision'>;
};

/**
 * Refuses a manual launch once the fleet has `limits.instances` instances. It counts the existing instances, whereas a commit
 * checks the same limit against the declared sizes.
 */
const requireBelowLimit = async ({ limits, instances }: Runtime): Promise<void> => {
  const most = limits?.instances;
  if (most === undefined) return;
  const there = (await instances.fleet()).length;
  if (there >= most)
    throw new RefusedError(
      `${formatThousands(there)} instances are there, and this control plane allows ${formatThousands(most)} (limits.instances)`,
    );
};

/**
 * Runs `Instance.Provision` in the `reconcile` function. The client token derives from the request ID, if there is one, so a retry
 * launches nothing more.
 */
export const launchSingleInstance = async (
  runtime: Runtime,
  params: ApiParams<'Instance.Provision'>,
): Promise<ApiResult<'Instance.Provision'>> => {
  const group = groupId(params.Tags[GROUP_TAG] ?? '');
  const tags = Object.fromEntries(
    Object.entries(params.Tags).filter(([key]) => !RESERVED_TAGS.includes(key)),
  );
  const slot = params.LogicalID ?? params.Tags[LOGICAL_ID_TAG];
  const pins = await runtime.pins.resolve(params.Properties);
  const request = runtime.instances.render({
    group,
    properties: params.Properties,
    pins,
    configHash: params.Tags[CONFIG_HASH_TAG] ?? BOOTSTRAP_CONFIG_HASH,
    tags,
    init: params.Init ?? '',
    ...(slot === undefined ? {} : { slot: logicalId(slot) }),
  });
  const seed = params.RequestId ?? runtime.random.id();
  const token = orderId(contentHash({ provision: seed, group }).slice(0, 32));
  const instanceType = runtime.parser.pools(params.Properties, pins)[0]?.instanceType;
  const [launched] = await runtime.instances.launch({
    token,
    request,
    count: 1,
    ...(instanceType && { instanceType }),
  });
  if (launched === undefined) throw new RefusedError('EC2 started no instance');
  return { ID: launched.id };
};

export const requestSingleTerminations = async (
  runtime: Runtime,
  params: ApiParams<'Instance.Destroy'>,
): Promise<ApiResult<'Instance.Destroy'>> => {
  for (const id of params.IDs) {
    const found = await runtime.store.findInstance(instanceId(id));
    const group = found === undefined ? undefined : await runtime.store.read(found.group);
    if (found === undefined || found.record.goneAt !== undefined || group === undefined) continue;
    if (group.watch !== 'free' && group.watch !== 'destroyed') {
      throw new RefusedError(
        `"${id}" is a member of group "${found.group}": use group destroy-instance, which drains it and keeps the budget`,
      );
    }
  }
  return (await runtime.functions.call('reconcile', {
    destroy: params.IDs,
  })) as ApiResult<'Instance.Destroy'>;
};

/** Runs `Instance.Destroy` in the `reconcile` function. It terminates only instances of this stack whose group is not watched. */
export const terminateSingleInstances = async (
  runtime: Runtime,
  ids: readonly string[],
): Promise<ApiResult<'Instance.Destroy'>> => {
  const described = await runtime.instances.byIds(ids.map(instanceId));
  const unknown = ids.filter((id) => !described.some((instance) => instance.id === id));
  if (unknown.length > 0) throw new NotFoundError(`no instance "${unknown.join('", "')}"`);
  const foreign = described.filter((instance) => instance.tags['holdfast.stack'] !== runtime.stack);
  if (foreign.length > 0)
    throw new RefusedError(
      `"${foreign.map((instance) => instance.id).join('", "')}" does not belong to "${runtime.stack}"`,
    );
  for (const instance of described) {
    const group = await runtime.store.read(groupId(instance.tags[GROUP_TAG] ?? ''));
    if (group !== undefined && group.watch !== 'free' && group.watch !== 'destroyed') {
      throw new RefusedError(
        `"${instance.id}" carries the tag of watched group "${group.id}": use group destroy-instance`,
      );
    }
    await requireVolumesStay(runtime, instance);
  }
  const outcomes = await runtime.instances.terminate(described.map((instance) => instance.id));
  const blocked = outcomes.find((outcome) => outcome.kind === 'blocked' || outcome.kind === 'later');
  if (blocked !== undefined && 'reason' in blocked)
    throw new RefusedError(`"${blocked.id}": ${blocked.reason}`);
  return { Destroyed: outcomes.filter((outcome) => outcome.kind === 'ending').map((outcome) => outcome.id) };
};

/**
 * Refuses a termination that would delete a persistent volume. Holdfast clears `DeleteOnTermination` only in the groups that it
 * manages, and this instance's group is not one of them.
 */
const requireVolumesStay = async ({ volumes }: Runtime, instance: InstanceDescription): Promise<void> => {
  if (instance.deletedOnTermination === undefined) return;
  const [mapping] = mappingsDeletedOnTermination(
    instance,
    await volumes.kept(groupId(instance.tags[GROUP_TAG] ?? '')),
  );
  if (mapping !== undefined)
    throw new RefusedError(
      `${deletedOnTerminationText(instance.id, mapping)}; first run: aws ec2 ${cliArgumentsToPreserveVolume(instance.id, mapping.device)}`,
    );
};

export const describeFleetInstances = async (
  runtime: Runtime,
  { Tags, Properties, Limit, After }: ApiParams<'Instance.DescribeInstances'>,
): Promise<ApiResult<'Instance.DescribeInstances'>> => {
  const wanted = Object.entries(Tags ?? {});
  const all = await runtime.instances.fleet();
  const matching = all.filter((instance) => wanted.every(([key, value]) => instance.tags[key] === value));
  const views = matching.map((instance) => viewOf(instance, Properties ?? false));
  return Limit === undefined && After === undefined ? { Instances: views } : pageOf(views, Limit, After);
};

/** The maximum size of a page of instances. It leaves space for the rest of the response. */
const PAGE_BYTES = MAX_RESPONSE_BYTES - 100_000;

const pageOf = (
  views: ApiResult<'Instance.DescribeInstances'>['Instances'],
  limit = Number.POSITIVE_INFINITY,
  after = '',
): ApiResult<'Instance.DescribeInstances'> => {
  const rest = views.filter(({ ID }) => ID > after).sort((a, b) => (a.ID < b.ID ? -1 : 1));
  let bytes = 0;
  const end = rest.findIndex((view, index) => {
    bytes += jsonBytes(view) + 1;
    return index >= limit || bytes > PAGE_BYTES;
  });
  return end < 0 ? { Instances: rest } : { Instances: rest.slice(0, end), Next: rest[end - 1]?.ID };
};

const viewOf = (instance: InstanceDescription, properties: boolean) => ({
  ID: instance.id,
  ...(instance.tags[LOGICAL_ID_TAG] === undefined ? {} : { LogicalID: instance.tags[LOGICAL_ID_TAG] }),
  State: instance.state,
  Tags: instance.tags,
  ...(properties ? { Properties: factsOf(instance) } : {}),
});

const factsOf = ({ zone, subnet, instanceType, privateIp, imageId, launchedAt }: InstanceDescription) => ({
  LaunchTime: new Date(launchedAt).toISOString(),
  ...(zone === undefined ? {} : { AvailabilityZone: zone }),
  ...(subnet === undefined ? {} : { SubnetId: subnet }),
  ...(instanceType === undefined ? {} : { InstanceType: instanceType }),
  ...(privateIp === undefined ? {} : { PrivateIpAddress: privateIp }),
  ...(imageId === undefined ? {} : { ImageId: imageId }),
});

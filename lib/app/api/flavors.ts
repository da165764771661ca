import { InvalidInputError, NotFoundError } from '../../core/base/errors.js';
import { groupId, logicalId } from '../../core/base/ids.js';
import type { Json } from '../../core/base/json.js';
import { runnableScriptText } from '../../core/spec/boot-text.js';
import type { Allocation } from '../../core/spec/group-spec.js';
import { truncatedListText } from '../../core/text/first-of.js';
import { quotedValue } from '../../core/text/schema-issues.js';
import type { Flavor } from '../../ports/flavor.js';
import type { ApiParams, ApiResult } from '../api-types.js';
import { requireGroupPlanCurrent } from '../commit/require-planned.js';
import { buildFlavorContext, checkFlavorHealth, toFlavorMember } from '../health/ask-flavor.js';
import { clusterPathIfGroupCanFound, markClusterLostIfAllTerminated } from '../health/ended-cluster.js';
import { COMMAND_OVERDUE_MS } from '../health/late-answers.js';
import { otherGroupsInCluster } from '../health/neighbours.js';
import { loadUserHealthCheckScope } from '../health/own-check.js';
import { runtimeForGroup } from '../instance-plugins/runtime-for.js';
import { loadRevision } from '../load-revision.js';
import { prepareMissingPluginOutputs } from '../plugin-pins.js';
import type { Runtime } from '../runtime.js';
import { clusterReport, postgresGaugesView } from '../views/cluster-report.js';
import { overrideBreakerForRepairs } from './lifecycle.js';
import { groupsSharingClusterData } from './partners.js';
import {
  loadCluster,
  readRecoveryProgress,
  requireClusterOperation,
  requireRunningMember,
} from './recover.js';
import { requireGroupIdConfirmation, requireKnownGroup } from './require-group.js';
import { survivorViews, whyClusterUnrecoverable } from './survivors.js';

const flavorNamed = (runtime: Runtime, name: string): Flavor => {
  const flavor = runtime.flavors.find(name);
  if (flavor === undefined)
    throw new NotFoundError(
      `no flavor ${quotedValue(name)}; known: ${[...runtime.flavors.known, ...runtime.plugins.names].join(', ')}`,
    );
  return flavor;
};

const validatedFlavor = async (
  runtime: Runtime,
  params: { Plugin: string; Properties: Json; Allocation: Json },
): Promise<[Flavor, Allocation]> => {
  const flavor = flavorNamed(runtime, params.Plugin);
  const allocation = runtime.parser.allocation(params.Allocation);
  if (!allocation.ok) throw new InvalidInputError(allocation.issues);
  const issues = flavor.validate(params.Properties, allocation.value);
  if (issues.length > 0) throw new InvalidInputError(issues);
  for (const { plugin, properties } of flavor.plugins?.(params.Properties) ?? [])
    await runtime.plugins.validate({ plugin, properties }, allocation.value);
  return [flavor, allocation.value];
};

export const validateFlavor = async (
  runtime: Runtime,
  params: ApiParams<'Flavor.Validate'>,
): Promise<ApiResult<'Flavor.Validate'>> => {
  const [{ experimental }] = await validatedFlavor(runtime, params);
  return { Valid: true, ...(experimental === undefined ? {} : { Experimental: experimental }) };
};

export const prepareFlavor = async (
  runtime: Runtime,
  params: ApiParams<'Flavor.Prepare'>,
): Promise<ApiResult<'Flavor.Prepare'>> => {
  const [flavor, allocation] = await validatedFlavor(runtime, params);
  const slot = params.LogicalID === undefined ? undefined : logicalId(params.LogicalID);
  const spec = {
    id: groupId(params.Group ?? 'example'),
    allocation,
    flavor: { plugin: flavor.name, properties: params.Properties },
    instance: { plugin: '', properties: {} },
  };
  const pins = { prepared: await prepareMissingPluginOutputs(runtime, spec, slot) };
  const context = buildFlavorContext(runtime, { spec, pins });
  const prepared = flavor.prepare(params.Properties, context, slot);
  return { Init: runnableScriptText(prepared.init), Tags: prepared.tags };
};

/** Runs the flavor's health check now, and stores nothing. */
export const runFlavorHealthCheck = async (
  given: Runtime,
  params: ApiParams<'Flavor.Healthy'>,
): Promise<ApiResult<'Flavor.Healthy'>> => {
  const record = await requireKnownGroup(given, params.ID);
  const revision = await loadRevision(given, record);
  const runtime = runtimeForGroup(given, revision.spec);
  const all = (await runtime.store.instances(record.id)).filter(
    (member) => member.goneAt === undefined && member.warm === undefined,
  );
  const { Instances: named } = params;
  const nonMembers = (named ?? []).filter((id) => !all.some((member) => member.id === id));
  if (nonMembers.length > 0) {
    const known =
      truncatedListText(
        all.map((member) => member.id),
        20,
      ) || 'none';
    const who = nonMembers.map((id) => `"${id}"`).join(', ');
    throw new NotFoundError(`no member ${who} of group "${params.ID}"; its members: ${known}`);
  }
  const members = named === undefined ? all : all.filter((member) => named.includes(member.id));
  const flavor = flavorNamed(runtime, revision.spec.flavor.plugin);
  const { reports, ...answers } = await checkFlavorHealth(
    { ...runtime, waitMs: COMMAND_OVERDUE_MS },
    flavor,
    revision,
    all.map(
      toFlavorMember(revision, undefined, await loadUserHealthCheckScope(runtime, revision, all, record)),
    ),
    record.status.current,
  );
  const cluster = await markClusterLostIfAllTerminated(runtime, revision, all, answers, record);
  const NoRecovery =
    cluster?.kind === 'lost' && !cluster.allEnded && whyClusterUnrecoverable(flavor, revision);
  const OtherGroups =
    cluster?.kind === 'lost' && cluster.allEnded
      ? await otherGroupsInCluster(runtime, record.id, revision)
      : (await groupsSharingClusterData({ runtime, group: record, revision })).map(({ id }) => id);
  return {
    Instances: members.map((member) => {
      const report = reports.get(member.id);
      return {
        ID: member.id,
        Health: report?.health ?? 'unknown',
        Reason: report?.reason ?? 'not checked',
        ...(report?.output === undefined ? {} : { Output: report.output }),
        ...(report?.gauges && postgresGaugesView(report.gauges)),
      };
    }),
    ...(cluster === undefined
      ? {}
      : {
          Cluster: {
            ...clusterReport(cluster),
            ...(revision.quorum?.leader && { ByLeader: true }),
            ...(revision.quorum?.sharded && { Sharded: true }),
            ...(NoRecovery && { NoRecovery }),
          },
        }),
    ...(cluster?.kind === 'lost' ? { Survivors: survivorViews(all, answers, record.volumes) } : {}),
    ...(cluster?.kind === 'lost' && cluster.reporters && { Reporters: cluster.reporters }),
    ...(cluster?.kind === 'unreadable' && answers.answered.size > 0 && { Answered: [...answers.answered] }),
    ...(OtherGroups.length > 0 && { OtherGroups }),
  };
};

/**
 * Validates a request to recover a cluster, to fail early, and passes it to the Lambda function `reconcile`. That function checks
 * that the quorum is lost, right before it recovers.
 */
export const requestClusterRecovery = async (
  runtime: Runtime,
  { BasedOn, ...params }: ApiParams<'Flavor.Recover'>,
): Promise<ApiResult<'Flavor.Recover'>> => {
  const { ID, Instance } = params;
  requireGroupIdConfirmation(params, 'its cluster is recreated');
  const cluster = await loadCluster(runtime, ID);
  if (params.Resume !== undefined) return readRecoveryProgress(cluster, Instance, params.Resume);
  requireGroupPlanCurrent(BasedOn, cluster.group);
  // Any flavor can found a new cluster once all members are gone, even without `recover`.
  if (clusterPathIfGroupCanFound(runtime, cluster.revision) === undefined)
    requireClusterOperation(cluster, 'recover');
  requireRunningMember(cluster, Instance);
  const result = (await runtime.functions.call('reconcile', {
    recover: params,
  })) as ApiResult<'Flavor.Recover'>;
  const { group, revision } = cluster;
  const failing = result.AllEnded ? await otherGroupsInCluster(runtime, group.id, revision) : [];
  // A recovery makes all other members fail at once, as intended. The circuit breaker, which stops repairs when many members fail,
  // is overridden so that they are still replaced.
  for (const id of [ID, ...failing]) await overrideBreakerForRepairs(runtime, id, 'the recovery');
  return result;
};

export const requestTokenRotation = async (
  runtime: Runtime,
  params: ApiParams<'Flavor.RotateTokens'>,
): Promise<ApiResult<'Flavor.RotateTokens'>> => {
  requireClusterOperation(await loadCluster(runtime, params.ID), 'rotate');
  return (await runtime.functions.call('reconcile', { rotate: params })) as ApiResult<'Flavor.RotateTokens'>;
};

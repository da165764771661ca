import { InvalidInputError, NotFoundError } from '../../core/base/errors.js';
import { groupId, logicalId } from '../../core/base/ids.js';
import type { Json } from '../../core/base/json.js';
import { bootText } from '../../core/spec/boot-text.js';
import type { Allocation } from '../../core/spec/group-spec.js';
import { firstOf } from '../../core/text/first-of.js';
import { quoted } from '../../core/text/schema-issues.js';
import type { Flavor } from '../../ports/flavor.js';
import type { Params, Result } from '../api-types.js';
import { requirePlannedGroup } from '../commit/require-planned.js';
import { askFlavor, asMemberOf, flavorContext } from '../health/ask-flavor.js';
import { foundingPath, viewWhenAllEnded } from '../health/ended-cluster.js';
import { OVERDUE_MS } from '../health/late-answers.js';
import { neighboursOf } from '../health/neighbours.js';
import { ownCheckFor } from '../health/own-check.js';
import { runtimeFor } from '../instance-plugins/runtime-for.js';
import { loadRevision } from '../load-revision.js';
import { preparedNow } from '../plugin-pins.js';
import type { Runtime } from '../runtime.js';
import { clusterReport, gaugesView } from '../views/cluster-report.js';
import { allowRepairs } from './lifecycle.js';
import { partnersOf } from './partners.js';
import { clusterOf, clusterOperation, readRecovery, survivorOf } from './recover.js';
import { knownGroup, requireIdRepeated } from './require-group.js';
import { survivorViews, whyNoRecovery } from './survivors.js';

const flavorNamed = (runtime: Runtime, name: string): Flavor => {
  const flavor = runtime.flavors.find(name);
  if (flavor === undefined)
    throw new NotFoundError(
      `no flavor ${quoted(name)}; known: ${[...runtime.flavors.known, ...runtime.plugins.names].join(', ')}`,
    );
  return flavor;
};

const checked = async (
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
  params: Params<'Flavor.Validate'>,
): Promise<Result<'Flavor.Validate'>> => {
  const [{ experimental }] = await checked(runtime, params);
  return { Valid: true, ...(experimental === undefined ? {} : { Experimental: experimental }) };
};

export const prepareFlavor = async (
  runtime: Runtime,
  params: Params<'Flavor.Prepare'>,
): Promise<Result<'Flavor.Prepare'>> => {
  const [flavor, allocation] = await checked(runtime, params);
  const slot = params.LogicalID === undefined ? undefined : logicalId(params.LogicalID);
  const spec = {
    id: groupId(params.Group ?? 'example'),
    allocation,
    flavor: { plugin: flavor.name, properties: params.Properties },
    instance: { plugin: '', properties: {} },
  };
  const pins = { prepared: await preparedNow(runtime, spec, slot) };
  const context = flavorContext(runtime, { spec, pins });
  const prepared = flavor.prepare(params.Properties, context, slot);
  return { Init: bootText(prepared.init), Tags: prepared.tags };
};

/** Runs the flavor's health check now, and stores nothing. */
export const healthyMembers = async (
  given: Runtime,
  params: Params<'Flavor.Healthy'>,
): Promise<Result<'Flavor.Healthy'>> => {
  const record = await knownGroup(given, params.ID);
  const revision = await loadRevision(given, record);
  const runtime = runtimeFor(given, revision.spec);
  const all = (await runtime.store.instances(record.id)).filter(
    (member) => member.goneAt === undefined && member.warm === undefined,
  );
  const { Instances: named } = params;
  const nonMembers = (named ?? []).filter((id) => !all.some((member) => member.id === id));
  if (nonMembers.length > 0) {
    const known =
      firstOf(
        all.map((member) => member.id),
        20,
      ) || 'none';
    const who = nonMembers.map((id) => `"${id}"`).join(', ');
    throw new NotFoundError(`no member ${who} of group "${params.ID}"; its members: ${known}`);
  }
  const members = named === undefined ? all : all.filter((member) => named.includes(member.id));
  const flavor = flavorNamed(runtime, revision.spec.flavor.plugin);
  const { reports, ...answers } = await askFlavor(
    { ...runtime, waitMs: OVERDUE_MS },
    flavor,
    revision,
    all.map(asMemberOf(revision, undefined, await ownCheckFor(runtime, revision, all, record))),
    record.status.current,
  );
  const cluster = await viewWhenAllEnded(runtime, revision, all, answers, record);
  const NoRecovery = cluster?.kind === 'lost' && !cluster.allEnded && whyNoRecovery(flavor, revision);
  const OtherGroups =
    cluster?.kind === 'lost' && cluster.allEnded
      ? await neighboursOf(runtime, record.id, revision)
      : (await partnersOf({ runtime, group: record, revision })).map(({ id }) => id);
  return {
    Instances: members.map((member) => {
      const report = reports.get(member.id);
      return {
        ID: member.id,
        Health: report?.health ?? 'unknown',
        Reason: report?.reason ?? 'not checked',
        ...(report?.output === undefined ? {} : { Output: report.output }),
        ...(report?.gauges && gaugesView(report.gauges)),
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

/** Validates the request here, to fail early. `reconcile` checks that the quorum is lost, right before it recovers. */
export const recover = async (
  runtime: Runtime,
  { BasedOn, ...params }: Params<'Flavor.Recover'>,
): Promise<Result<'Flavor.Recover'>> => {
  const { ID, Instance } = params;
  requireIdRepeated(params, 'its cluster is recreated');
  const cluster = await clusterOf(runtime, ID);
  if (params.Resume !== undefined) return readRecovery(cluster, Instance, params.Resume);
  requirePlannedGroup(BasedOn, cluster.group);
  // Any flavor can found a new cluster once all members are gone, even without `recover`.
  if (foundingPath(runtime, cluster.revision) === undefined) clusterOperation(cluster, 'recover');
  survivorOf(cluster, Instance);
  const result = (await runtime.functions.call('reconcile', {
    recover: params,
  })) as Result<'Flavor.Recover'>;
  const { group, revision } = cluster;
  const failing = result.AllEnded ? await neighboursOf(runtime, group.id, revision) : [];
  // A recovery makes all other members fail at once. That is intended, so the breaker must not block their repair.
  for (const id of [ID, ...failing]) await allowRepairs(runtime, id, 'the recovery');
  return result;
};

export const rotateTokens = async (
  runtime: Runtime,
  params: Params<'Flavor.RotateTokens'>,
): Promise<Result<'Flavor.RotateTokens'>> => {
  clusterOperation(await clusterOf(runtime, params.ID), 'rotate');
  return (await runtime.functions.call('reconcile', { rotate: params })) as Result<'Flavor.RotateTokens'>;
};

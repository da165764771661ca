import type { Actor } from '../../core/access/actor.js';
import type { Admission } from '../../core/access/signature.js';
import { DamagedItemError } from '../../core/base/errors.js';
import { type GroupId, groupId, type Instant } from '../../core/base/ids.js';
import { mapInFlight } from '../../core/base/in-flight.js';
import type { SweepFailure } from '../../core/group/sweep-failure.js';
import { NO_MEMBERS } from '../../core/member/member-counts.js';
import { failedRevisions } from '../../core/revision/failed-revisions.js';
import { isRolledBack } from '../../core/revision/history.js';
import { rollbackTarget } from '../../core/revision/rollback-target.js';
import { declaredSize } from '../../core/spec/group-spec.js';
import { storedFacts } from '../../core/state/group-state.js';
import type { GroupSummary } from '../../ports/group-store.js';
import type { ByView, GroupLine, Params, Result, RevisionView } from '../api-types.js';
import { loadRevision } from '../load-revision.js';
import { readRollouts } from '../read-rollouts.js';
import type { Runtime } from '../runtime.js';
import { unlessDamaged } from '../unless-damaged.js';
import { countsView, stateView } from '../views/state-views.js';
import { sizedNow } from '../window/limits-in-force.js';
import { fleetProblems } from './fleet-problems.js';
import { freezeView } from './freeze-view.js';
import { iso } from './iso.js';
import { knownGroup } from './require-group.js';
import { keptRevision } from './revision-before.js';
import { failureView, outcomeView, untriedView } from './rollout-view.js';
import { withSignedRollback } from './signed-advice.js';
import { damageProblem } from './table-problems.js';
import { currentSweepFailure, groupUnobservedSince, unobservedSince } from './unobserved.js';

export const inspect = async (
  runtime: Runtime,
  { ID, Revision }: Params<'Group.Inspect'>,
): Promise<Result<'Group.Inspect'>> => {
  const record = await knownGroup(runtime, ID);
  const { number, specHash } =
    Revision === undefined
      ? { number: record.revision, specHash: record.specHash }
      : keptRevision(record, Revision);
  const { properties } = await loadRevision(runtime, { id: record.id, specHash, revision: number });
  return { ID, Revision: number, Spec: { ID, Properties: properties } };
};

export const inspectAll = async (runtime: Runtime): Promise<Result<'Group.InspectGroups'>> => {
  const groups: Result<'Group.Inspect'>[] = [];
  for (const { id, watch } of await runtime.store.list()) {
    const group = watch === 'watched' && (await unlessDamaged(inspect(runtime, { ID: id })));
    if (group) groups.push(group);
  }
  return { Groups: groups };
};

export const list = async (runtime: Runtime, { ID }: Params<'Group.List'>): Promise<Result<'Group.List'>> => {
  const now = runtime.clock.now();
  const damaged = new Map<GroupId, Error>();
  const all = await runtime.store.list((id, error) => damaged.set(id, error));
  const unobserved = await unobservedSince(runtime);
  const failure = unobserved === undefined ? undefined : await currentSweepFailure(runtime);
  if (ID !== undefined) await knownGroup(runtime, ID);
  const named = all.filter((group) => ID === undefined || group.id === ID);
  const groups =
    runtime.signers === undefined
      ? named
      : await mapInFlight(READS_AT_ONCE, named, (group) => withSignatures(runtime, group));
  const Groups = groups.flatMap((group) => {
    try {
      return lineOf(
        runtime,
        group,
        groupUnobservedSince(group.status, unobserved, failure, now),
        failure,
        now,
      );
    } catch (error) {
      runtime.log.error('the status of a group cannot be read', { group: group.id, error: String(error) });
      damaged.set(
        group.id,
        new DamagedItemError({ pk: `GROUP#${group.id}`, sk: 'GROUP' }, '"status" is invalid'),
      );
      return [];
    }
  });
  const readable = all.filter(({ id }) => !damaged.has(id));
  const Fleet = [
    ...[...damaged].filter(([id]) => ID === undefined || id === ID).map(damageProblem),
    ...(ID === undefined ? await fleetProblems(runtime, readable) : []),
  ];
  return { ...(Fleet.length > 0 && { Fleet }), Groups };
};

const READS_AT_ONCE = 25;

/** The index has no history, so the record of a group that would offer a rollback is read. */
const withSignatures = async (runtime: Runtime, group: GroupSummary): Promise<GroupSummary> =>
  (group.status.rollbackCheck ?? group.status.toKeep) === undefined
    ? group
    : {
        ...group,
        status: withSignedRollback(runtime, await unlessDamaged(runtime.store.read(group.id)), group.status),
      };

const lineOf = (
  { signers }: Pick<Runtime, 'signers'>,
  group: GroupSummary,
  unobserved: Instant | undefined,
  sweepFailure: SweepFailure | undefined,
  now: Instant,
): GroupLine => {
  const facts = { ...storedFacts(group, group.openOrders, unobserved), sweepFailure };
  const { status } = group;
  const freeze = freezeView(group, now);
  const State = stateView(group.id, facts, now, signers !== undefined);
  return {
    ID: group.id,
    Revision: group.revision,
    Watch: group.watch,
    Declared: facts.declared,
    Instances: status.instances,
    Healthy: status.healthy,
    UpToDate: status.upToDate,
    State,
    Counts: countsView(State.Condition === 'inactive' ? NO_MEMBERS : facts.counts),
    Digest: group.digest,
    Converged: facts.converged,
    Divergence: status.divergence,
    ...(facts.unobservedSince === undefined ? {} : { NotObservedSince: iso(facts.unobservedSince) }),
    Frozen: freeze.Freeze !== undefined,
    ...freeze,
    BreakerOpen: group.breaker.openSince !== undefined,
    ...(status.quorumLost === undefined ? {} : { QuorumLost: true as const }),
    ...(status.rollout === undefined ? {} : { Rollout: status.rollout.status }),
    ...(status.spot?.because === undefined ? {} : { SpotMissing: status.spot.because }),
  };
};

const byView = ({ by }: { readonly by?: Actor }): { readonly By?: ByView } =>
  by === undefined ? {} : { By: { Kind: by.kind, Name: by.name } };

const admissionView = ({
  signatures,
  unsigned,
}: Admission): Pick<RevisionView, 'Signatures' | 'Unsigned'> => ({
  ...(signatures === undefined
    ? {}
    : { Signatures: signatures.map(({ name, at, key }) => ({ Name: name, At: iso(at), Key: key })) }),
  ...(unsigned === undefined ? {} : { Unsigned: unsigned }),
});

export const history = async (
  runtime: Runtime,
  { ID }: Params<'Group.History'>,
): Promise<Result<'Group.History'>> => {
  const record = await knownGroup(runtime, ID);
  const rollouts = await readRollouts(runtime, record);
  const failed = failedRevisions(record, rollouts);
  const target = rollbackTarget(record);
  return {
    ID,
    Revisions: record.history.map((entry) => {
      const rollout = rollouts.find(
        ({ to, failedRevision }) => to === entry.number || failedRevision === entry.number,
      );
      return {
        Revision: entry.number,
        ConfigHash: entry.configHash,
        At: iso(entry.at),
        Origin: entry.origin,
        ...byView(entry),
        ...(entry.message === undefined ? {} : { Message: entry.message }),
        ...admissionView(entry),
        Current: entry.number === record.revision,
        Steady: entry.number === record.steady?.number,
        ...('number' in target && target.number === entry.number && { RollbackTarget: true as const }),
        ...(isRolledBack(record, entry) && { RolledBack: true as const }),
        ...untriedView(record, entry.number),
        ...failureView(failed.get(entry.number)),
        ...(rollout === undefined ? {} : { Rollout: outcomeView(rollout) }),
      };
    }),
  };
};

const EVENTS_A_PAGE = 100;

/** The ID under which upload events are stored. It has no group record. */
const FILES = groupId('config-files');

/**
 * Events outlive their group, so a destroyed group's events are still returned.
 * @throws {NotFoundError} in InfraKit's words, when there is neither an event nor a group with that ID.
 */
export const events = async (
  runtime: Runtime,
  params: Params<'Group.Events'>,
): Promise<Result<'Group.Events'>> => {
  const found = await runtime.store.events(groupId(params.ID), {
    ...(params.After === undefined ? {} : { after: params.After }),
    ...(params.Before === undefined ? {} : { before: params.Before }),
    limit: Math.min(params.Limit ?? EVENTS_A_PAGE, 1000),
    now: runtime.clock.now(),
  });
  const isSilent = found.length === 0 && params.After === undefined && params.Before === undefined;
  if (isSilent && groupId(params.ID) !== FILES) await knownGroup(runtime, params.ID);
  return {
    Events: found.map((event) => ({
      Key: event.key,
      Time: iso(event.time),
      Event: event.event,
      Group: event.group,
      ...(event.instance === undefined ? {} : { Instance: event.instance }),
      Reason: event.reason,
      ...byView(event),
      ...(event.facts?.instances === undefined ? {} : { Instances: event.facts.instances }),
      ...(event.facts?.pool === undefined ? {} : { Pool: event.facts.pool }),
      ...(event.facts?.spotFull === undefined ? {} : { SpotFull: event.facts.spotFull }),
    })),
  };
};

export const size = async (runtime: Runtime, { ID }: Params<'Group.Size'>): Promise<Result<'Group.Size'>> => {
  const record = await knownGroup(runtime, ID);
  const { spec } = sizedNow(await loadRevision(runtime, record), runtime.clock.now(), record);
  return { ID, Size: declaredSize(spec.allocation) };
};

/** The trusted keys, the threshold, and the control plane name that signatures must be made for. */
export const signers = ({ stack, signers: given }: Runtime): Result<'Group.Signers'> => ({
  ControlPlane: stack,
  Threshold: given?.threshold ?? 0,
  Keys: (given?.keys ?? []).map(({ key, name }) => ({ Name: name, Key: key })),
});

import { InvalidInputError, NotSignedError } from '../../core/base/errors.js';
import { type GroupId, groupId } from '../../core/base/ids.js';
import type { Json } from '../../core/base/json.js';
import { groupEvent } from '../../core/group/group-event.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { isLiveMember, wasEverHealthy } from '../../core/member/instance.js';
import { mayRunOtherImages } from '../../core/revision/kept-members.js';
import type { StackDeclaration } from '../../core/revision/stack-resources.js';
import {
  differingKeys,
  hasSameConfig,
  INSTANCE_CONFIG_KEYS,
  recordUnrestoredKeys,
  revertedProperties,
  type StackUpdate,
  stackUpdatesToUndo,
  takeoverUpdatesToUndo,
} from '../../core/revision/stack-updates.js';
import { instanceKeptAfterRollout } from '../../core/rollout/newer-data.js';
import { configHashOf, hashedConfigParts } from '../../core/spec/config-hash.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { replaceAllocation } from '../../core/spec/with-allocation.js';
import type { ApiParams, GroupCommitResult, SpecDocument } from '../api-types.js';
import { unchangedGroupPrecondition } from '../commit/basis.js';
import { changeToStoreResponse } from '../commit/commit-change.js';
import { commitGroups, storedResponseToRequest } from '../commit/commit-groups.js';
import type { CommitOrigin } from '../commit/origin.js';
import { loadRevision } from '../load-revision.js';
import { publishEvents } from '../publish-events.js';
import type { Runtime } from '../runtime.js';
import { firstCommitResult } from './commits.js';
import { parseAllSpecs } from './declared.js';
import { changeForStackDeclaration, noopCommitResult, recordStackRequest } from './stack-record.js';

type StackRollbackRequest = ApiParams<'Group.CommitGroup'>;

/** Undoes what the stack's failed update committed, and nothing else (docs/internals/protocol/rollouts.md#stack-rollbacks). */
export const rollBackStack = async (
  runtime: Runtime,
  template: SpecDocument,
  { Version: version, Since, Leaves }: NonNullable<StackRollbackRequest['Stack']>,
  { RequestId, Pretend = false }: StackRollbackRequest,
  declaration: StackDeclaration | undefined,
): Promise<GroupCommitResult> => {
  const { ID } = template;
  const { signers, unsigned } = runtime;
  if (signers !== undefined && unsigned === undefined)
    throw new NotSignedError("only a template's function may roll back a stack: use Group.Rollback");
  const group = await runtime.store.read(groupId(ID));
  if (group === undefined) return noopCommitResult(ID);
  if (Leaves !== undefined) {
    if (!Pretend) await reportNotRestored(runtime, group.id, Leaves);
    return noopCommitResult(ID);
  }
  const repeated = storedResponseToRequest(group, RequestId);
  if (repeated !== undefined) return repeated as unknown as GroupCommitResult;
  const updates = group.stackUpdates ?? [];
  const takeover = declaration?.isNew ? declaration.resource.id : undefined;
  const undone = takeover
    ? takeoverUpdatesToUndo(updates, takeover, Since)
    : stackUpdatesToUndo(updates, version);
  if (undone.length === 0) return noopCommitResult(ID);
  if (!takeover && !Pretend)
    await recordStackRequest(runtime, ID, (current) => changeForStackDeclaration(current, declaration));
  const remaining = (unrestored: readonly string[]) =>
    recordUnrestoredKeys(updates.slice(undone.length), version, unrestored);
  const withdrawn = await withdrawnConfigs(runtime, group, undone);
  const undo =
    group.watch === 'watched' ? await undoCandidatesFor(runtime, group, undone, template) : undefined;
  const commit = async ({ properties, origin, unrestoredKeys }: UndoCommit): Promise<GroupCommitResult> =>
    firstCommitResult({
      Groups: await commitGroups(runtime, {
        specs: parseAllSpecs(runtime, [{ ID, Properties: properties }], origin.again === true),
        pretend: Pretend,
        // Confirming without the user is safe, because `basis` makes the commit fail if the group no longer has the revision that
        // this undo was computed from.
        confirm: true,
        basis: unchangedGroupPrecondition(group),
        origin: {
          ...origin,
          ...(unsigned === undefined ? {} : { admission: { unsigned } }),
          stack: {
            remaining: remaining(unrestoredKeys),
            withdrawn,
            documentSize: takeover ? undefined : sizeIn(template.Properties),
          },
        },
        ...(RequestId === undefined ? {} : { requestId: RequestId }),
      }),
    });
  const {
    committed,
    unrestoredKeys: kept = [],
    refusal,
  }: Partial<UndoOutcome> = undo ? await commitFirstAcceptedUndo(undo, commit) : {};
  const answer = committed ?? { ...noopCommitResult(ID), Withdrawn: withdrawn };
  if (Pretend) return answer;
  if (!answer.Changed)
    await recordStackRequest(runtime, ID, (current) => ({
      stackUpdates: remaining(kept),
      ...(storedResponseToRequest(current, RequestId) === undefined &&
        changeToStoreResponse(current, RequestId, answer)),
    }));
  if (refusal !== undefined && kept.length > 0)
    await reportNotRestored(runtime, group.id, `it could not restore ${kept.join(' and ')}: ${refusal}`);
  return answer;
};

/** The commit that undoes a stack's updates, except for the top-level keys in `unrestoredKeys`. */
interface UndoCommit {
  readonly properties: Json;
  readonly origin: CommitOrigin;
  readonly unrestoredKeys: readonly string[];
}

/**
 * The commits that may undo a stack's update, in the order to try them: the complete undo, then undos that restore fewer and fewer
 * keys. `changed` lists the keys that stay unrestored if all are refused.
 */
interface UndoCandidates {
  readonly inTurn: readonly UndoCommit[];
  readonly changed: readonly string[];
  /** Why the complete undo is not among the candidates. */
  readonly danger?: string;
}

interface UndoOutcome {
  readonly committed?: GroupCommitResult;
  readonly unrestoredKeys: readonly string[];
  /** Why the complete undo was refused. */
  readonly refusal: string | undefined;
}

/**
 * The sets of keys that a refused rollback leaves as the update set them, smallest first. A refusal would stop the stack in
 * `UPDATE_ROLLBACK_FAILED`, so the rollback restores as much as it can.
 */
const UNRESTORED_KEY_CHOICES: readonly (readonly string[])[] = [
  ['Allocation'],
  INSTANCE_CONFIG_KEYS,
  ['Allocation', ...INSTANCE_CONFIG_KEYS],
];

const commitFirstAcceptedUndo = async (
  { inTurn, changed, danger }: UndoCandidates,
  commit: (undo: UndoCommit) => Promise<GroupCommitResult>,
): Promise<UndoOutcome> => {
  let refusal = danger;
  for (const undo of inTurn) {
    try {
      return { committed: await commit(undo), unrestoredKeys: undo.unrestoredKeys, refusal };
    } catch (error) {
      // Transient errors, such as a permission that has not propagated yet, are rethrown, because the custom resource's handler
      // retries the request.
      if (!(error instanceof InvalidInputError) || error.issues.every((it) => it.transient)) throw error;
      refusal ??= error.message;
    }
  }
  return { unrestoredKeys: changed, refusal };
};

const reportNotRestored = async (runtime: Runtime, id: GroupId, why: string): Promise<void> => {
  const now = runtime.clock.now();
  const reason = `the stack's rollback has ended, but ${why}`;
  await publishEvents(runtime, [groupEvent(now, 'group.not-restored', id, reason, { what: `stack-${now}` })]);
};

/**
 * Returns the hashes of the configs that were committed since the first of these stack updates, except the config that preceded it.
 * A user's later edits are included, because they still use the IAM role that the update introduced.
 */
const withdrawnConfigs = async (
  runtime: Runtime,
  { id, history }: GroupRecord,
  updates: readonly StackUpdate[],
): Promise<readonly string[]> => {
  const first = updates.filter(({ committed }) => committed !== undefined).at(-1);
  if (first === undefined) return [];
  const { before } = first;
  const earlier =
    before && (await loadRevision(runtime, { id, specHash: before.specHash, revision: before.number }));
  const configs = history
    .filter(({ number, specHash }) => (before ? number > before.number : specHash === first.committed))
    .map(({ configHash }) => configHash);
  return [...new Set(configs)].filter((it) => it !== earlier?.spec.configHash);
};

/** Returns the commits that can undo these updates; `undefined` if the updates committed nothing. */
const undoCandidatesFor = async (
  runtime: Runtime,
  group: GroupRecord,
  updates: readonly StackUpdate[],
  template: SpecDocument,
): Promise<UndoCandidates | undefined> => {
  if (updates.every(({ committed }) => committed === undefined)) return undefined;
  const { id } = group;
  const current = await loadRevision(runtime, group);
  let { properties } = current;
  // The revision whose resolved values, such as image IDs, belong to the restored config. It becomes `undefined` if an update found
  // the group unmanaged, and so replaced no revision.
  let source: Revision | undefined = current;
  let isStored = true;
  for (const { committed, before } of updates) {
    if (committed === undefined) continue;
    const made = await loadRevision(runtime, {
      id,
      specHash: committed,
      revision: (before?.number ?? 0) + 1,
    });
    const earlier =
      before && (await loadRevision(runtime, { id, specHash: before.specHash, revision: before.number }));
    // An update without a previous revision may have adopted instances, so the undo keeps that update's allocation.
    const restored = earlier?.properties ?? replaceAllocation(template.Properties, made.spec.allocation);
    const next = revertedProperties(properties, made.properties, restored);
    if (!hasSameConfig(next, properties) || restoresBucket(properties, next, restored)) source = earlier;
    isStored &&= earlier !== undefined;
    properties = next;
  }
  const changed = differingKeys(current.properties, properties);
  const origin = await originOf(runtime, group, current, isStored ? source : undefined);
  const inTurn: UndoCommit[] = [{ properties, origin, unrestoredKeys: [] }];
  for (const keys of UNRESTORED_KEY_CHOICES) {
    const unrestored = changed.filter((key) => keys.includes(key));
    if (inTurn.some((it) => it.unrestoredKeys.join() === unrestored.join())) continue;
    const keeping = Object.entries(Object(current.properties)).filter(([key]) => unrestored.includes(key));
    const partly = { ...Object(properties), ...Object.fromEntries(keeping) };
    const keepsConfig = hasSameConfig(partly, current.properties);
    inTurn.push({
      properties: partly,
      origin: keepsConfig ? await originOf(runtime, group, current, current) : origin,
      unrestoredKeys: unrestored,
    });
  }
  const displaced = await displacedVolume(runtime, group, updates, current, properties);
  if (displaced !== undefined)
    return {
      inTurn: inTurn.filter(({ unrestoredKeys }) => unrestoredKeys.includes('Instance')),
      changed,
      danger: `the new cluster would set aside the destroyed cluster's data on the volumes "${displaced}". Destroy the group before you deploy that name again`,
    };
  const kept = hasSameConfig(properties, current.properties)
    ? undefined
    : instanceKeptAfterRollout(group, current, await runtime.store.instances(id));
  if (kept === undefined) return { inTurn, changed };
  return {
    inTurn: inTurn
      .filter((it) => hasSameConfig(it.properties, current.properties))
      .map((it) => withoutRollbackPolicy(it, current)),
    changed,
    danger: `${kept.id} may be upgrading the data of ${kept.logicalId}, which older software must not get; see holdfast status ${id}`,
  };
};

/** Keeps `Updating` too if its earlier value has another `OnFailure`, which would end the protection of the newer data. */
const withoutRollbackPolicy = (undo: UndoCommit, current: Revision): UndoCommit => {
  const { Updating, ...others } = Object(undo.properties);
  if ((Updating?.OnFailure ?? 'pause') === 'pause') return undo;
  const { Updating: inForce } = Object(current.properties);
  const properties = { ...others, ...(inForce && { Updating: inForce }) };
  return { ...undo, properties, unrestoredKeys: [...undo.unrestoredKeys, 'Updating'] };
};

/**
 * Whether the undo restores the earlier backup bucket. The bucket of a `postgres` group is a part of its config, although it is
 * outside `INSTANCE_CONFIG_KEYS`.
 */
const restoresBucket = (from: Json, to: Json, earlier: Json): boolean =>
  hashedConfigParts(from).Backup?.Bucket !== hashedConfigParts(to).Backup?.Bucket &&
  configHashOf(to) === configHashOf(earlier);

/**
 * Returns the name of the old cluster's volumes if this undo would move a restored cluster back onto them. That can happen after an
 * in-place restore, which recreates the cluster on renamed volumes. Returns `undefined` if the restored cluster never started,
 * because the original cluster then resumes on those volumes.
 */
const displacedVolume = async (
  runtime: Runtime,
  { id, createdAgain, history, orders, volumes = [] }: GroupRecord,
  updates: readonly StackUpdate[],
  current: Revision,
  properties: Json,
): Promise<string | undefined> => {
  const created = history.find(({ number }) => number === createdAgain?.revision);
  if (current.quorum === undefined || created === undefined) return undefined;
  if (!updates.some(({ before, committed }) => !before && committed === created.specHash)) return undefined;
  const members = await runtime.store.instances(id);
  const hasStarted =
    orders.some(({ kind }) => kind === 'launch') ||
    members.some((member) => isLiveMember(member) || wasEverHealthy(member) || member.copy !== undefined);
  if (!hasStarted) return undefined;
  return Object.keys(Object(properties).Instance?.Properties?.Volumes ?? {})
    .filter((name) => !current.volumes?.some((it) => it.name === name))
    .find((name) => volumes.some((it) => it.name === name));
};

/**
 * Returns the metadata (`CommitOrigin`) of the commit that undoes a stack's update. `source` is the stored revision with the same
 * config, if there is one.
 */
const originOf = async (
  runtime: Runtime,
  group: GroupRecord,
  current: Revision,
  source: Revision | undefined,
): Promise<CommitOrigin> => {
  const says = ["the stack's rollback undoes its update"];
  if (source === undefined) return { name: 'api', says };
  const origin: CommitOrigin = { name: 'api', again: true, pins: source.pins, says };
  if (source.spec.configHash === current.spec.configHash) return origin;
  const restart = mayRunOtherImages(group, source, await runtime.store.instances(group.id)) || undefined;
  return { ...origin, name: 'rollback', restores: source.number, restart };
};

const sizeIn = (properties: Json): number | undefined => {
  const size: unknown = Object(Object(properties).Allocation).Size;
  return typeof size === 'number' && Number.isInteger(size) && size >= 0 ? size : undefined;
};

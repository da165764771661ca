import { InvalidInputError, NotSignedError } from '../../core/base/errors.js';
import { type GroupId, groupId } from '../../core/base/ids.js';
import type { Json } from '../../core/base/json.js';
import { groupEvent } from '../../core/group/group-event.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { isPresent, wasHealthy } from '../../core/member/instance.js';
import { hasOtherImages } from '../../core/revision/kept-members.js';
import type { Declaration } from '../../core/revision/stack-resources.js';
import {
  CONFIG_KEYS,
  differingKeys,
  hasSameConfig,
  reverted,
  type StackUpdate,
  takeoverToUndo,
  updatesToUndo,
  withUnrestored,
} from '../../core/revision/stack-updates.js';
import { configHashOf, hashedParts } from '../../core/spec/config-hash.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { withAllocation } from '../../core/spec/with-allocation.js';
import type { Committed, Params, SpecDocument } from '../api-types.js';
import { basedOn } from '../commit/basis.js';
import { answersWith } from '../commit/commit-change.js';
import { answerTo, commitGroups } from '../commit/commit-groups.js';
import type { Origin } from '../commit/origin.js';
import { loadRevision } from '../load-revision.js';
import { publishEvents } from '../publish-events.js';
import type { Runtime } from '../runtime.js';
import { only } from './commits.js';
import { parseAll } from './declared.js';
import { declaredBy, noop, record } from './stack-record.js';

type Request = Params<'Group.CommitGroup'>;

/** Undoes what the stack's failed update committed, and nothing else (docs/internals/protocol/rollouts.md#stack-rollbacks). */
export const rollBackStack = async (
  runtime: Runtime,
  template: SpecDocument,
  { Version: version, Since, Leaves }: NonNullable<Request['Stack']>,
  { RequestId, Pretend = false }: Request,
  declaration: Declaration | undefined,
): Promise<Committed> => {
  const { ID } = template;
  const { signers, unsigned } = runtime;
  if (signers !== undefined && unsigned === undefined)
    throw new NotSignedError("only a template's function may roll back a stack: use Group.Rollback");
  const group = await runtime.store.read(groupId(ID));
  if (group === undefined) return noop(ID);
  if (Leaves !== undefined) {
    if (!Pretend) await reportNotRestored(runtime, group.id, Leaves);
    return noop(ID);
  }
  const repeated = answerTo(group, RequestId);
  if (repeated !== undefined) return repeated as unknown as Committed;
  const updates = group.stackUpdates ?? [];
  const takeover = declaration?.isNew ? declaration.resource.id : undefined;
  const undone = takeover ? takeoverToUndo(updates, takeover, Since) : updatesToUndo(updates, version);
  if (undone.length === 0) return noop(ID);
  if (!takeover && !Pretend) await record(runtime, ID, (current) => declaredBy(current, declaration));
  const remaining = (kept: readonly string[]) => withUnrestored(updates.slice(undone.length), version, kept);
  const withdrawn = await withdrawnConfigs(runtime, group, undone);
  const undo = group.watch === 'watched' ? await undoing(runtime, group, undone, template) : undefined;
  const commit = async ({ properties, origin, kept }: Undo): Promise<Committed> =>
    only({
      Groups: await commitGroups(runtime, {
        specs: parseAll(runtime, [{ ID, Properties: properties }], origin.again === true),
        pretend: Pretend,
        // The basis ties this consent to the revision that the result was computed from.
        confirm: true,
        basis: basedOn(group),
        origin: {
          ...origin,
          ...(unsigned === undefined ? {} : { admission: { unsigned } }),
          stack: {
            remaining: remaining(kept),
            withdrawn,
            documentSize: takeover ? undefined : sizeIn(template.Properties),
          },
        },
        ...(RequestId === undefined ? {} : { requestId: RequestId }),
      }),
    });
  const { committed, kept = [], refusal }: Partial<Outcome> = undo ? await asFarAsAccepted(undo, commit) : {};
  const answer = committed ?? { ...noop(ID), Withdrawn: withdrawn };
  if (Pretend) return answer;
  if (!answer.Changed)
    await record(runtime, ID, (current) => ({
      stackUpdates: remaining(kept),
      ...(answerTo(current, RequestId) === undefined && answersWith(current, RequestId, answer)),
    }));
  if (refusal !== undefined && kept.length > 0)
    await reportNotRestored(runtime, group.id, `it could not restore ${kept.join(' and ')}: ${refusal}`);
  return answer;
};

/** The commit that undoes a stack's updates, except for the top-level keys `kept`. */
interface Undo {
  readonly properties: Json;
  readonly origin: Origin;
  readonly kept: readonly string[];
}

/** The whole undo, the undos that keep more and more, and the keys that stay if all are refused. */
interface Undos {
  readonly inTurn: readonly Undo[];
  readonly changed: readonly string[];
  /** Why the whole undo is not among them. */
  readonly danger?: string;
}

interface Outcome {
  readonly committed?: Committed;
  readonly kept: readonly string[];
  /** Why the whole undo was refused. */
  readonly refusal: string | undefined;
}

/** A refusal would stop the stack in `UPDATE_ROLLBACK_FAILED`, so a refused rollback keeps as few of the update's keys as it can. */
const KEPT_IN_TURN: readonly (readonly string[])[] = [
  ['Allocation'],
  CONFIG_KEYS,
  ['Allocation', ...CONFIG_KEYS],
];

const asFarAsAccepted = async (
  { inTurn, changed, danger }: Undos,
  commit: (undo: Undo) => Promise<Committed>,
): Promise<Outcome> => {
  let refusal = danger;
  for (const undo of inTurn) {
    try {
      return { committed: await commit(undo), kept: undo.kept, refusal };
    } catch (error) {
      // The handler repeats a request that waits for a permission.
      if (!(error instanceof InvalidInputError) || error.issues.every((it) => it.transient)) throw error;
      refusal ??= error.message;
    }
  }
  return { kept: changed, refusal };
};

const reportNotRestored = async (runtime: Runtime, id: GroupId, why: string): Promise<void> => {
  const now = runtime.clock.now();
  const reason = `the stack's rollback has ended, but ${why}`;
  await publishEvents(runtime, [groupEvent(now, 'group.not-restored', id, reason, { what: `stack-${now}` })]);
};

/** The other configs since the first of these updates. A user's edit of the update's config has its role too. */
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

/** The commits that can undo those of these updates; `undefined` if they made none. */
const undoing = async (
  runtime: Runtime,
  group: GroupRecord,
  updates: readonly StackUpdate[],
  template: SpecDocument,
): Promise<Undos | undefined> => {
  if (updates.every(({ committed }) => committed === undefined)) return undefined;
  const { id } = group;
  const current = await loadRevision(runtime, group);
  let { properties } = current;
  // The revision whose pins belong to the config. An update of a group that was not watched replaced none.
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
    // Such an update may have adopted instances, so its allocation stays.
    const restored = earlier?.properties ?? withAllocation(template.Properties, made.spec.allocation);
    const next = reverted(properties, made.properties, restored);
    if (!hasSameConfig(next, properties) || restoresBucket(properties, next, restored)) source = earlier;
    isStored &&= earlier !== undefined;
    properties = next;
  }
  const changed = differingKeys(current.properties, properties);
  const origin = await originOf(runtime, group, current, isStored ? source : undefined);
  const inTurn: Undo[] = [{ properties, origin, kept: [] }];
  for (const keys of KEPT_IN_TURN) {
    const kept = changed.filter((key) => keys.includes(key));
    if (inTurn.some((it) => it.kept.join() === kept.join())) continue;
    const keeping = Object.entries(Object(current.properties)).filter(([key]) => kept.includes(key));
    const partly = { ...Object(properties), ...Object.fromEntries(keeping) };
    const keepsConfig = hasSameConfig(partly, current.properties);
    inTurn.push({
      properties: partly,
      origin: keepsConfig ? await originOf(runtime, group, current, current) : origin,
      kept,
    });
  }
  const displaced = await displacedVolume(runtime, group, updates, current, properties);
  if (displaced === undefined) return { inTurn, changed };
  return {
    inTurn: inTurn.filter(({ kept }) => kept.includes('Instance')),
    changed,
    danger: `the new cluster would set aside the destroyed cluster's data on the volumes "${displaced}". Destroy the group before you deploy that name again`,
  };
};

/** The bucket of a `postgres` group is a part of its config, although it stands outside `CONFIG_KEYS`. */
const restoresBucket = (from: Json, to: Json, earlier: Json): boolean =>
  hashedParts(from).Backup?.Bucket !== hashedParts(to).Backup?.Bucket &&
  configHashOf(to) === configHashOf(earlier);

/**
 * A restore in place creates a cluster again, on renamed volumes. Returns the former name if these updates did that, and `properties`
 * would roll the new cluster onto it. After a restore that never started, the original cluster resumes there instead.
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
    members.some((member) => isPresent(member) || wasHealthy(member) || member.copy !== undefined);
  if (!hasStarted) return undefined;
  return Object.keys(Object(properties).Instance?.Properties?.Volumes ?? {})
    .filter((name) => !current.volumes?.some((it) => it.name === name))
    .find((name) => volumes.some((it) => it.name === name));
};

/** `source` is the stored revision whose config the commit has, if there is one. */
const originOf = async (
  runtime: Runtime,
  group: GroupRecord,
  current: Revision,
  source: Revision | undefined,
): Promise<Origin> => {
  const says = ["the stack's rollback undoes its update"];
  if (source === undefined) return { name: 'api', says };
  const origin: Origin = { name: 'api', again: true, pins: source.pins, says };
  if (source.spec.configHash === current.spec.configHash) return origin;
  const restart = hasOtherImages(group, source, await runtime.store.instances(group.id)) || undefined;
  return { ...origin, name: 'rollback', restores: source.number, restart };
};

const sizeIn = (properties: Json): number | undefined => {
  const size: unknown = Object(Object(properties).Allocation).Size;
  return typeof size === 'number' && Number.isInteger(size) && size >= 0 ? size : undefined;
};

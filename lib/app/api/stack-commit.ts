import { ConflictError, InvalidInputError, NotSignedError } from '../../core/base/errors.js';
import { groupId } from '../../core/base/ids.js';
import type { Json } from '../../core/base/json.js';
import type { GroupChange } from '../../core/group/group-change.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { shortHash } from '../../core/revision/applied-document.js';
import { hasOtherImages } from '../../core/revision/kept-members.js';
import { type Declaration, resourcesOf, withResource } from '../../core/revision/stack-resources.js';
import {
  hasSameConfig,
  reverted,
  type StackUpdate,
  takeoverToUndo,
  updatesToUndo,
  withStackUpdate,
} from '../../core/revision/stack-updates.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { withAllocation } from '../../core/spec/with-allocation.js';
import type { Committed, Params, SpecDocument } from '../api-types.js';
import { claimed } from '../commit/acknowledge.js';
import { basedOn, onLatestRevision } from '../commit/basis.js';
import { answerTo, commitGroups } from '../commit/commit-groups.js';
import type { Origin } from '../commit/origin.js';
import { loadRevision } from '../load-revision.js';
import type { Runtime } from '../runtime.js';
import { command } from './command.js';
import { commitSpec, only } from './commits.js';
import { parseAll } from './declared.js';
import { knownGroup } from './require-group.js';
import { isUnchangedTakeover } from './unchanged-takeover.js';

type Request = Params<'Group.CommitGroup'>;

/** Commits one group. A request of a CloudFormation stack is recorded, so that the stack's rollback can undo it. */
export const commitGroup = async (runtime: Runtime, { Stack, ...params }: Request): Promise<Committed> => {
  if (Stack === undefined) return commitSpec(runtime, params);
  const { Version: version, Replaces: replaces, RollsBack } = Stack;
  const { Spec, Document } = params;
  if (Spec === undefined || Document !== undefined)
    throw new InvalidInputError([{ path: 'Stack', message: 'needs Spec, and no Document' }]);
  const declaration = declarationOf(Stack, Spec, params.RequestId);
  if (RollsBack) return onLatestRevision(() => rollBackStack(runtime, Spec, Stack, params, declaration));
  const update = { version, ...(replaces === undefined ? {} : { replaces }) };
  const group = declaration?.isNew ? await runtime.store.read(groupId(Spec.ID)) : undefined;
  const { document, request } = declaration?.resource ?? {};
  const commitsNothing =
    answerTo(group, params.RequestId) === undefined &&
    (await isUnchangedTakeover(runtime, group, { properties: Spec.Properties, document, version }));
  const committed = commitsNothing
    ? noop(Spec.ID)
    : await commitSpec(runtime, params, undefined, { stack: { update, declaration } });
  if (!committed.Changed && !params.Pretend)
    await record(runtime, Spec.ID, (current) => {
      const { watch, stackUpdates = [] } = current;
      if (declaration?.isNew && watch !== 'watched')
        throw new ConflictError(`group "${Spec.ID}" has just become ${watch}`);
      return {
        ...(stackUpdates[0]?.version !== version && { stackUpdates: withStackUpdate(stackUpdates, update) }),
        ...declaredBy(current, declaration),
        ...claimed(current),
      };
    });
  const first = request && group?.stackResources?.find((it) => it.request === request);
  return first ? { ...committed, Resource: first.id } : committed;
};

const noop = (ID: string): Committed => ({ ID, Plan: 'Noop', Changed: false, Destroys: 0, Warnings: [] });

/** The handler of an earlier release names no resource. */
const declarationOf = (
  { Resource: id, Creates = false }: NonNullable<Request['Stack']>,
  { Properties }: SpecDocument,
  requestId: string | undefined,
): Declaration | undefined =>
  id === undefined
    ? undefined
    : {
        resource: {
          id,
          document: shortHash(Properties),
          ...(requestId && { request: shortHash(requestId) }),
        },
        isNew: Creates,
      };

const declaredBy = (group: GroupRecord, declaration: Declaration | undefined): GroupChange =>
  declaration === undefined ? {} : { stackResources: withResource(resourcesOf(group), declaration) };

/** A commit that changes nothing writes nothing, so its request is recorded separately. */
const record = (
  runtime: Runtime,
  id: string,
  next: (group: GroupRecord) => GroupChange,
): Promise<undefined> =>
  command(runtime, {
    read: () => knownGroup(runtime, id),
    decide: async (group) => {
      const change = next(group);
      return { answer: undefined, ...(Object.keys(change).length > 0 && { change }) };
    },
  });

/** Undoes what the stack's failed update committed, and nothing else (docs/internals/protocol/rollouts.md#stack-rollbacks). */
const rollBackStack = async (
  runtime: Runtime,
  template: SpecDocument,
  { Version: version, Since }: NonNullable<Request['Stack']>,
  { RequestId, Pretend = false }: Request,
  declaration: Declaration | undefined,
): Promise<Committed> => {
  const { ID } = template;
  const { signers, unsigned } = runtime;
  if (signers !== undefined && unsigned === undefined)
    throw new NotSignedError("only a template's function may roll back a stack: use Group.Rollback");
  const group = await runtime.store.read(groupId(ID));
  const repeated = answerTo(group, RequestId);
  if (repeated !== undefined) return repeated as unknown as Committed;
  const updates = group?.stackUpdates ?? [];
  const takeover = declaration?.isNew ? declaration.resource.id : undefined;
  const undone = takeover ? takeoverToUndo(updates, takeover, Since) : updatesToUndo(updates, version);
  const nothing = noop(ID);
  if (group === undefined || undone.length === 0) return nothing;
  if (!takeover && !Pretend) await record(runtime, ID, (current) => declaredBy(current, declaration));
  const remaining = updates.slice(undone.length);
  const undo = group.watch === 'watched' ? await undoing(runtime, group, undone, template) : undefined;
  const committed =
    undo === undefined
      ? nothing
      : only({
          Groups: await commitGroups(runtime, {
            specs: parseAll(runtime, [{ ID, Properties: undo.properties }], undo.origin.again === true),
            pretend: Pretend,
            // The basis ties this consent to the revision that the result was computed from.
            confirm: true,
            basis: basedOn(group),
            origin: {
              ...undo.origin,
              ...(unsigned === undefined ? {} : { admission: { unsigned } }),
              stack: { remaining, documentSize: takeover ? undefined : sizeIn(template.Properties) },
            },
            ...(RequestId === undefined ? {} : { requestId: RequestId }),
          }),
        });
  if (!committed.Changed && !Pretend) await record(runtime, ID, () => ({ stackUpdates: remaining }));
  return committed;
};

/** The properties without the commits of these updates; `undefined` if they made none. */
const undoing = async (
  runtime: Runtime,
  group: GroupRecord,
  updates: readonly StackUpdate[],
  template: SpecDocument,
): Promise<{ readonly properties: Json; readonly origin: Origin } | undefined> => {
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
    if (!hasSameConfig(next, properties)) source = earlier;
    isStored &&= earlier !== undefined;
    properties = next;
  }
  const says = ["the stack's rollback undoes its update"];
  if (source === undefined || !isStored) return { properties, origin: { name: 'api', says } };
  const origin: Origin = { name: 'api', again: true, pins: source.pins, says };
  if (source.spec.configHash === current.spec.configHash) return { properties, origin };
  const restart = hasOtherImages(group, source, await runtime.store.instances(id)) || undefined;
  return { properties, origin: { ...origin, name: 'rollback', restores: source.number, restart } };
};

const sizeIn = (properties: Json): number | undefined => {
  const size: unknown = Object(Object(properties).Allocation).Size;
  return typeof size === 'number' && Number.isInteger(size) && size >= 0 ? size : undefined;
};

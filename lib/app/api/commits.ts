import { InvalidInputError, NotFoundError, RefusedError } from '../../core/base/errors.js';
import { groupId } from '../../core/base/ids.js';
import type { Json } from '../../core/base/json.js';
import { admissionOf } from '../../core/revision/history.js';
import { followsLoad } from '../../core/spec/group-spec.js';
import { withAllocation } from '../../core/spec/with-allocation.js';
import type { Committed, Params, Result } from '../api-types.js';
import { basedOn, type CommitPrecondition, onLatestRevision } from '../commit/basis.js';
import { commitChanged } from '../commit/commit-changed.js';
import { commitGroups } from '../commit/commit-groups.js';
import type { CommitRequest } from '../commit/commit-request.js';
import type { Origin } from '../commit/origin.js';
import { requireStillSigned } from '../commit/require-signed.js';
import { loadRevision } from '../load-revision.js';
import type { Runtime } from '../runtime.js';
import { declared, parseAll } from './declared.js';
import { holdSize, refuseFor } from './hold-size.js';
import { watchedGroup } from './require-group.js';

const API_ORIGIN = { name: 'api' } as const;

/** A stored revision that is committed again. */
interface Again extends Pick<Origin, 'admission'> {
  readonly basis: CommitPrecondition;
}

export const commitAll = async (
  runtime: Runtime,
  {
    Confirm,
    AskToGrow,
    RequestId,
    IfRevision,
    BasedOn,
    Message,
    OnlyChanged,
    Strict,
    Files = {},
    Edited,
    ...given
  }: Params<'Group.CommitGroups'>,
  again?: Again,
  from: Pick<Origin, 'stack'> = {},
): Promise<Result<'Group.CommitGroups'>> => {
  const { specs, origin, signed } = again
    ? {
        specs: parseAll(runtime, given.Specs ?? [], true),
        origin: { admission: again.admission, again: true as const },
        signed: undefined,
      }
    : declared(runtime, { ...given, Pretend: given.Pretend && !Strict });
  if (IfRevision !== undefined && specs.length > 1)
    throw new InvalidInputError([
      { path: 'IfRevision', message: `applies to one group, not ${specs.length}: commit each group alone` },
    ]);
  const stated: CommitPrecondition =
    IfRevision === undefined ? 'document' : { revision: IfRevision, watch: 'watched' };
  const request: CommitRequest = {
    specs,
    pretend: given.Pretend ?? false,
    confirm: Confirm ?? false,
    asksToGrow: AskToGrow ?? false,
    origin: {
      ...API_ORIGIN,
      ...origin,
      ...from,
      ...(IfRevision === undefined ? {} : { edited: true }),
      ...(Strict && { strict: true }),
      ...(Edited && { fromEditor: true }),
    },
    signed,
    message: Message,
    basis: again?.basis ?? stated,
    basedOn: BasedOn,
    ...(RequestId === undefined ? {} : { requestId: RequestId }),
  };
  const files = new Map(Object.entries(Files));
  return {
    Groups: await (OnlyChanged ? commitChanged(runtime, request, files) : commitGroups(runtime, request)),
  };
};

export const commitSpec = async (
  runtime: Runtime,
  { Spec, ...rest }: Params<'Group.CommitGroup'>,
  again?: Again,
  from?: Pick<Origin, 'stack'>,
): Promise<Committed> => {
  const params = { ...(Spec === undefined ? {} : { Specs: [Spec] }), ...rest };
  return only(await commitAll({ ...runtime, ...singleGroupReader(runtime) }, params, again, from));
};

/** Restricts the document reader to documents that declare exactly one group. */
const singleGroupReader = ({ readDocument }: Runtime): Pick<Runtime, 'readDocument'> =>
  readDocument === undefined
    ? {}
    : {
        readDocument: (text, file) => {
          const parsed = readDocument(text, file);
          if (!parsed.ok || parsed.value.length === 1) return parsed;
          const message = `declares ${parsed.value.length} groups: send it by Group.CommitGroups`;
          return { ok: false, issues: [{ path: 'Document', message }] };
        },
      };

export const only = ({ Groups }: Result<'Group.CommitGroups'>): Committed => {
  const first = Groups[0];
  if (first === undefined) throw new NotFoundError('no group was given');
  return first;
};

/** Commits a spec or, given the ID of a known group, watches it again and adopts its instances by their tags. */
export const watch = (runtime: Runtime, { ID, ...asking }: Params<'Group.Watch'>): Promise<Committed> =>
  ID === undefined ? commitSpec(runtime, asking) : onLatestRevision(() => watchAgain(runtime, ID, asking));

const watchAgain = async (
  runtime: Runtime,
  ID: string,
  asking: Params<'Group.Watch'>,
): Promise<Committed> => {
  const record = await runtime.store.read(groupId(ID));
  if (record === undefined || record.watch === 'destroyed') {
    throw new NotFoundError(`group "${ID}" was never committed: give its spec`);
  }
  if (record.watch !== 'watched') requireStillSigned(runtime, record, record.revision);
  const { properties } = await loadRevision(runtime, record);
  const admission = admissionOf(record, record.revision);
  return commitSpec(
    runtime,
    { Spec: { ID: record.id, Properties: properties }, ...asking },
    { admission, basis: basedOn(record) },
  );
};

/** Commits the current spec with another size. A group that tracks a load is instead held at that size for a time. */
export const setSize = (runtime: Runtime, params: Params<'Group.SetSize'>): Promise<Committed> =>
  onLatestRevision(() => resize(runtime, params));

const resize = async (runtime: Runtime, params: Params<'Group.SetSize'>): Promise<Committed> => {
  const record = await watchedGroup(runtime, params.ID);
  const { spec, properties } = await loadRevision(runtime, record);
  if (spec.allocation.kind === 'logicalIds') {
    throw new RefusedError('cannot set size if logic ids are explicitly set');
  }
  if (params.Size < 0) throw new InvalidInputError([{ path: 'Size', message: 'size cannot be negative' }]);
  if (spec.scaling !== undefined && followsLoad(spec.scaling))
    return holdSize(runtime, params, spec.scaling, basedOn(record));
  refuseFor(params);
  const resized: Json = withAllocation(properties, { kind: 'size', size: params.Size });
  const committed = await commitGroups(runtime, {
    specs: parseAll(runtime, [{ ID: record.id, Properties: resized }], true),
    pretend: params.Pretend ?? false,
    confirm: params.Confirm ?? false,
    asksToGrow: params.AskToGrow ?? false,
    origin: { name: 'scale', again: true, admission: admissionOf(record, record.revision) },
    basis: basedOn(record),
    basedOn: params.BasedOn,
    ...(params.RequestId === undefined ? {} : { requestId: params.RequestId }),
  });
  return only({ Groups: committed });
};

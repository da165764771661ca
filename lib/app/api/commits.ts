import { InvalidInputError, NotFoundError, RefusedError } from '../../core/base/errors.js';
import { groupId } from '../../core/base/ids.js';
import type { Json } from '../../core/base/json.js';
import { signatureInfoOfRevision } from '../../core/revision/history.js';
import { scalesOnLoadOrAlarms } from '../../core/spec/group-spec.js';
import { replaceAllocation } from '../../core/spec/with-allocation.js';
import type { ApiParams, ApiResult, GroupCommitResult } from '../api-types.js';
import {
  type CommitPrecondition,
  retryOnLatestRevision,
  unchangedGroupPrecondition,
} from '../commit/basis.js';
import { commitChangedGroups } from '../commit/commit-changed.js';
import { commitGroups } from '../commit/commit-groups.js';
import type { CommitRequest } from '../commit/commit-request.js';
import type { CommitOrigin } from '../commit/origin.js';
import { requireRevisionStillSigned } from '../commit/require-signed.js';
import { loadRevision } from '../load-revision.js';
import type { Runtime } from '../runtime.js';
import { parseAllSpecs, parseCommitInput } from './declared.js';
import { pinGroupSize, rejectSizeDuration } from './hold-size.js';
import { requireWatchedGroup } from './require-group.js';

const API_ORIGIN = { name: 'api' } as const;

/** A stored revision that is committed again. */
interface RecommittedRevision extends Pick<CommitOrigin, 'admission'> {
  readonly basis: CommitPrecondition;
}

export const commitRequestedGroups = async (
  runtime: Runtime,
  {
    Confirm,
    AskToGrow,
    RequestId,
    IfRevision,
    BasedOn,
    Effects,
    Message,
    OnlyChanged,
    Strict,
    Files = {},
    Edited,
    ...given
  }: ApiParams<'Group.CommitGroups'>,
  again?: RecommittedRevision,
  from: Pick<CommitOrigin, 'stack'> = {},
): Promise<ApiResult<'Group.CommitGroups'>> => {
  const { specs, origin, signed } = again
    ? {
        specs: parseAllSpecs(runtime, given.Specs ?? [], true),
        origin: { admission: again.admission, again: true as const },
        signed: undefined,
      }
    : parseCommitInput(runtime, { ...given, Pretend: given.Pretend && !Strict });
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
    effects: Effects,
    ...(RequestId === undefined ? {} : { requestId: RequestId }),
  };
  const files = new Map(Object.entries(Files));
  return {
    Groups: await (OnlyChanged
      ? commitChangedGroups(runtime, request, files)
      : commitGroups(runtime, request)),
  };
};

export const commitSingleSpec = async (
  runtime: Runtime,
  { Spec, ...rest }: ApiParams<'Group.CommitGroup'>,
  again?: RecommittedRevision,
  from?: Pick<CommitOrigin, 'stack'>,
): Promise<GroupCommitResult> => {
  const params = { ...(Spec === undefined ? {} : { Specs: [Spec] }), ...rest };
  return firstCommitResult(
    await commitRequestedGroups({ ...runtime, ...singleGroupReader(runtime) }, params, again, from),
  );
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

export const firstCommitResult = ({ Groups }: ApiResult<'Group.CommitGroups'>): GroupCommitResult => {
  const first = Groups[0];
  if (first === undefined) throw new NotFoundError('no group was given');
  return first;
};

/** Commits a spec or, given the ID of a known group, watches it again and adopts its instances by their tags. */
export const watchGroup = (
  runtime: Runtime,
  { ID, ...asking }: ApiParams<'Group.Watch'>,
): Promise<GroupCommitResult> =>
  ID === undefined
    ? commitSingleSpec(runtime, asking)
    : retryOnLatestRevision(() => watchAgain(runtime, ID, asking));

const watchAgain = async (
  runtime: Runtime,
  ID: string,
  watchParams: ApiParams<'Group.Watch'>,
): Promise<GroupCommitResult> => {
  const record = await runtime.store.read(groupId(ID));
  if (record === undefined || record.watch === 'destroyed') {
    throw new NotFoundError(`group "${ID}" was never committed: give its spec`);
  }
  if (record.watch !== 'watched') requireRevisionStillSigned(runtime, record, record.revision);
  const { properties } = await loadRevision(runtime, record);
  const admission = signatureInfoOfRevision(record, record.revision);
  return commitSingleSpec(
    runtime,
    { Spec: { ID: record.id, Properties: properties }, ...watchParams },
    { admission, basis: unchangedGroupPrecondition(record) },
  );
};

/** Commits the current spec with another size. For a group that tracks a load, it instead pins that size for a time. */
export const setGroupSize = (
  runtime: Runtime,
  params: ApiParams<'Group.SetSize'>,
): Promise<GroupCommitResult> => retryOnLatestRevision(() => commitNewSize(runtime, params));

const commitNewSize = async (
  runtime: Runtime,
  params: ApiParams<'Group.SetSize'>,
): Promise<GroupCommitResult> => {
  const record = await requireWatchedGroup(runtime, params.ID);
  const { spec, properties } = await loadRevision(runtime, record);
  if (spec.allocation.kind === 'logicalIds') {
    throw new RefusedError('cannot set size if logic ids are explicitly set');
  }
  if (params.Size < 0) throw new InvalidInputError([{ path: 'Size', message: 'size cannot be negative' }]);
  if (spec.scaling !== undefined && scalesOnLoadOrAlarms(spec.scaling))
    return pinGroupSize(runtime, params, spec.scaling, unchangedGroupPrecondition(record));
  rejectSizeDuration(params);
  const resized: Json = replaceAllocation(properties, { kind: 'size', size: params.Size });
  const committed = await commitGroups(runtime, {
    specs: parseAllSpecs(runtime, [{ ID: record.id, Properties: resized }], true),
    pretend: params.Pretend ?? false,
    confirm: params.Confirm ?? false,
    asksToGrow: params.AskToGrow ?? false,
    origin: { name: 'scale', again: true, admission: signatureInfoOfRevision(record, record.revision) },
    basis: unchangedGroupPrecondition(record),
    basedOn: params.BasedOn,
    effects: params.Effects,
    ...(params.RequestId === undefined ? {} : { requestId: params.RequestId }),
  });
  return firstCommitResult({ Groups: committed });
};

import { ConflictError } from '../../core/base/errors.js';
import { mapInFlight } from '../../core/base/in-flight.js';
import { changedPaths } from '../../core/base/json-path.js';
import type { CommittedRevision, GroupRecord } from '../../core/group/group-record.js';
import {
  type AppliedDocument,
  asStored,
  isSameDocument,
  isSpecOf,
  markOf,
} from '../../core/revision/applied-document.js';
import { describeChange } from '../../core/revision/describe-change.js';
import { withAdmission } from '../../core/revision/history.js';
import { keyNames } from '../../core/text/key-names.js';
import type { ParsedSpec } from '../../ports/spec-parser.js';
import type { Committed } from '../api-types.js';
import { requireOwnGroup } from '../require-team.js';
import type { Runtime } from '../runtime.js';
import { wakeGroup } from '../wake-group.js';
import { answerTo, commitGroups } from './commit-groups.js';
import { type CommitRequest, requestFor } from './commit-request.js';
import { lastApplied } from './last-applied.js';
import { WRITES_AT_ONCE } from './open-commit.js';
import type { Origin } from './origin.js';
import { missingSignatures, newestSignature } from './require-signed.js';
import { signedAtOf } from './signed-record.js';

const MAX_ATTEMPTS = 4;

/** A group whose document has not changed. */
interface Skipped {
  readonly written: ParsedSpec;
  readonly origin: Origin;
  readonly record: GroupRecord;
  readonly applied: AppliedDocument;
}

/**
 * Commits the groups whose documents have changed, and skips the others (docs/internals/protocol/rollouts.md#unchanged-documents).
 * `files` has the name of each group's file.
 */
export const commitChanged = async (
  runtime: Runtime,
  given: CommitRequest,
  files: ReadonlyMap<string, string>,
): Promise<readonly Committed[]> => {
  const marks = given.specs.map(({ spec: { id }, properties }) => {
    const file = files.get(id);
    return [id, { ...markOf(properties), ...(file === undefined ? {} : { file }) }] as const;
  });
  const request = { ...given, marks: new Map(marks) };
  const found = await mapInFlight(WRITES_AT_ONCE, request.specs, (it) => unchanged(runtime, request, it));
  const same = new Set(found.map((it) => it?.written));
  const specs = request.specs.filter((it) => !same.has(it));
  const committed = specs.length === 0 ? [] : await commitGroups(runtime, { ...request, specs });
  const skipped = await mapInFlight(
    WRITES_AT_ONCE,
    found.filter((it) => it !== undefined),
    async (it) => {
      if (!request.pretend) await recordSkipped(runtime, request, it);
      return skippedAnswer(runtime, it);
    },
  );
  const answers = new Map([...committed, ...skipped].map((answer) => [answer.ID, answer]));
  return request.specs.flatMap(({ spec }) => answers.get(spec.id) ?? []);
};

const unchanged = async (
  runtime: Runtime,
  request: CommitRequest,
  written: ParsedSpec,
): Promise<Skipped | undefined> => {
  const { id } = written.spec;
  if (runtime.team !== undefined) requireOwnGroup(runtime.team, id);
  const record = await runtime.store.read(id);
  // A retry must get its first answer, so that the caller waits for the group.
  if (record === undefined || answerTo(record, request.requestId) !== undefined) return undefined;
  const last = await lastApplied(runtime, record, written);
  if (last === undefined || !isSameDocument(last, markOf(written.properties))) return undefined;
  const { origin } = requestFor(request, id);
  return { written, origin, record, applied: { ...last, ...origin.mark } };
};

/** Stores a first mark, a new file name and newer signatures. The revision and the watch state stay. */
const recordSkipped = async (
  runtime: Runtime,
  request: CommitRequest,
  skipped: Skipped,
  tries = 1,
): Promise<void> => {
  const { record, origin, applied } = skipped;
  const isSignedAnew = (newestSignature(origin) ?? 0) > (record.signedAt ?? 0);
  if (!isSignedAnew && record.applied !== undefined && record.applied.file === applied.file) return;
  const { id, revision, specHash, configHash, intent } = record;
  const history = isSignedAnew ? await signedHistory(runtime, skipped) : record.history;
  const change = { revision, specHash, configHash, history, applied, ...signedAtOf(record, origin) };
  try {
    await runtime.store.command(id, { ...change, basedOn: revision }, { intent });
  } catch (error) {
    if (!(error instanceof ConflictError) || tries >= MAX_ATTEMPTS) throw error;
    const again = await unchanged(runtime, request, skipped.written);
    return again && recordSkipped(runtime, request, again, tries + 1);
  }
  // A group counts as converged only after a pass has seen its last write.
  if (record.watch === 'watched') await wakeGroup(runtime, id);
};

/** Signatures cover the revisions that are this document at any size, and never somebody's later edit. */
const signedHistory = (
  { store }: Runtime,
  { record, written, applied, origin: { admission = {} } }: Skipped,
): Promise<readonly CommittedRevision[]> =>
  Promise.all(
    record.history.map(async (entry) => {
      const stored =
        entry.number < applied.revision ? undefined : await store.spec(record.id, entry.specHash);
      return stored && isSpecOf(written.properties, stored.properties)
        ? withAdmission(entry, admission)
        : entry;
    }),
  );

const skippedAnswer = async (runtime: Runtime, skipped: Skipped): Promise<Committed> => {
  const { record, origin } = skipped;
  const unsigned = missingSignatures(runtime, record, origin, false);
  const Warnings = unsigned === undefined ? [] : [unsigned];
  const Differs = await difference(runtime, skipped);
  return {
    ID: record.id,
    Plan: ['Noop', ...Warnings].join('\n'),
    Changed: false,
    Destroys: 0,
    Skipped: true,
    ...(Differs === undefined ? {} : { Differs }),
    Warnings,
  };
};

const WATCH_STATES = {
  freeing: 'unwatched',
  free: 'unwatched',
  destroying: 'being destroyed',
  destroyed: 'destroyed',
};

const difference = async (
  { store }: Runtime,
  { record, written, applied }: Skipped,
): Promise<string | undefined> => {
  if (record.watch !== 'watched') return `the group is ${WATCH_STATES[record.watch]}`;
  const stored = (await store.spec(record.id, record.specHash))?.properties ?? null;
  const paths = changedPaths(stored, asStored(written.properties, stored));
  if (paths.length === 0) return undefined;
  const [last] = record.history.filter(({ number }) => number > applied.revision);
  return `${keyNames(paths)}${last === undefined ? '' : `; the last change was ${describeChange(last)}`}`;
};

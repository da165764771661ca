import { changedPaths, type KeyPath } from '../../../core/base/json-path.js';
import type { GroupRecord } from '../../../core/group/group-record.js';
import {
  type Conflict,
  conflictsAmong,
  isSetting,
  overwrites,
} from '../../../core/revision/compare-documents.js';
import { describeChange } from '../../../core/revision/describe-change.js';
import { leftRevision } from '../../../core/revision/history.js';
import { originOf } from '../../../core/revision/origin.js';
import { shownValue } from '../../../core/spec/changed-keys.js';
import { configHashOf } from '../../../core/spec/config-hash.js';
import { keyNames } from '../../../core/text/key-names.js';
import type { Runtime } from '../../runtime.js';
import type { CommitEffects } from '../commit-effects.js';
import type { Findings } from '../findings.js';
import { MAX, SIZE } from '../kept-max.js';
import { appliedProperties } from '../last-applied.js';
import { readSteps } from '../read-steps.js';
import { loweredMax } from './lowered-max.js';
import { type ConflictLine, undoneStop, undoneUnwatch } from './undone-acts.js';

const ALLOW = '"Allow": ["overwrite"]';

export const NEEDLESS_OVERWRITE = `${ALLOW} is not needed: remove it, or it will accept a later conflict`;

const UNKNOWN =
  "The last document is no longer known, so this commit is not checked for conflicts: it may undo an operator's change";

const CREATED_AGAIN = 'The group was destroyed, and this document creates it again';

/** Reports the operators' work that a `--changed` document undoes, and the return of any document to a config that was rolled back. */
export const checkConflicts = async (commit: CommitEffects, runtime: Runtime): Promise<Findings> => {
  const { origin, parsed } = commit;
  const record = commit.record?.watch === 'destroyed' ? undefined : commit.record;
  const returns =
    record === undefined || origin.again || origin.reverts ? [] : undoneRollback(record, commit);
  // A resumed commit was compared when it was accepted.
  if (origin.mark === undefined || origin.resumed !== undefined) return { warnings: returns.map(returnText) };
  const values = record === undefined ? [] : await overwrittenValues(runtime, record, commit);
  const acts =
    record === undefined ? [] : [...undoneUnwatch(record), ...(await undoneStop(runtime, record, commit))];
  const lines = [...acts, ...(values ?? []).map((it) => valueLine(it, returns, commit))];
  const unknown = values === undefined ? [UNKNOWN] : [];
  const created = commit.record?.watch === 'destroyed' ? [CREATED_AGAIN] : [];
  const unstated = returns.filter(({ change }) => !values?.some((it) => it.change === change));
  if (parsed.spec.allow.includes('overwrite')) {
    const warnings = [
      ...unknown,
      ...lines.map(({ text }) => `${text}; Allow accepts that`),
      ...unstated.map(returnText),
    ];
    return { warnings: [...created, ...(warnings.length === 0 ? [NEEDLESS_OVERWRITE] : warnings)] };
  }
  const issues = lines.map(({ path, text, remedy }) => ({
    path,
    message: `${text}; ${remedy}, or add ${ALLOW}`,
  }));
  const question = (it: Return) => `${returnText(it)}; that needs ${ALLOW} in the document`;
  return {
    issues: origin.strict ? issues : [],
    warnings: [...created, ...unknown, ...issues.map(({ message }) => message), ...unstated.map(question)],
    questions: (origin.strict ? unstated : returns).map(question),
  };
};

/** The keys at which a document overwrites one change. */
interface Overwritten {
  readonly change: string;
  readonly paths: readonly KeyPath[];
}

/** A return to the config of a revision that this change has rolled back. */
interface Return {
  readonly change: string;
  readonly revision: number;
}

const returnText = ({ change, revision }: Return): string =>
  `Undoes ${change}: returns to the config of revision ${revision}`;

/** @returns one entry for each author, or `undefined` if the last document is unknown. */
const overwrittenValues = async (
  runtime: Runtime,
  record: GroupRecord,
  commit: CommitEffects,
): Promise<readonly Overwritten[] | undefined> => {
  const { current, parsed } = commit;
  // The last file was lost with the table, so any value of the restored spec may be an operator's.
  if (record.restored && record.applied === undefined && current !== undefined) {
    const paths = changedPaths(current.properties, parsed.properties).filter(isSetting);
    return paths.length === 0 ? [] : [{ change: 'the restored spec', paths }];
  }
  const found = await findConflicts(runtime, record, commit);
  const rollback = loweredMax(record, commit);
  if (found === undefined && rollback === undefined) return undefined;
  const kept = commit.current?.spec.scaling ? MAX : SIZE;
  const conflicts = [
    ...(found ?? [])
      .filter(({ path }) => rollback === undefined || path.join() !== kept.join())
      .map(({ step, path }) => ({ change: changeText(step), path })),
    ...(rollback ? [{ change: describeChange(rollback), path: kept }] : []),
  ];
  return [...new Set(conflicts.map(({ change }) => change))].map((change) => ({
    change,
    paths: conflicts.filter((it) => it.change === change).map(({ path }) => path),
  }));
};

const findConflicts = async (
  runtime: Runtime,
  record: GroupRecord,
  { applied, current, written, parsed, isRepeated }: CommitEffects,
): Promise<readonly Conflict[] | undefined> => {
  if (current === undefined || isRepeated) return [];
  const live = current.properties;
  const properties = applied && (await appliedProperties(runtime, record, applied, live));
  if (applied === undefined || properties === undefined) return undefined;
  const last = { properties, mark: applied };
  const found = overwrites({ last, live, written: written.properties, next: parsed.properties });
  const oldest = record.history.at(-1);
  if (found.length === 0 || oldest === undefined) return conflictsAmong(found, []);
  // A kept allocation can be older than the last document, so the whole history is read unless it lacks that document.
  const { revision: number, specHash } = applied;
  const isPruned = specHash !== undefined && !record.history.some((it) => it.number === number);
  const since = isPruned ? { number, specHash, configHash: configHashOf(properties) } : oldest;
  return conflictsAmong(found, await readSteps(runtime, record, since));
};

const valueLine = (
  { change, paths }: Overwritten,
  returns: readonly Return[],
  { current, parsed }: CommitEffects,
): ConflictLine => {
  const keys = keyNames(
    paths,
    (path) => `live: ${shownValue(current?.properties ?? null, path) ?? 'not shown'}`,
  );
  const back = returns.find((it) => it.change === change);
  return {
    path: ['Properties', ...(paths[0] ?? [])].join('.'),
    text: `Undoes ${change}: conflict at ${keys}${back ? `; returns to the config of revision ${back.revision}` : ''}`,
    remedy: `copy the live values from holdfast group inspect ${parsed.spec.id} into the file`,
  };
};

const changeText = (step: Conflict['step']): string => {
  if (step === undefined) return 'a change that the history no longer has';
  return `${step.hasGap ? 'a change up to ' : ''}${describeChange(step.entry)}`;
};

const undoneRollback = (record: GroupRecord, { parsed }: CommitEffects): readonly Return[] => {
  const last = leftRevision(record, parsed.spec.configHash);
  if (last === undefined) return [];
  const rollback = record.history.find((it) => it.number === last.number + 1 && originOf(it) === 'rollback');
  return [{ change: rollback ? describeChange(rollback) : 'a rollback', revision: last.number }];
};

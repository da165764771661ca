import type { GroupRecord } from '../../core/group/group-record.js';
import { revisionOriginOf } from '../../core/revision/origin.js';
import { lastDocumentSize, sizeToCarryOver } from '../../core/scaling/kept-size.js';
import {
  type Allocation,
  declaredSize,
  type Revision,
  scalesOnLoadOrAlarms,
} from '../../core/spec/group-spec.js';
import { replaceAllocation } from '../../core/spec/with-allocation.js';
import type { ParsedSpec } from '../../ports/spec-parser.js';
import type { Runtime } from '../runtime.js';
import type { CommitFindings } from './findings.js';
import type { CommitOrigin } from './origin.js';

interface StoredSizeContext {
  readonly record: GroupRecord | undefined;
  readonly current: Revision | undefined;
  readonly origin: CommitOrigin;
  /** The document declares the same `Allocation` as the last applied one. Only a commit with `--changed` can know this. */
  readonly repeatsAllocation: boolean;
}

/**
 * Returns the document with the group's current size in place of its own, unless the document asks for a different size than
 * before.
 */
export const carryOverCurrentSize = (
  runtime: Runtime,
  requested: ParsedSpec,
  stored: StoredSizeContext,
): CommitFindings & { readonly parsed: ParsedSpec } => {
  const { allocation, says } = sizeToKeep(requested, stored);
  if (allocation === undefined) return { parsed: requested, says };
  const parsed = runtime.parser.group(
    requested.spec.id,
    replaceAllocation(requested.properties, allocation),
    true,
  );
  return parsed.ok ? { parsed: parsed.value, says } : { parsed: requested };
};

/** The `Size` that a user's document declares; `undefined` for pets, and for a commit that is derived from a stored revision. */
export const documentSizeOf = (
  { spec: { allocation } }: ParsedSpec,
  origin: CommitOrigin,
): number | undefined => {
  if (origin.resumed !== undefined) return origin.resumed.documentSize;
  if (origin.stack !== undefined && 'remaining' in origin.stack) return origin.stack.documentSize;
  return origin.again || origin.edited || allocation.kind !== 'size' ? undefined : allocation.size;
};

const sizeToKeep = (
  requested: ParsedSpec,
  stored: StoredSizeContext,
): CommitFindings & { readonly allocation?: Allocation } => {
  const { record, current, origin } = stored;
  const allocation = keepsScale(requested, stored);
  if (allocation !== undefined)
    return {
      allocation,
      says: [
        `Allocation did not change in the document: the later scale to ${declaredSize(allocation)} stays`,
      ],
    };
  const written = documentSizeOf(requested, origin);
  if (
    written === undefined ||
    origin.resumed !== undefined ||
    origin.again ||
    requested.spec.scaling === undefined
  )
    return {};
  if (record === undefined || record.watch === 'destroyed' || current?.spec.allocation.kind !== 'size')
    return {};
  const size = sizeToCarryOver(record, current.spec, requested.spec);
  if (size === undefined) return {};
  const last = lastDocumentSize(record);
  // The plan line is omitted if the group scales by load both before and after the commit, because the declared size then has no
  // effect.
  const lines = (line: string) =>
    scalesOnLoadOrAlarms(current.spec.scaling) && scalesOnLoadOrAlarms(requested.spec.scaling) ? [] : [line];
  if (last === written)
    return {
      allocation: { kind: 'size', size },
      says: lines(
        `Size is ${written} as in the last document: the group keeps its size, ${size} within Min and Max`,
      ),
    };
  const wasResized = record.history.some((entry) => ['scale', 'shrink'].includes(revisionOriginOf(entry)));
  return last === undefined && wasResized
    ? {
        says: lines(
          `Size ${written} replaces the current size of ${record.declared}: the last document's Size is unknown`,
        ),
      }
    : {};
};

/**
 * Returns the current allocation if a later scale set it and the file has not changed its own. As in `kubectl apply`, an unchanged
 * value does not undo the scale.
 */
const keepsScale = (
  { spec: { allocation } }: ParsedSpec,
  { record, current, repeatsAllocation }: StoredSizeContext,
): Allocation | undefined => {
  if (record === undefined || current === undefined || record.watch === 'destroyed') return undefined;
  const scaled = JSON.stringify(current.spec.allocation) !== JSON.stringify(allocation);
  return repeatsAllocation && scaled ? current.spec.allocation : undefined;
};

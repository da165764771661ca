import type { GroupRecord } from '../../core/group/group-record.js';
import { originOf } from '../../core/revision/origin.js';
import { keptSize, lastDocumentSize } from '../../core/scaling/kept-size.js';
import { type Allocation, declaredSize, followsLoad, type Revision } from '../../core/spec/group-spec.js';
import { withAllocation } from '../../core/spec/with-allocation.js';
import type { ParsedSpec } from '../../ports/spec-parser.js';
import type { Runtime } from '../runtime.js';
import type { Findings } from './findings.js';
import type { Origin } from './origin.js';

interface Stored {
  readonly record: GroupRecord | undefined;
  readonly current: Revision | undefined;
  readonly origin: Origin;
  /** With `--changed`: the `Allocation` is that of the last document. */
  readonly repeatsAllocation: boolean;
}

/** Gives a document the group's current size, if the document does not ask for another. */
export const keepSize = (
  runtime: Runtime,
  asked: ParsedSpec,
  stored: Stored,
): Findings & { readonly parsed: ParsedSpec } => {
  const { allocation, says } = sizeToKeep(asked, stored);
  if (allocation === undefined) return { parsed: asked, says };
  const parsed = runtime.parser.group(asked.spec.id, withAllocation(asked.properties, allocation), true);
  return parsed.ok ? { parsed: parsed.value, says } : { parsed: asked };
};

/** The `Size` that a user's document declares; `undefined` for pets, and for a commit that is derived from a stored revision. */
export const documentSizeOf = ({ spec: { allocation } }: ParsedSpec, origin: Origin): number | undefined => {
  if (origin.resumed !== undefined) return origin.resumed.documentSize;
  if (origin.stack !== undefined && 'remaining' in origin.stack) return origin.stack.documentSize;
  return origin.again || origin.edited || allocation.kind !== 'size' ? undefined : allocation.size;
};

const sizeToKeep = (asked: ParsedSpec, stored: Stored): Findings & { readonly allocation?: Allocation } => {
  const { record, current, origin } = stored;
  const allocation = keepsScale(asked, stored);
  if (allocation !== undefined)
    return {
      allocation,
      says: [
        `Allocation did not change in the document: the later scale to ${declaredSize(allocation)} stays`,
      ],
    };
  const written = documentSizeOf(asked, origin);
  if (
    written === undefined ||
    origin.resumed !== undefined ||
    origin.again ||
    asked.spec.scaling === undefined
  )
    return {};
  if (record === undefined || record.watch === 'destroyed' || current?.spec.allocation.kind !== 'size')
    return {};
  const size = keptSize(record, current.spec, asked.spec);
  if (size === undefined) return {};
  const last = lastDocumentSize(record);
  // The declared size has no effect on a group that keeps following a load.
  const lines = (line: string) =>
    followsLoad(current.spec.scaling) && followsLoad(asked.spec.scaling) ? [] : [line];
  if (last === written)
    return {
      allocation: { kind: 'size', size },
      says: lines(
        `Size is ${written} as in the last document: the group keeps its size, ${size} within Min and Max`,
      ),
    };
  const wasResized = record.history.some((entry) => ['scale', 'shrink'].includes(originOf(entry)));
  return last === undefined && wasResized
    ? {
        says: lines(
          `Size ${written} replaces the current size of ${record.declared}: the last document's Size is unknown`,
        ),
      }
    : {};
};

/** As in `kubectl apply`, an Allocation that the file did not change does not undo a later scale. */
const keepsScale = (
  { spec: { allocation } }: ParsedSpec,
  { record, current, repeatsAllocation }: Stored,
): Allocation | undefined => {
  if (record === undefined || current === undefined || record.watch === 'destroyed') return undefined;
  const scaled = JSON.stringify(current.spec.allocation) !== JSON.stringify(allocation);
  return repeatsAllocation && scaled ? current.spec.allocation : undefined;
};

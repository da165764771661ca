import type { Instant } from '../../core/base/ids.js';
import type { Json } from '../../core/base/json.js';
import { getAt } from '../../core/base/json-path.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { holdInForce } from '../../core/plan/desired-size.js';
import { type KeptValue, withKept } from '../../core/revision/later-changes.js';
import { declaredSize, type Revision } from '../../core/spec/group-spec.js';
import type { ParsedSpec } from '../../ports/spec-parser.js';
import type { Runtime } from '../runtime.js';
import { sizedNow } from '../window/limits-in-force.js';

export const MAX = ['Scaling', 'Max'];

interface InForce {
  readonly record: GroupRecord;
  readonly current: Revision;
  readonly now: Instant;
}

/** Keeps the current `Max` if the restored one is below the size in force. A kept size that has no `Max` now gets none. */
export const keptMax = (
  { record, current, now }: InForce,
  restored: Json,
  keepsSize = false,
): readonly KeptValue[] => {
  const max = getAt(restored, MAX);
  // No pass may have applied a new hold yet.
  const scaled = holdInForce(record, now) ?? record.scaled;
  const size = declaredSize(sizedNow(current, now, { ...record, scaled }).spec.allocation);
  if (typeof max !== 'number' || max >= size) return [];
  const { scaling } = current.spec;
  if (scaling === undefined) return keepsSize ? [{ path: ['Scaling'], value: undefined }] : [];
  return scaling.max > max ? [{ path: MAX, value: scaling.max }] : [];
};

/** A reverted document or a stack's rollback with the current `Max`, and its plan line; `undefined` if its own is enough. */
export const withKeptMax = (
  { parser, clock }: Pick<Runtime, 'parser' | 'clock'>,
  { spec, properties }: ParsedSpec,
  record: GroupRecord,
  current: Revision,
): { readonly parsed: ParsedSpec; readonly line: string } | undefined => {
  const [kept] = keptMax({ record, current, now: clock.now() }, properties);
  const parsed = kept && parser.group(spec.id, withKept(properties, [kept]), true);
  if (!parsed?.ok) return undefined;
  return {
    parsed: parsed.value,
    line: `Keeps Scaling.Max at ${kept?.value}: ${spec.scaling?.max} is below the desired size. Copy that into your file or template`,
  };
};

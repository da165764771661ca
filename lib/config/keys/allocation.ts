import * as z from 'zod';
import { logicalId } from '../../core/base/ids.js';
import { isIpv4, looksLikeIpv4 } from '../../core/base/ip-range.js';
import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';
import type { Allocation } from '../../core/spec/group-spec.js';
import type { DocumentPath } from '../../core/text/issue-path.js';
import { type DocumentMistake, quotedValue } from '../../core/text/schema-issues.js';
import { KEY_DEFAULTS } from '../default-values.js';
import type { KeyRules } from './key-rules.js';

/** The largest `Size` of a group. A larger one is assumed to be a typo. */
export const MAX_GROUP_SIZE = 10_000;

const SIZE = `must be a whole number from 0 to ${MAX_GROUP_SIZE}`;

export const sizeSchema = z.int({ error: SIZE }).min(0, { error: SIZE }).max(MAX_GROUP_SIZE, { error: SIZE });

/** The most logical IDs of a group. A longer list is assumed to be a mistake. */
export const MAX_PETS = 1_000;

/** The pattern of a logical ID, which must be readable, and valid as an EC2 tag value. */
export const LOGICAL_ID_PATTERN = /^[A-Za-z0-9][A-Za-z0-9._:-]{0,127}$/;

export const allocationSchema = z.strictObject({
  Size: sizeSchema
    .meta({
      description: 'Number of interchangeable instances (cattle)',
      default: KEY_DEFAULTS.Allocation.Size,
      examples: [3],
    })
    .optional(),
  LogicalIDs: z
    .array(
      z.string().regex(LOGICAL_ID_PATTERN, {
        error: 'must be 1 to 128 of letters, digits, ".", "_", ":" and "-", starting with a letter or digit',
      }),
    )
    .max(MAX_PETS)
    .nullable()
    .meta({
      description:
        "Identities of the instances (pets). An IPv4 address becomes the instance's private address",
      absent: 'none: cattle',
      examples: [['10.0.1.10', '10.0.2.10', '10.0.3.10']],
    })
    .optional(),
});

export type AllocationProperties = z.infer<typeof allocationSchema>;

/**
 * Converts `Allocation` to the core type. A group has cattle unless it lists LogicalIDs. InfraKit prints the unused key as `Size:
 * 0` or `LogicalIDs: null`.
 */
export const toAllocation = ({ Size, LogicalIDs }: AllocationProperties): Allocation =>
  LogicalIDs && LogicalIDs.length > 0
    ? { kind: 'logicalIds', logicalIds: LogicalIDs.map(logicalId) }
    : { kind: 'size', size: Size ?? KEY_DEFAULTS.Allocation.Size };

const filled = (value: Json | undefined): value is readonly Json[] =>
  Array.isArray(value) && value.length > 0;

/** InfraKit's rules and messages for an Allocation. Unlike InfraKit, Holdfast accepts a Size of 0. */
export const allocationMistakes = (properties: JsonObject): readonly DocumentMistake[] => {
  const { Allocation } = properties;
  const path = ['Allocation'];
  if (Allocation === undefined || Allocation === null)
    return [{ path, message: 'Allocation must not be blank' }];
  if (!isJsonObject(Allocation)) return [];
  const { Size, LogicalIDs } = Allocation;
  const noIds =
    LogicalIDs === undefined || LogicalIDs === null || (Array.isArray(LogicalIDs) && LogicalIDs.length === 0);
  if (Size === undefined && noIds) {
    // An unknown key is reported separately, and is probably a misspelling of the missing one.
    const strays = Object.keys(Allocation).some((key) => key !== 'Size' && key !== 'LogicalIDs');
    return strays ? [] : [{ path, message: 'Allocation must not be blank' }];
  }
  const mistakes: DocumentMistake[] = [];
  if (Size !== undefined && Size !== 0 && !noIds) {
    mistakes.push({ path, message: 'Only one Allocation method may be used' });
  }
  return filled(LogicalIDs) ? [...mistakes, ...logicalIdMistakes(LogicalIDs)] : mistakes;
};

const logicalIdMistakes = (ids: readonly Json[]): readonly DocumentMistake[] => {
  const seen = new Set<Json>();
  const anyAddress = ids.some((id) => typeof id === 'string' && looksLikeIpv4(id));
  return ids.flatMap((id, index): readonly DocumentMistake[] => {
    if (typeof id !== 'string') return [];
    const path: DocumentPath = ['Allocation', 'LogicalIDs', index];
    const again = seen.has(id);
    seen.add(id);
    if (again) return [{ path, message: `LogicalID ${quotedValue(id)} specified more than once` }];
    if (looksLikeIpv4(id) && !isIpv4(id))
      return [{ path, message: `must be an IPv4 address, not ${quotedValue(id)}` }];
    if (anyAddress && !looksLikeIpv4(id)) {
      return [
        {
          path,
          message: `must be an IPv4 address like the others, not ${quotedValue(id)}; do not mix the two`,
        },
      ];
    }
    return [];
  });
};

export const allocationRules: KeyRules = {
  mistakes: allocationMistakes,
};

import { DamagedItemError } from '../../core/base/errors.js';
import type { TableItem } from './dynamo-table.js';

/** The names of the required attributes, by their kind. */
type Shape = Readonly<Partial<Record<'string' | 'number' | 'list' | 'map', readonly string[]>>>;

/** The attributes that every group summary must have. Every release has written them, so only a manual edit can remove one. */
export const REQUIRED_SUMMARY_ATTRIBUTES = {
  string: ['id', 'watch'],
  number: ['revision'],
  map: ['status', 'breaker'],
  list: ['impaired', 'foreign'],
};
export const REQUIRED_GROUP_ATTRIBUTES: Shape = {
  ...REQUIRED_SUMMARY_ATTRIBUTES,
  string: [...REQUIRED_SUMMARY_ATTRIBUTES.string, 'specHash'],
  map: [...REQUIRED_SUMMARY_ATTRIBUTES.map, 'backoff'],
  list: [
    ...REQUIRED_SUMMARY_ATTRIBUTES.list,
    'history',
    'orders',
    'closedTokens',
    'adopting',
    'destroying',
    'noRoom',
  ],
};
export const REQUIRED_SPEC_ATTRIBUTES: Shape = { string: ['id'], map: ['properties', 'pins'] };

const kindOf = (value: unknown): string => {
  if (Array.isArray(value)) return 'list';
  return typeof value === 'object' && value !== null ? 'map' : typeof value;
};

/** The error for an item, or for the document in it, that lacks an attribute of this shape. */
export const damagedItemErrorOf = (
  item: TableItem,
  shape: Shape,
  value: unknown = item,
): DamagedItemError | undefined => {
  if (kindOf(value) !== 'map') return new DamagedItemError(item, 'its document is not a JSON object');
  for (const [kind, names] of Object.entries(shape)) {
    const wrong = names.find((name) => kindOf((value as TableItem)[name]) !== kind);
    if (wrong !== undefined) return new DamagedItemError(item, `"${wrong}" is missing or is not a ${kind}`);
  }
  return undefined;
};

/** The value of an attribute that holds JSON text; `null` if it is invalid. */
export const parseJsonAttribute = (text: unknown): unknown => {
  try {
    return JSON.parse(String(text));
  } catch {
    return null;
  }
};

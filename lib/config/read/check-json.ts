import type { DocumentPath } from '../../core/text/issue-path.js';
import type { DocumentMistake } from '../../core/text/schema-issues.js';
import { MAX_DOCUMENT_VALUES, MAX_NESTING_DEPTH } from '../limits.js';
import { forbiddenKeyError } from './key-problem.js';

/**
 * Returns the first non-JSON value, `__proto__` key or exceeded limit. It is for values that did not come through
 * `readText`.
 */
export const firstJsonMistake = (value: unknown): DocumentMistake | undefined => {
  const open: { readonly value: unknown; readonly path: DocumentPath }[] = [{ value, path: [] }];
  let count = 0;
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const { value: at, path } = next;
    count += 1;
    if (count > MAX_DOCUMENT_VALUES)
      return { path: [], message: `holds more than ${MAX_DOCUMENT_VALUES} values` };
    if (path.length > MAX_NESTING_DEPTH)
      return { path, message: `is nested deeper than ${MAX_NESTING_DEPTH} levels` };
    if (at === null || at === undefined || typeof at === 'string' || typeof at === 'boolean') continue;
    if (typeof at === 'number') {
      if (!Number.isFinite(at)) return { path, message: `must be a number that JSON knows, not ${at}` };
    } else if (Array.isArray(at)) {
      for (const [index, item] of at.entries()) open.push({ value: item, path: [...path, index] });
    } else if (typeof at === 'object') {
      for (const [key, item] of Object.entries(at)) {
        const problem = forbiddenKeyError(key);
        if (problem !== undefined) return { path: [...path, key], message: problem };
        open.push({ value: item, path: [...path, key] });
      }
    } else return { path, message: `must be JSON, not a ${typeof at}` };
  }
  return undefined;
};

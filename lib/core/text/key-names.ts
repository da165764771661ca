import type { KeyPath } from '../base/json-path.js';
import { sanitizedLine } from './plain-text.js';

const MAX_LISTED = 10;

/** Names keys of a document on one line. Their values may be secrets, so only a `remark` can show one. */
export const keyPathsText = (paths: readonly KeyPath[], remark?: (path: KeyPath) => string): string => {
  const names = paths
    .slice(0, MAX_LISTED)
    .map((path) => `${sanitizedLine(path.join('.'))}${remark ? ` (${sanitizedLine(remark(path))})` : ''}`);
  return `${names.join(', ')}${paths.length > MAX_LISTED ? ` and ${paths.length - MAX_LISTED} more` : ''}`;
};

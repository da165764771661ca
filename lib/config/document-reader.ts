import type { FlavorRegistry } from '../ports/flavor.js';
import type { DocumentReader } from '../ports/spec-parser.js';
import { parseDocument } from './parse-document.js';

/** Returns a reader that parses a config document of any format, using these flavors. */
export const documentReader =
  (flavors: FlavorRegistry): DocumentReader =>
  (text, file) => {
    const parsed = parseDocument(text, { file, flavors });
    return parsed.ok ? { ok: true, value: parsed.groups } : parsed;
  };

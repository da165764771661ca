import type { GroupId } from '../core/base/ids.js';
import type { InputIssue } from '../core/base/issue.js';
import { isJsonObject, type Json } from '../core/base/json.js';
import type { GroupSpec } from '../core/spec/group-spec.js';
import { formatThousands } from '../core/text/in-figures.js';
import { type DocumentPath, parsePath, pathText } from '../core/text/issue-path.js';
import { quotedValue, valueAtPath } from '../core/text/schema-issues.js';
import type { FlavorRegistry } from '../ports/flavor.js';
import { MAX_GROUPS, MAX_GROUPS_BYTES } from './limits.js';
import { parseGroupWithMistakes, truncateIssues } from './parse-group.js';
import { extractGroups } from './read/document-formats.js';
import { UNRENDERED_TEMPLATE_TEXT, unrenderedTemplateError } from './read/form-mistakes.js';
import {
  type ParsedText,
  type PositionedWarning,
  parseJsonOrYaml,
  type TextDocument,
  type TextPosition,
} from './read/read-text.js';

/** One group of a document. */
export interface ParsedGroup {
  readonly id: GroupId;
  /** The Properties in the form that is stored (`propertiesToStore`). */
  readonly properties: Json;
  readonly spec: GroupSpec;
  /** Probable mistakes, each with a suggested fix. */
  readonly warnings: readonly string[];
  /** Returns the line and column in the file of a key path in the group's `Properties`, or of the path's nearest existing ancestor. */
  at(path: string): TextPosition;
}

export type ParsedDocument =
  | { readonly ok: true; readonly groups: readonly ParsedGroup[] }
  | { readonly ok: false; readonly issues: readonly InputIssue[] };

export interface ParseOptions {
  /** The file name that issues show. */
  readonly file: string;
  readonly flavors: FlavorRegistry;
}

/**
 * Parses a config document with one or more groups, as JSON or YAML, in any accepted format. It reports all errors at
 * once, each with its position, and never throws for bad input.
 */
export const parseDocument = (text: string, { file, flavors }: ParseOptions): ParsedDocument => {
  const read = parseJsonOrYaml(text, file);
  const length = read.documents.reduce((sum, { value }) => sum + textLength(value), 0);
  if (length > MAX_TEXT_LENGTH) {
    const message = `has ${formatThousands(length)} characters of text after its anchors are expanded, and a commit can have ${formatThousands(MAX_GROUPS_BYTES)} bytes: split it into several files`;
    return { ok: false, issues: [{ path: '', message, at: { file, line: 1, column: 1 } }] };
  }
  const issues: InputIssue[] = read.mistakes.map(({ path, message, at }) => ({
    path: pathText(path),
    message,
    at: { file, ...at },
  }));
  if (read.documents.length === 0 && issues.length === 0) {
    issues.push({ path: '', message: 'is empty; it names no group', at: { file, line: 1, column: 1 } });
  }
  const groups: ParsedGroup[] = [];
  const seen = new Map<string, TextPosition>();
  // An unreadable value is replaced with null, and the errors that this causes are suppressed.
  const unread = new Set(read.mistakes.map(({ path }) => pathText(path)));
  for (const document of read.documents) {
    const report = (path: DocumentPath, message: string) => {
      if (unread.has(pathText(path))) return;
      const at = document.at(path, /^(?:unknown|duplicate|the key) /.test(message) ? 'key' : 'value');
      const value = valueAtPath(document.value, path);
      const template = typeof value === 'string' ? unrenderedTemplateError(value) : undefined;
      issues.push({ path: pathText(path), message: template ?? message, at: { file, ...at } });
    };
    const declared = extractGroups(document.value);
    for (const { path, message } of declared.mistakes) report(path, message);
    for (const group of declared.groups) {
      const outcome = parseGroupWithMistakes(group.id, group.properties, flavors);
      const first = typeof group.id === 'string' ? seen.get(group.id) : undefined;
      if (first !== undefined) {
        report(group.idPath, `duplicate group ${quotedValue(group.id)}; the first is on line ${first.line}`);
      } else if (typeof group.id === 'string') seen.set(group.id, document.at(group.idPath, 'key'));
      if (outcome.ok) {
        const warnings = [...(group.warnings ?? []), ...outcome.warnings];
        groups.push(placed({ ...outcome, warnings }, document, group.path));
      } else {
        for (const message of outcome.idMistakes) report(group.idPath, message);
        for (const { path, message } of outcome.mistakes) report([...group.path, ...path], message);
      }
    }
  }
  if (seen.size > MAX_GROUPS) {
    const message = `has ${formatThousands(seen.size)} groups; a document can have ${formatThousands(MAX_GROUPS)}: split it into several files`;
    issues.unshift({ path: '', message, at: { file, line: 1, column: 1 } });
  }
  const bytes = groups.reduce(
    (sum, { properties }) => sum + Buffer.byteLength(JSON.stringify(properties)),
    0,
  );
  if (bytes > MAX_GROUPS_BYTES) {
    const message = `has groups of ${formatThousands(bytes)} bytes after its anchors are expanded, and a commit can have ${formatThousands(MAX_GROUPS_BYTES)}: split it into several files`;
    issues.unshift({ path: '', message, at: { file, line: 1, column: 1 } });
  }
  if (issues.length === 0) return { ok: true, groups: withRemarks(groups, read.warnings) };
  return { ok: false, issues: truncateIssues(causes(issues, read), { file, line: 1, column: 1 }) };
};

/**
 * The most characters of all keys and strings in a document. YAML aliases can repeat a long text thousands of times, so this is
 * checked before any text is read. The exact limit is checked later on the stored form, which is smaller, so this one is twice as
 * high.
 */
const MAX_TEXT_LENGTH = 2 * MAX_GROUPS_BYTES;

/** The length of all keys and texts. It takes one step for each value, and reads no text. */
const textLength = (value: Json | undefined): number => {
  if (typeof value === 'string') return value.length;
  if (Array.isArray(value)) return value.reduce((sum: number, item: Json) => sum + textLength(item), 0);
  if (!isJsonObject(value)) return 0;
  return Object.entries(value).reduce((sum, [key, inner]) => sum + key.length + textLength(inner), 0);
};

/**
 * Adds a likely cause to the issues: an invisible character on the same line, or an unrendered template. A template gets a single
 * error, because rendering will change the others.
 */
const causes = (issues: readonly InputIssue[], read: ParsedText): readonly InputIssue[] => {
  const template = issues.find(({ message }) => message === UNRENDERED_TEMPLATE_TEXT);
  if (template !== undefined) return [template];
  return issues.map((issue) => {
    const invisible = issue.at && read.invisibleIn(issue.at.line);
    return invisible === undefined
      ? issue
      : { ...issue, message: `${issue.message}${issue.message.endsWith('?') ? '' : ';'} ${invisible}` };
  });
};

/** Assigns each warning about the text to the group that contains its line. */
const withRemarks = (
  groups: readonly ParsedGroup[],
  remarks: readonly PositionedWarning[],
): readonly ParsedGroup[] => {
  const starts = groups.map((group) => group.at('').line);
  const groupOf = ({ at }: PositionedWarning): number =>
    Math.max(
      0,
      starts.findLastIndex((line) => line <= at.line),
    );
  return groups.map((group, index) => {
    const own = remarks.filter((remark) => groupOf(remark) === index);
    const told = own.map(({ at, message }) => `line ${at.line}, column ${at.column}: ${message}`);
    return own.length === 0 ? group : { ...group, warnings: [...told, ...group.warnings] };
  });
};

const placed = (
  group: Pick<ParsedGroup, 'id' | 'properties' | 'spec' | 'warnings'>,
  document: TextDocument,
  path: DocumentPath,
): ParsedGroup => ({
  id: group.id,
  properties: group.properties,
  spec: group.spec,
  warnings: group.warnings,
  at: (inner) => document.at([...path, ...parsePath(inner)], 'value'),
});

import type { ErrorCode } from 'yaml';
import type { OffsetMessage } from './json-text.js';

/** An error of the YAML parser. */
export interface YamlSyntaxError {
  readonly code: ErrorCode;
  readonly message: string;
  readonly pos: readonly [number, number];
}

/** The most syntax errors that `syntaxMistakes` reports. */
const MAX_SYNTAX_MISTAKES = 10;
/** This many parser errors are enough to find `MAX_SYNTAX_MISTAKES` distinct lines. */
const MAX_EXAMINED_ERRORS = 200;

export const UNRENDERED_TEMPLATE_TEXT = 'this is a template: render it first';

/** A Go template action at the start of a value or a line. */
const ACTION = /(?:^|[:,[{-])[ \t]*(\{\{[^}]{0,200}\}\})/m;
/**
 * Matches a Go template action that is not a plain field. Fields such as `{{.Names}}` are excluded, because boot scripts use them
 * for Docker's `--format`.
 */
const NO_FIELD = /\{\{-?\s*[^\s.{}-]/;

/** Finds the real cause of the first syntax error: an unrendered template, or a title above the document. */
export const syntaxErrorCause = (source: string, first: number): OffsetMessage | undefined => {
  const template = templateIn(source, first);
  return template === undefined ? titleIn(source) : { offset: template, message: UNRENDERED_TEMPLATE_TEXT };
};

/** Rewords the parser's errors as fixes. Only the first of each line is kept, because it usually causes the rest. */
export const syntaxMistakes = (
  source: string,
  errors: readonly YamlSyntaxError[],
): readonly OffsetMessage[] => {
  const lines = new Set<number>();
  const first = errors.slice(0, MAX_EXAMINED_ERRORS).filter(({ pos }) => {
    const line = lineStart(source, pos[0]);
    const isNew = !lines.has(line);
    lines.add(line);
    return isNew;
  });
  return first
    .slice(0, MAX_SYNTAX_MISTAKES)
    .map((error) => ({ offset: error.pos[0], message: wordsOf(error, source) }));
};

/** The error message for a rejected value that contains a template action, or else `undefined`. */
export const unrenderedTemplateError = (value: string): string | undefined =>
  !value.includes('\n') && value.includes('{{') && value.includes('}}', value.indexOf('{{'))
    ? UNRENDERED_TEMPLATE_TEXT
    : undefined;

const templateIn = (source: string, error: number): number | undefined => {
  const start = lineStart(source, error);
  const line = lineAt(source, start);
  const inLine = line.search(NO_FIELD);
  if (inLine >= 0) return start + inLine;
  const action = ACTION.exec(source);
  return action === null ? undefined : action.index + action[0].length - (action[1] ?? '').length;
};

/** Finds a line of prose above a JSON document. */
const titleIn = (source: string): OffsetMessage | undefined => {
  const [, blank = '', title = ''] = /^(\s*)([^\s{["'#%][^:\n]*)\n\s*[{[]/.exec(source) ?? [];
  return title === ''
    ? undefined
    : { offset: blank.length, message: 'a title precedes the document; begin its line with "#"' };
};

const WORDS: Partial<Readonly<Record<ErrorCode, string>>> = {
  BLOCK_AS_IMPLICIT_KEY: 'a second ": " in one line; put the text in quotes',
  MULTILINE_IMPLICIT_KEY: 'this is not a key with a value; a ":" followed by a space is missing',
  TAB_AS_INDENT: 'is indented with a tab; use spaces',
};

const wordsOf = ({ code, message, pos }: YamlSyntaxError, source: string): string => {
  if (message.startsWith('Unexpected alias')) return '"*" begins an alias in YAML; put the text in quotes';
  if (code === 'BAD_SCALAR_START')
    return `"${source.charAt(pos[0])}" cannot begin a text in YAML; put the text in quotes`;
  const [line = ''] = message.split('\n');
  return WORDS[code] ?? `${line.charAt(0).toLowerCase()}${line.slice(1, 200)}`;
};

const lineStart = (source: string, offset: number): number => source.lastIndexOf('\n', offset - 1) + 1;

const lineAt = (source: string, start: number): string => {
  const end = source.indexOf('\n', start);
  return source.slice(start, end < 0 ? source.length : end);
};

import { Composer, type CST, Lexer, LineCounter, Parser } from 'yaml';
import type { Json } from '../../core/base/json.js';
import type { DocumentPath } from '../../core/text/issue-path.js';
import type { DocumentMistake } from '../../core/text/schema-issues.js';
import {
  MAX_CONFIG_TEXT_BYTES,
  MAX_DOCUMENT_VALUES,
  MAX_LEXER_TOKENS,
  MAX_NESTING_DEPTH,
} from '../limits.js';
import { syntaxErrorCause, syntaxMistakes } from './form-mistakes.js';
import { firstInvisibleOffset, invisibleCharacterName } from './invisible.js';
import { looksLikeJson, type OffsetMessage, type ScannedJsonText, scanJsonText } from './json-text.js';
import { offsetOfPath, YamlTreeReader } from './read-tree.js';

/** The most syntax errors that are reported for one text. */
const MAX_MISTAKES = 50;

/** Line and column, from 1. */
export interface TextPosition {
  readonly line: number;
  readonly column: number;
}

/** One document of a text, with the position of everything in it. */
export interface TextDocument {
  readonly value: Json;
  /** The position of a key or its value, or of the nearest existing ancestor. */
  at(path: DocumentPath, what: 'key' | 'value'): TextPosition;
}

export interface PositionedMistake extends DocumentMistake {
  readonly at: TextPosition;
}

/** A warning about valid text that may not mean what was intended. */
export interface PositionedWarning {
  readonly message: string;
  readonly at: TextPosition;
}

export interface ParsedText {
  readonly documents: readonly TextDocument[];
  readonly mistakes: readonly PositionedMistake[];
  readonly warnings: readonly PositionedWarning[];
  /** Returns the name of an invisible character in this line, which may explain a mistake there, or `undefined`. */
  invisibleIn(line: number): string | undefined;
}

/**
 * Reads one or more documents (`---`) of JSON or YAML 1.2. A `.yaml` or `.yml` file is YAML. Any other text is JSON if
 * it starts with a bracket, and may have comments and trailing commas.
 *
 * Anchors, aliases and merge keys are supported. Duplicate keys, `__proto__`, non-JSON numbers and exceeded limits are
 * errors. No text takes more than five seconds of CPU.
 */
export const parseJsonOrYaml = (text: string, file = ''): ParsedText => {
  const source = withoutFence(withLineFeeds(text.startsWith('\ufeff') ? text.slice(1) : text));
  const lines = new LineCounter();
  const placed = (offset: number): TextPosition => {
    const { line, col } = lines.linePos(offset);
    return { line: Math.max(1, line), column: Math.max(1, col) };
  };
  const told = (mistakes: readonly OffsetMessage[]): ParsedText => ({
    documents: [],
    mistakes: mistakes.map(({ offset, message }) => ({ path: [], message, at: placed(offset) })),
    warnings: [],
    invisibleIn: invisibleIn(source),
  });
  if (Buffer.byteLength(text) > MAX_CONFIG_TEXT_BYTES) {
    return told([
      { offset: 0, message: `is larger than ${MAX_CONFIG_TEXT_BYTES} bytes; split it into several files` },
    ]);
  }
  const json = !/\.ya?ml$/i.test(file) && looksLikeJson(source) ? scanJsonText(source) : undefined;
  const tokens = tokensOf(json?.text ?? source, lines);
  if (tokens === undefined) {
    return told([
      { offset: 0, message: `has more than ${MAX_LEXER_TOKENS} tokens; split it into several files` },
    ]);
  }
  const deep = tooDeep(tokens);
  if (deep !== undefined) {
    return told([{ offset: deep, message: `is nested deeper than ${MAX_NESTING_DEPTH} levels` }]);
  }

  const composed = [
    ...new Composer({ uniqueKeys: false, merge: false, prettyErrors: false }).compose(tokens),
  ];
  const errors = composed.flatMap((document) => [...document.errors, ...document.warnings]);
  // A tab used as indentation causes the other errors.
  const tab = errors.find(({ code }) => code === 'TAB_AS_INDENT');
  const wrong = json?.mistakes.length ? json.mistakes : syntaxMistakes(source, tab ? [tab] : errors);
  const cause = wrong[0] === undefined ? undefined : syntaxErrorCause(source, wrong[0].offset);
  if (cause !== undefined) return told([cause]);
  if (json?.mistakes.length) return told(wrong);

  const documents: TextDocument[] = [];
  const mistakes: PositionedMistake[] = [...told(wrong).mistakes];
  let values = 0;
  for (const document of composed) {
    if (document.directives?.yaml.version !== '1.2') {
      mistakes.push({ path: [], message: 'must be YAML 1.2; remove the %YAML directive', at: placed(0) });
    }
    if (document.errors.length + document.warnings.length > 0 || document.contents === null) continue;
    const report = (path: DocumentPath, message: string, offset: number) => {
      if (mistakes.length < MAX_MISTAKES) mistakes.push({ path, message, at: placed(offset) });
    };
    const reader = new YamlTreeReader(source, report, MAX_DOCUMENT_VALUES - values);
    const tree = reader.read(document.contents, []);
    values += reader.count;
    if (values > MAX_DOCUMENT_VALUES) break;
    if (tree.value === null) continue;
    documents.push({ value: tree.value, at: (path, what) => placed(offsetOfPath(tree.located, path, what)) });
  }
  const warnings = [...unquotedWarning(json), ...invisibleWarning(json?.text ?? source)];
  return {
    documents,
    mistakes,
    warnings: warnings.map(({ offset, message }) => ({ message, at: placed(offset) })),
    invisibleIn: invisibleIn(source),
  };
};

/** Converts line ends of CR alone, as in classic Mac OS, to LF. YAML allows them, but the parser does not support them. */
const withLineFeeds = (text: string): string => (text.includes('\n') ? text : text.replaceAll('\r', '\n'));

/** Blanks out a Markdown code fence around a pasted document, and preserves all offsets. */
const withoutFence = (text: string): string =>
  text.replace(
    /^(\s*```[\w-]*[ \t\r]*)(\n[\s\S]*\n)(```\s*)$/,
    (_, opening: string, document: string, closing: string) =>
      `${opening.replace(/\S/g, ' ')}${document}${closing.replaceAll('`', ' ')}`,
  );

const invisibleIn = (source: string): ParsedText['invisibleIn'] => {
  let rows: readonly string[] | undefined;
  // The result is cached, because all errors of a document may be on one long line.
  const columns = new Map<number, number>();
  return (line) => {
    rows ??= source.split('\n');
    const row = rows[line - 1] ?? '';
    const column = columns.get(line) ?? firstInvisibleOffset(row);
    columns.set(line, column);
    if (column < 0) return undefined;
    return `an invisible character (${invisibleCharacterName(row.charAt(column))}) stands at ${line}:${column + 1}`;
  };
};

const unquotedWarning = (json: ScannedJsonText | undefined): readonly OffsetMessage[] => {
  const [offset, ...more] = json?.unquoted ?? [];
  if (offset === undefined) return [];
  const others = more.length === 0 ? '' : `, like ${more.length} more`;
  return [{ offset, message: `this text has no quotes${others}: put it in quotes, or name the file .yaml` }];
};

const invisibleWarning = (text: string): readonly OffsetMessage[] => {
  const offset = firstInvisibleOffset(text);
  if (offset < 0) return [];
  const name = invisibleCharacterName(text.charAt(offset));
  return [{ offset, message: `an invisible character (${name}) is part of this text` }];
};

const tokensOf = (text: string, lines: LineCounter): readonly CST.Token[] | undefined => {
  const parser = new Parser(lines.addNewLine);
  lines.addNewLine(0);
  const tokens: CST.Token[] = [];
  let count = 0;
  for (const lexeme of new Lexer().lex(text)) {
    count += 1;
    if (count > MAX_LEXER_TOKENS) return undefined;
    tokens.push(...parser.next(lexeme));
  }
  tokens.push(...parser.end());
  return tokens;
};

/** The offset of a token that is nested too deeply. It is iterative, because it guards the recursive composer. */
const tooDeep = (tokens: readonly CST.Token[]): number | undefined => {
  const open = tokens.map((token) => ({ token, depth: 0 }));
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const { token, depth } = next;
    if (depth > MAX_NESTING_DEPTH) return token.offset;
    if (token.type === 'document' && token.value) open.push({ token: token.value, depth });
    if (!('items' in token)) continue;
    for (const { key, value } of token.items) {
      if (key) open.push({ token: key, depth: depth + 1 });
      if (value) open.push({ token: value, depth: depth + 1 });
    }
  }
  return undefined;
};

import { invisibleCharacterName, isBlankCharacter } from './invisible.js';

/** A message about an offset in a text. */
export interface OffsetMessage {
  readonly offset: number;
  readonly message: string;
}

export interface ScannedJsonText {
  /** The text with its comments replaced by spaces, which preserves all offsets. */
  readonly text: string;
  readonly mistakes: readonly OffsetMessage[];
  /** The offsets of unquoted strings, which are read literally. */
  readonly unquoted: readonly number[];
}

/** Whether a text starts with a bracket, ignoring comments. */
export const looksLikeJson = (text: string): boolean => /[[{]/.test(text.charAt(firstToken(text)));

const firstToken = (text: string): number => {
  for (let at = 0; ; ) {
    while (isBlankCharacter(text.charAt(at))) at += 1;
    const end = commentEnd(text, at);
    if (end === undefined) return at;
    at = end;
  }
};

/**
 * Prepares hand-written JSON for the YAML parser, which would read a misplaced comment, a missing quote or a line break
 * as part of a string. Comments are removed, and anything that would silently change a string is an error.
 */
export const scanJsonText = (source: string): ScannedJsonText => new JsonScanner(source).scan();

class JsonScanner {
  readonly #source: string;
  readonly #mistakes = new Map<string, OffsetMessage>();
  readonly #unquoted: number[] = [];
  readonly #pieces: string[] = [];
  #written = 0;
  /** The number of open brackets. */
  #depth = 0;
  /** Whether a complete JSON document has been scanned, so that only a further document may follow. */
  #ended = false;

  constructor(source: string) {
    this.#source = source;
  }

  scan(): ScannedJsonText {
    const source = this.#source;
    for (let at = 0; at < source.length; ) {
      const char = source.charAt(at);
      if (isBlankCharacter(char)) {
        if (invisibleCharacterName(char) !== undefined) this.#blank(at, at + 1);
        at += 1;
      } else at = this.#comment(at) ?? this.#token(at, char);
    }
    this.#pieces.push(source.slice(this.#written));
    return {
      text: this.#pieces.join(''),
      mistakes: [...this.#mistakes.values()],
      unquoted: this.#unquoted,
    };
  }

  /** Reports each message once, because pasted text tends to repeat a mistake many times. */
  #wrong(offset: number, message: string): void {
    if (!this.#mistakes.has(message)) this.#mistakes.set(message, { offset, message });
  }

  #blank(from: number, to: number): void {
    const blanks = this.#source.slice(from, to).replace(/[^\r\n]/g, ' ');
    this.#pieces.push(this.#source.slice(this.#written, from), blanks);
    this.#written = to;
  }

  /** Scans one token, and returns the offset after it. */
  #token(at: number, char: string): number {
    const source = this.#source;
    if (this.#depth === 0 && /^(?:---|\.\.\.)(?!\S)/.test(source.slice(at, at + 4))) {
      this.#ended = false;
      // The next document may be YAML, which is left to its parser.
      return looksLikeJson(source.slice(at + 3)) ? at + 3 : source.length;
    }
    if (this.#depth === 0 && this.#ended) {
      this.#wrong(at, 'the document has ended before this; remove it, or put "---" between two documents');
      return source.length;
    }
    if (char === '"' || char === "'") return this.#quotedText(at, char);
    if ('{['.includes(char)) this.#depth += 1;
    if (']}'.includes(char)) {
      this.#depth = Math.max(0, this.#depth - 1);
      this.#ended = this.#depth === 0;
    }
    return '{}[],:'.includes(char) ? at + 1 : this.#bareText(at);
  }

  /** Returns the offset after the comment that starts here, if there is one. */
  #comment(at: number): number | undefined {
    const source = this.#source;
    if (source.startsWith('#!', at)) {
      this.#wrong(at, '"#" begins a comment here; put the text in quotes');
      return endOfLine(source, at);
    }
    const end = commentEnd(source, at);
    if (end === undefined) return undefined;
    if (source.startsWith('/*', at) && !source.startsWith('*/', end - 2)) {
      this.#wrong(at, 'this comment has no end; close it with "*/"');
    }
    this.#blank(at, end);
    return end;
  }

  #quotedText(start: number, quote: string): number {
    const source = this.#source;
    for (let at = start + 1; at < source.length; at += 1) {
      const char = source.charAt(at);
      if (char === quote) return at + 1;
      if (char === '\\' && quote === '"') at += 1;
      else if (char === '\n' || char === '\r') break;
    }
    this.#wrong(
      start,
      'the line ends within this text; close its quote, or write "\\n" for each line break of the text',
    );
    // Scanning stops here, because the remaining quotes can no longer be paired.
    return source.length;
  }

  /** Scans a number, a JSON keyword or an unquoted string. */
  #bareText(start: number): number {
    const source = this.#source;
    const end = endOfBare(source, start);
    const text = source.slice(start, end).trimEnd();
    if (/^[&*!?]/.test(text)) return end;
    const next = firstBehind(source, end);
    const mark = TYPOGRAPHIC.exec(text)?.[0];
    if (mark !== undefined) {
      this.#wrong(start, `${mark} is a typographic quote, which is part of the text; write "`);
    } else if ((text.split('"').length - 1) % 2 === 1) {
      this.#wrong(start, 'a quote is missing at one end of this text');
    } else if (next.behindLine && !',]}:'.includes(next.char)) {
      this.#wrong(start, 'a comma or a quote is missing: this text would continue on the next line');
    } else if (!BY_ITSELF.test(text)) {
      if (next.comment) this.#wrong(start, 'a comment follows text without quotes; put it in quotes');
      else this.#unquoted.push(start);
    }
    return end;
  }
}

/** The literals that need no quotes. */
const BY_ITSELF = /^(?:true|false|null|~|<<|[-+]?(?:0x[\da-f]+|0o[0-7]+|\.?\d+(?:\.\d*)?(?:e[-+]?\d+)?))$/i;

/** Matches a typographic quote at either end of a string, where it was meant as a delimiter. Inside a string it may be content. */
const TYPOGRAPHIC = /^[“”„‟«»‘’]|[“”„‟«»]$/;

const LINE_END = /[\r\n]/g;

const endOfLine = (text: string, from: number): number => {
  LINE_END.lastIndex = from;
  return LINE_END.exec(text)?.index ?? text.length;
};

/** The offset after the comment that starts at `at`, if there is one. */
const commentEnd = (text: string, at: number): number | undefined => {
  if (text.charAt(at) === '#' || text.startsWith('//', at)) return endOfLine(text, at);
  if (!text.startsWith('/*', at)) return undefined;
  const end = text.indexOf('*/', at + 2);
  return end < 0 ? text.length : end + 2;
};

/** Finds the end of an unquoted string by YAML's flow rules, or at a comment. */
const endOfBare = (text: string, from: number): number => {
  for (let at = from; at < text.length; at += 1) {
    const char = text.charAt(at);
    if (',[]{}\r\n'.includes(char)) return at;
    if (char === ':' && /^[\s,[\]{}]?$/.test(text.charAt(at + 1))) return at;
    if (at > from && /\s/.test(text.charAt(at - 1)) && commentEnd(text, at) !== undefined) return at;
  }
  return text.length;
};

interface Behind {
  /** The character at this position; empty at the end of the text. */
  readonly char: string;
  readonly behindLine: boolean;
  readonly comment: boolean;
}

const firstBehind = (text: string, from: number): Behind => {
  let comment = false;
  let behindLine = false;
  for (let at = from; at < text.length; ) {
    const char = text.charAt(at);
    const end = isBlankCharacter(char) ? at + 1 : commentEnd(text, at);
    if (end === undefined) return { char, behindLine, comment };
    if (char === '\n' || char === '\r') behindLine = true;
    else if (!isBlankCharacter(char) && !behindLine) comment = true;
    at = end;
  }
  return { char: '', behindLine, comment };
};

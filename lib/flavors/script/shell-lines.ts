/** A line as bash reads it: it includes continuation lines, the rest of a quotation and its here-documents. */
export interface ShellLine {
  /** The line without its comment and its last line break. */
  readonly text: string;
  /** The text without indentation, and with continuation lines joined. Quoted text and here-documents are unchanged. */
  readonly compact: string;
  /** The text that bash executes, in command substitutions too. Quoted text and parameters are left out. */
  readonly code: string;
  /** The line's comment, from its `#`; empty if the line has none. */
  readonly comment: string;
}

interface HereDocument {
  readonly delimiter: string;
  readonly stripsTabs: boolean;
  readonly expands: boolean;
}

const HERE_DOCUMENT = /^<<(-?) ?(['"\\]?)(\w+)['"]?/;
const WORD_BREAKS = ' \t\n;&|()<>';

/**
 * Splits a bash script into lines, so that a comment is never confused with quoted text or a here-document. The tests compare
 * the result with bash's own parser for every script.
 * @throws on an unterminated quotation, substitution or here-document, and on backquotes.
 */
export function splitShellLines(script: string): readonly ShellLine[] {
  const reader = new Reader(script);
  const lines: ShellLine[] = [];
  while (!reader.done) lines.push(reader.line());
  return lines;
}

class Reader {
  readonly #script: string;
  #at = 0;
  #code = '';
  #pending: HereDocument[] = [];
  /** The ranges of the current line that mean nothing to bash. */
  #layout: (readonly [from: number, to: number])[] = [];

  constructor(script: string) {
    this.#script = script;
  }

  get done(): boolean {
    return this.#at >= this.#script.length;
  }

  line(): ShellLine {
    const start = this.#at;
    this.#code = '';
    this.#layout = [];
    while (!this.done && !this.#sees('\n') && !this.#seesComment()) this.#readCode();
    const command = this.#script.slice(start, this.#at);
    const compact = this.#withoutLayout(start).trimStart();
    const comment = this.#restOfLine();
    const bodies = this.#readHereDocuments();
    const whole = (first: string) =>
      [comment === '' ? first : withoutLastBlanks(first), ...bodies].join('\n');
    return { text: whole(command), compact: whole(compact), code: this.#code, comment };
  }

  #withoutLayout(start: number): string {
    let [text, at] = ['', start];
    for (const [from, to] of this.#layout) [text, at] = [text + this.#script.slice(at, from), to];
    return text + this.#script.slice(at, this.#at);
  }

  #skipIndentation(from = this.#at): void {
    while (this.#take(' '));
    this.#layout.push([from, this.#at]);
  }

  #sees(text: string): boolean {
    return this.#script.startsWith(text, this.#at);
  }

  #take(text: string): boolean {
    const seen = this.#sees(text);
    if (seen) this.#at += text.length;
    return seen;
  }

  /** Whether the reader has not reached `end` yet. When it has, this consumes `end`. */
  #before(end: string): boolean {
    if (this.done) throw new Error(`the script ends before a closing ${end}`);
    return !this.#take(end);
  }

  #startsWord(): boolean {
    let at = this.#at;
    while (this.#script.endsWith('\\\n', at)) at -= 2;
    return (
      at === 0 || (WORD_BREAKS.includes(this.#script.charAt(at - 1)) && this.#script.charAt(at - 2) !== '\\')
    );
  }

  /** Whether a comment starts here. A `#` directly after `)` continues a word such as `$(a)#b`. */
  #seesComment(): boolean {
    return this.#sees('#') && this.#startsWord() && this.#script.charAt(this.#at - 1) !== ')';
  }

  #seesWord(word: string): boolean {
    return (
      this.#sees(word) &&
      this.#startsWord() &&
      WORD_BREAKS.includes(this.#script.charAt(this.#at + word.length))
    );
  }

  #restOfLine(): string {
    const start = this.#at;
    const found = this.#script.indexOf('\n', start);
    const end = found === -1 ? this.#script.length : found;
    this.#at = end + 1;
    return this.#script.slice(start, end);
  }

  #readCode(): void {
    if (this.#readQuotation() || this.#readExpansion()) this.#code += '"';
    else if (this.#take('((')) this.#readArithmetic();
    else if (this.#take(' \\\n')) {
      this.#code += ' ';
      this.#skipIndentation(this.#at - 2);
    } else if (this.#take('<<<')) this.#code += ' ';
    else if (this.#sees('<<')) this.#announceHereDocument();
    else this.#code += this.#script.charAt(this.#at++);
  }

  #readQuotation(): boolean {
    if (this.#take("'")) while (this.#before("'")) this.#at++;
    else if (this.#take("$'")) while (this.#before("'")) this.#at += this.#sees('\\') ? 2 : 1;
    else if (this.#take('"')) while (this.#before('"')) this.#readText();
    else return false;
    return true;
  }

  #readText(): void {
    if (!this.#readExpansion()) this.#at++;
  }

  #readExpansion(): boolean {
    if (this.#sees('`')) throw new Error('a script cannot have backquotes: use $(...)');
    if (this.#take('\\')) this.#at++;
    else if (this.#take('$((')) this.#readArithmetic();
    else if (this.#take('$(')) this.#readSubstitution();
    else if (this.#take('${')) {
      while (this.#before('}')) if (!this.#readQuotation()) this.#readText();
    } else if (this.#take('$')) {
      while (/\w/.test(this.#script.charAt(this.#at))) this.#at++;
    } else return false;
    return true;
  }

  #readArithmetic(): void {
    for (let depth = 2; depth > 0; ) {
      if (!this.#before(')')) depth--;
      else if (this.#take('(')) depth++;
      else this.#readText();
    }
  }

  /** Reads a command substitution. Its comments stay in the text. */
  #readSubstitution(): void {
    // For each open parenthesis, the open `case` commands: their patterns end with a `)` that closes nothing.
    const open = [0];
    this.#code += '(';
    while (open.length > 0) {
      if (this.done) throw new Error('the script ends before a closing )');
      const cases = open.pop() ?? 0;
      if (!this.#sees(')') || cases > 0)
        open.push(cases + Number(this.#seesWord('case')) - Number(this.#seesWord('esac')));
      if (this.#sees('(') && !this.#sees('((')) open.push(0);
      if (this.#sees('\n') || this.#seesComment()) {
        this.#restOfLine();
        this.#readHereDocuments();
        this.#skipIndentation();
        this.#code += ';';
      } else this.#readCode();
    }
  }

  #announceHereDocument(): void {
    const start = this.#script.slice(this.#at, this.#at + 80);
    const [operator, dash, quote, delimiter] = HERE_DOCUMENT.exec(start) ?? [];
    if (operator === undefined || delimiter === undefined)
      throw new Error(`the delimiter of a here-document must be one word: ${start.split('\n')[0]}`);
    this.#pending.push({ delimiter, stripsTabs: dash === '-', expands: quote === '' });
    this.#at += operator.length;
  }

  #readHereDocuments(): readonly string[] {
    const layout = [...this.#layout];
    const bodies = this.#pending.splice(0).map(({ delimiter, stripsTabs, expands }) => {
      const start = this.#at;
      for (;;) {
        if (this.done) throw new Error(`the script ends before a closing ${delimiter}`);
        const lineStart = this.#at;
        const line = this.#restOfLine();
        if ((stripsTabs ? line.replace(/^\t+/, '') : line) === delimiter)
          return this.#script.slice(start, this.#at - 1);
        if (!expands) continue;
        this.#at = lineStart;
        while (this.#before('\n')) this.#readText();
      }
    });
    this.#layout = layout;
    return bodies;
  }
}

/** Trims trailing blanks, unless the last one is escaped and so belongs to its word. */
const withoutLastBlanks = (command: string): string =>
  command.trimEnd().endsWith('\\') ? command : command.trimEnd();

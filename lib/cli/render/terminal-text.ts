import { randomUUID } from 'node:crypto';
import type { OutputStream, ProcessIo } from '../io.js';

/** Marks the colour codes that `paint` wrote. It is random in each process, so a user's text cannot forge it. */
const OURS = `\u0011${randomUUID()}`;

/** A colour code that gets through `terminalText`. */
export const colourCode = (code: number): string => `${OURS}[${code}m`;

/**
 * The characters that a terminal would interpret instead of showing: controls other than line feed and tab, direction
 * marks, zero-width characters and Unicode line separators.
 */
const OBEYED =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what it is about
  /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u00ad\u061c\u180e\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb]/g;

/** Uses JSON's escape, so that a JSON document keeps its meaning. */
const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** Escapes the characters that a terminal would interpret, except our own colours. */
export const escapeForTerminal = (text: string): string =>
  text
    .split(OURS)
    .map((part, index) => `${index === 0 ? '' : '\u001b'}${part.replace(OBEYED, escaped)}`)
    .join('');

/**
 * A user's text on one line, as wide as it will be shown: its line breaks are written out, so that it cannot pass for a
 * line of ours. What `paint` has coloured stays as it is.
 */
export const escapeToOneLine = (text: string): string =>
  text.includes(OURS) ? text : text.replace(/\r\n?|\n/g, '\\n').replace(OBEYED, escaped);

/** Wraps the streams so that all output and prompts are escaped. */
export const withEscapedOutput = (io: ProcessIo): ProcessIo => {
  const output = (stream: OutputStream): OutputStream => ({
    ...stream,
    write: (text) => stream.write(escapeForTerminal(text)),
  });
  return {
    ...io,
    stdout: output(io.stdout),
    stderr: output(io.stderr),
    ask: (question) => io.ask(escapeForTerminal(question)),
    spinner: (first) => {
      const spinner = io.spinner(escapeForTerminal(first));
      return { update: (next) => spinner.update(escapeForTerminal(next)), stop: () => spinner.stop() };
    },
  };
};

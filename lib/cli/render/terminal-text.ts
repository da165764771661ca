import { randomUUID } from 'node:crypto';
import type { OutputStream, ProcessIo } from '../io.js';

/** Marks the colour codes that `paint` wrote. It is random in each process, so a user's text cannot forge it. */
const OURS = `\u0011${randomUUID()}`;

/** Returns a colour code that `escapeForTerminal` lets through. */
export const colourCode = (code: number): string => `${OURS}[${code}m`;

/**
 * The characters that a terminal would interpret instead of showing: controls other than line feed and tab, direction
 * marks, zero-width characters and Unicode line separators.
 */
const OBEYED =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what it is about
  /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u00ad\u061c\u180e\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb]/g;

/** Escapes a character as JSON does, so that a JSON document keeps its meaning. */
const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** Escapes the characters that a terminal would interpret, except our own colours. */
export const escapeForTerminal = (text: string): string =>
  text
    .split(OURS)
    .map((part, index) => `${index === 0 ? '' : '\u001b'}${part.replace(OBEYED, escaped)}`)
    .join('');

/**
 * Escapes a user's text to a single line, so that it cannot pass for a line of ours and its length is the width shown. Text that
 * `paint` has coloured is returned unchanged.
 */
export const escapeToOneLine = (text: string): string =>
  text.includes(OURS) ? text : text.replace(/\r\n?|\n/g, '\\n').replace(OBEYED, escaped);

/** Wraps the streams so that all output and prompts are escaped. */
export const wrapIoWithTerminalEscaping = (io: ProcessIo): ProcessIo => {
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

import { once } from 'node:events';
import type { Readable, Writable } from 'node:stream';
import { shellQuoted } from '../../lib/core/text/plain-text.js';

/** Quotes a word for `sh`. Systems Manager replaces `{{ssm:NAME}}` in a parameter, so two braces never stand together. */
const quotedWord = (word: string): string => shellQuoted(word).replace(/\{(?=\{)/g, "{''");

/**
 * The script that runs a command in a session, whose terminal merges the two outputs, changes line ends and carries only UTF-8, and
 * which returns no exit code (github.com/aws/session-manager-plugin/issues/59). So standard output travels in base64, as lines that
 * begin with `mark`, and a last such line has the exit code. Each line is one short write, which standard error cannot split.
 * `dd` returns after one read, so a log that is followed arrives at once.
 */
export const sessionScript = (command: readonly string[], mark: string): string =>
  [
    `send() { while data=$(dd bs=48000 count=1 2>/dev/null | base64 -w 800) && [ -n "$data" ]; do for line in $data; do echo "${mark} $line"; done; done; }`,
    'exec 4>&1',
    `code=$({ { (exec ${command.map(quotedWord).join(' ')}) </dev/null 3>&- 4>&-; echo $? >&3; } | send >&4; } 3>&1)`,
    `echo "${mark} exit $code"`,
  ].join('; ');

/**
 * Copies the output of a session that runs `sessionScript`. All that is not the command's standard output goes to `stderr`, including
 * Session Manager's own messages.
 * @returns the command's exit code; `undefined` if the session ended before the command.
 */
export async function readSession(
  session: Readable,
  mark: string,
  { stdout, stderr }: Readonly<Record<'stdout' | 'stderr', Writable>>,
): Promise<number | undefined> {
  let exitCode: number | undefined;
  let unfinished = '';
  const take = (line: string) => {
    const [text = '', marked] = line.replace(/\r{1,2}$/, '').split(`${mark} `);
    if (marked === undefined) {
      if (!isBanner(line)) stderr.write(`${text}\n`);
      return;
    }
    if (text !== '') stderr.write(text);
    if (marked.startsWith('exit ')) exitCode = Number.parseInt(marked.slice('exit '.length), 10);
    else stdout.write(Buffer.from(marked, 'base64'));
  };
  for await (const chunk of session.setEncoding('utf8')) {
    const lines = `${unfinished}${chunk}`.split('\n');
    unfinished = lines.pop() ?? '';
    lines.forEach(take);
    if (stdout.writableNeedDrain) await once(stdout, 'drain');
  }
  // A line that was cut off is not data, and no exit code.
  stderr.write(unfinished.split(`${mark} `)[0] ?? '');
  return Number.isNaN(exitCode) ? undefined : exitCode;
}

/** The lines with which the plugin begins and ends. The node's own empty lines have a carriage return. */
const isBanner = (line: string): boolean =>
  /^(?:$|(?:Starting|Exiting) session with [sS]essionId: )/.test(line);

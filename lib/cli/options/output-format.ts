import { isJsonObject, type Json } from '../../core/base/json.js';
import type { CommandResult } from '../command.js';
import { usageError } from '../failure.js';
import type { OutputStream } from '../io.js';

/** How an answer is printed; `text` is for people, `wide` has more columns. */
export const OUTPUT_FORMATS = ['text', 'json', 'yaml', 'wide', 'name'] as const;
export type OutputFormat = (typeof OUTPUT_FORMATS)[number];

/** Finds the output format in the raw arguments, so that a usage error is also reported in JSON. */
export const outputFormatOf = (argv: readonly string[]): OutputFormat => {
  const end = argv.indexOf('--');
  const words = argv.slice(0, end === -1 ? argv.length : end);
  if (words.includes('--json')) return 'json';
  const at = words.findIndex((word) => word === '-o' || word === '--output');
  const joined = words.find((word) => word.startsWith('--output=') || /^-o=?[a-z]/.test(word));
  const given = at === -1 ? joined?.replace(/^(?:--output=|-o=?)/, '') : words[at + 1];
  return OUTPUT_FORMATS.find((format) => format === given) ?? 'text';
};

/**
 * Checks the value of `--output`.
 * @throws {CommandFailure} for an unknown format.
 */
export const checkOutputFormat = (given: string | undefined): void => {
  if (given === undefined || OUTPUT_FORMATS.some((format) => format === given.replace(/^=/, ''))) return;
  throw usageError(`"${given}" is not an output format; give one of ${OUTPUT_FORMATS.join(', ')}`);
};

/** Whether a format is for programs. With such a format, a command prints only its document on standard output. */
export const isMachineReadableFormat = (format: OutputFormat): boolean =>
  format !== 'text' && format !== 'wide';

export const printResult = async (
  stdout: OutputStream,
  format: OutputFormat,
  result: CommandResult,
): Promise<void> => {
  const { text, json } = result;
  if (!isMachineReadableFormat(format)) {
    if (text !== '') stdout.write(`${text}\n`);
    return;
  }
  if (json === undefined) return;
  if (format === 'yaml') stdout.write((await import('yaml')).stringify(json));
  else if (format === 'name')
    stdout.write(
      namesOf(json)
        .map((name) => `${name}\n`)
        .join(''),
    );
  else stdout.write(`${JSON.stringify(json, undefined, 2)}\n`);
};

/** The IDs of the groups or instances in a result. */
const namesOf = (json: Json): readonly string[] => {
  if (!isJsonObject(json)) return [];
  if (typeof json.id === 'string') return [json.id];
  const [listed] = [json.groups, json.instances].filter((list) => Array.isArray(list));
  return (Array.isArray(listed) ? listed : []).flatMap((item: Json) =>
    typeof item === 'string' ? [item] : isJsonObject(item) && typeof item.id === 'string' ? [item.id] : [],
  );
};

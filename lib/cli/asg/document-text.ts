import { Document, visit } from 'yaml';
import type { JsonObject } from '../../core/base/json.js';
import { escapeForTerminal } from '../render/terminal-text.js';
import { wrapText } from '../render/wrap.js';
import type { OmittedSetting } from './leftover.js';

const WIDTH = 100;

/** Writes the document as YAML, with an opening comment that lists the omitted settings. */
export const importedDocumentYaml = (
  from: string,
  id: string,
  properties: JsonObject,
  left: readonly OmittedSetting[],
  schema: string,
): string => {
  const head = [
    `From the Auto Scaling group "${from}".`,
    ...(left.length > 0 ? ['Not carried over, or changed:'] : []),
    ...left.map(({ setting, why }) => `- ${setting}: ${why}`),
  ].flatMap((line) => wrapText(line, WIDTH - 4).map((part, index) => `# ${index > 0 ? '  ' : ''}${part}`));
  const document = yamlOf({ groups: { [id]: { Properties: properties } } });
  return [`# yaml-language-server: $schema=${schema}`, '#', ...head, '', document].join('\n');
};

/**
 * Writes YAML, with double quotes around strings that have invisible characters. Standard output escapes those, and YAML reads such
 * an escape back only within double quotes.
 */
const yamlOf = (value: JsonObject): string => {
  const document = new Document(value, { aliasDuplicateObjects: false });
  visit(document, {
    Scalar: (_, scalar) => {
      if (escapeForTerminal(String(scalar.value)) !== String(scalar.value)) scalar.type = 'QUOTE_DOUBLE';
    },
  });
  return escapeForTerminal(document.toString({ lineWidth: 0, doubleQuotedAsJSON: true }));
};

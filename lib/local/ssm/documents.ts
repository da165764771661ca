import { InvalidDocument, InvalidParameters } from '@aws-sdk/client-ssm';
import type { NodeDocument } from '../../ports/flavor.js';
import { type ChangeLogOpener, persistentMap } from '../disk/kept-map.js';
import { noPersistence } from '../disk/persist.js';

type Values = Readonly<Record<string, readonly string[]>>;

export interface LocalSsmDocuments {
  /** Registers a document. Once any is registered, only registered documents may be sent. */
  put(name: string, document: NodeDocument): void;
  get(name: string): NodeDocument | undefined;
  /**
   * Validates a command. While there is no document, every name is accepted.
   * @throws {InvalidDocument} when it is not there. @throws {InvalidParameters} when a value is missing, unknown or not allowed.
   */
  check(name: string, values: Values): void;
}

/** The account's own SSM documents. */
export function localSsmDocuments(openLog: ChangeLogOpener = noPersistence.openLog): LocalSsmDocuments {
  const stored = persistentMap<NodeDocument>(openLog, 'ssm-documents');
  return {
    put: stored.set,
    get: (name) => stored.entries.get(name),
    check: (name, values) => {
      if (stored.entries.size === 0) return;
      const document = stored.entries.get(name);
      if (!document) {
        const message = `document ${name} does not exist in your account`;
        throw new InvalidDocument({ message, Message: message, ...failed });
      }
      const mistake = mistakeIn(document, values);
      if (mistake === undefined) return;
      throw new InvalidParameters({ message: mistake, Message: mistake, ...failed });
    },
  };
}

const failed = { $metadata: { httpStatusCode: 400 } };

const mistakeIn = ({ parameters, expires }: NodeDocument, values: Values): string | undefined => {
  const unknown = Object.keys(values).find(
    (name) => !(name in parameters || (expires && name === 'Deadline')),
  );
  if (unknown !== undefined) return `parameter ${unknown} is not defined in the document`;
  for (const [name, { pattern }] of Object.entries(parameters)) {
    const given = values[name];
    if (given === undefined) return `parameter ${name} is not provided`;
    const [value = ''] = given;
    if (given.length !== 1) return `parameter ${name} is a String, and takes one value`;
    if (!new RegExp(pattern).test(value)) {
      return `parameter ${name} with the value ${JSON.stringify(value)} does not match the pattern ${pattern}`;
    }
  }
  return undefined;
};

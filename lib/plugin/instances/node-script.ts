import type { JsonObject } from '../../core/base/json.js';
import { commandStartDeadline } from '../../core/command-deadline.js';
import { shellQuoted } from '../../core/text/plain-text.js';

// The providers may import the kit, but not the core.
export { shellQuoted };

export interface NodeScript {
  readonly acts: boolean;
  readonly script: string;
  readonly timeoutSeconds: number;
}

/**
 * The maximum length of a parameter's value, which exceeds any value that Holdfast sends. The length is checked before the value is
 * matched against its pattern.
 */
const MAX_VALUE_LENGTH = 32_768;

/**
 * Builds the script of a node document, with its parameters as shell variables. A request names a document and never contains a script,
 * so a caller can run only Holdfast's own. The documents are imported late, because a plugin without commands does not need them.
 * A script that changes a node expires unless it starts within `deliverySeconds`.
 * @throws when the document is unknown, or a parameter is missing, unknown or does not match its pattern.
 */
export async function nodeScript(
  name: string,
  values: JsonObject,
  deliverySeconds: number,
): Promise<NodeScript> {
  const { nodeDocuments } = await import('../../flavors/index.js');
  const document = nodeDocuments.find((it) => it.name === name);
  if (document === undefined)
    throw new Error(
      `no node document ${JSON.stringify(name)}; build the plugin with the control plane's release of holdfast`,
    );
  const unknown = Object.keys(values).find((key) => !Object.hasOwn(document.parameters, key));
  if (unknown !== undefined) throw new Error(`${name} has no parameter ${JSON.stringify(unknown)}`);
  const variables = Object.entries(document.parameters).map(([key, { pattern }]) => {
    const value = values[key];
    if (typeof value !== 'string' || value.length > MAX_VALUE_LENGTH || !new RegExp(pattern).test(value))
      throw new Error(`the parameter ${key} of ${name} must be a string that matches ${pattern}`);
    return `${key}=${shellQuoted(value)}`;
  });
  if (document.expires) variables.push(`Deadline='${commandStartDeadline(Date.now(), deliverySeconds)}'`);
  return {
    acts: document.kind === 'act',
    script: ['#!/bin/bash', ...variables, document.script].join('\n'),
    timeoutSeconds: document.timeoutSeconds,
  };
}

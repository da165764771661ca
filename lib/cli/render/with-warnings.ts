import type { CommandResult } from '../command.js';

/** A command's result, followed by the control plane's warnings if there are any. */
export const commandResultWithWarnings = (
  text: string,
  json: object,
  warnings: readonly string[] = [],
): CommandResult => ({
  text: [text, ...warnings.map((it) => `warning: ${it}`)].join('\n'),
  json: { ...json, ...(warnings.length > 0 && { warnings }) },
});

import type { Json } from '../base/json.js';
import type { DocumentPath } from '../text/issue-path.js';
import { valueAtPath } from '../text/schema-issues.js';

/**
 * How a script is started, which decides its interpreter.
 * - `user data`: the image's boot agent, which decides by the first line.
 * - `file`: the interpreter that its `#!` line names, or else bash.
 * - `bash`: bash, whatever its first line says.
 */
export type ScriptKind = 'user data' | 'file' | 'bash';

/** A script or a command as its user wrote it, with its path in the flavor's properties. */
export interface UserScript {
  readonly path: DocumentPath;
  readonly kind: ScriptKind;
  readonly text: string;
}

/** The scripts at these dotted keys. A list of lines is joined, and a key that is not set is left out. */
export const userScriptsAt = (
  properties: Json,
  keys: Readonly<Record<string, ScriptKind>>,
): readonly UserScript[] =>
  Object.entries(keys).flatMap(([key, kind]) => {
    const path = key.split('.');
    const value = valueAtPath(properties, path) ?? undefined;
    return value === undefined ? [] : [{ path, kind, text: [value].flat().join('\n') }];
  });

/**
 * A user's script or command as a machine can run it. Every such text passes through this function.
 *
 * It removes a byte order mark, and the CR of Windows line ends if the first line has one: the kernel would look for an
 * interpreter named `/bin/sh\r`, and bash refuses `exit 65\r`. A CR that occurs only in later lines may be data, and stays.
 */
export const runnableScriptText = (text: string, kind: ScriptKind = 'user data'): string => {
  const unmarked = text.startsWith('\ufeff') ? text.slice(1) : text;
  const isFromWindows = /^[^\n]*\r(?:\n|$)/.test(unmarked);
  const unix = isFromWindows ? unmarked.replace(/\r(?=\n|$)/g, '') : unmarked;
  return kind === 'file' ? withInterpreter(unix) : unix;
};

/**
 * Makes a script begin with a `#!` line. A shell script with a blank before its `#!` has always run in bash and may depend on that,
 * so its blank stays.
 */
const withInterpreter = (text: string): string => {
  if (text.startsWith('#!')) return text;
  return namesOtherInterpreter(text) ? text.trimStart() : `#!/bin/bash\n${text}`;
};

/** The first line that is not blank. */
export const firstNonBlankLine = (text: string): string => text.trimStart().split('\n', 1)[0] ?? '';

/** Whether a script's `#!` line names a program whose language bash cannot run. */
export const namesOtherInterpreter = (text: string): boolean => {
  const line = firstNonBlankLine(text);
  return line.startsWith('#!') && !/\b(?:ba|da|a|k|z)?sh\b/.test(line);
};

import type { JsonObject } from '../../core/base/json.js';
import { runnableScriptText } from '../../core/spec/boot-text.js';
import { unpackedUserData } from '../../core/spec/user-data.js';
import { escapeForTerminal } from '../render/terminal-text.js';

/**
 * Translates base64 user data into `RunInstancesInput.UserData` as text, or into `UserDataBase64` if text would not give instances
 * the same bytes.
 */
export function translateUserData(encoded = ''): {
  readonly input?: JsonObject;
  readonly beside?: JsonObject;
} {
  const bytes = Buffer.from(encoded, 'base64');
  if (bytes.length === 0) return {};
  const text = bytes.toString('utf8');
  return Buffer.from(text).equals(bytes) && survivesAsText(text)
    ? { input: { UserData: text } }
    : { beside: { UserDataBase64: bytes.toString('base64') } };
}

const survivesAsText = (text: string): boolean =>
  // Text is not used if it has a byte order mark or Windows line ends, which Holdfast would remove at launch.
  runnableScriptText(text) === text &&
  escapeForTerminal(text) === text &&
  // A commit refuses text that looks like base64.
  /[^A-Za-z0-9+/=\s]/.test(text);

/** User data as text in which to look for commands: unpacked, and followed by the decoded base64 of any MIME parts. */
export function searchableUserData(encoded = ''): string {
  const text = unpackedUserData(Buffer.from(encoded, 'base64')).toString();
  const base64Lines = text.split(/\r?\n/).filter((line) => /^[A-Za-z0-9+/=]+$/.test(line));
  return `${text}\n${Buffer.concat(base64Lines.map((line) => Buffer.from(line, 'base64')))}`;
}

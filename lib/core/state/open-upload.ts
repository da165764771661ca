import type { Instant } from '../base/ids.js';
import { FUNCTION_SETTINGS } from '../deployment.js';

/** A version of an uploaded file that was refused, has failed, or is still being processed. */
export interface UnfinishedUpload {
  readonly key: string;
  readonly version: string;
  /** When the first attempt began. */
  readonly since: Instant;
  readonly attempts: number;
  /** The error of the last attempt; absent until an attempt has ended. A function that is killed stores none. */
  readonly error?: { readonly kind: 'refused' | 'failed'; readonly why: string; readonly namesFile?: true };
  /** The groups that the file declares, if it could be parsed. */
  readonly groups?: readonly string[];
}

/** The time after which `config-uploaded` has timed out. */
const UNFINISHED_MS = FUNCTION_SETTINGS['config-uploaded'].timeoutSeconds * 1000;

/** Returns the error that `status` shows, or `undefined` while the first attempt may still run. */
export const uploadError = ({ error, since }: UnfinishedUpload, now: Instant): UnfinishedUpload['error'] =>
  error ??
  (now - since < UNFINISHED_MS
    ? undefined
    : { kind: 'failed', why: 'the function config-uploaded ended without a result' });

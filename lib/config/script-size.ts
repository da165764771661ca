import { hash } from 'node:crypto';
import { reservedUserDataBytes } from '../core/spec/user-data.js';
import { userDataSizeIssue } from './ec2/ec2-instance.js';

const MAX_CACHED_SIZES = 2_000;
/**
 * A cache by script hash. Compression takes most of the time for parsing a cluster's spec, and revisions share scripts.
 */
const sizes = new Map<string, number>();

/** Why a boot script is too long for EC2, even packed; `undefined` when it fits. */
const scriptSizeIssue = (script: string): string | undefined => {
  const key = hash('sha256', script);
  const size = sizes.get(key) ?? reservedUserDataBytes(script);
  if (sizes.size >= MAX_CACHED_SIZES) sizes.clear();
  sizes.set(key, size);
  return userDataSizeIssue(size);
};

/**
 * Returns the check of a boot script's size. A stored spec is not measured: a flavor's part of the script may have grown since the
 * commit, and the group must still load.
 */
export const bootScriptSizeChecker = (stored: boolean): typeof scriptSizeIssue =>
  stored ? () => undefined : scriptSizeIssue;

import type { Json } from '../base/json.js';
import { formatThousands } from '../text/in-figures.js';

/** The most groups in one document or commit. */
export const MAX_GROUPS = 1_000;
/**
 * The maximum size of a commit's groups as JSON. It leaves space for the rest of the request within Lambda's 6 MB
 * (Developer Guide, "Lambda quotas").
 */
export const MAX_GROUPS_BYTES = 5_000_000;
/** The maximum number of files in a signed commit. A commit in progress stores the signers of every file in one DynamoDB item. */
export const MAX_SIGNED_FILES = 500;

/** Sums up the files of one commit while they are read. The returned function adds a file's groups, and names the limit that is then exceeded. */
export const commitLimitChecker = (): ((
  groups: readonly { readonly Properties: Json }[],
) => string | undefined) => {
  let [count, bytes] = [0, 0];
  return (groups) => {
    count += groups.length;
    for (const { Properties } of groups) bytes += Buffer.byteLength(JSON.stringify(Properties));
    if (count <= MAX_GROUPS && bytes <= MAX_GROUPS_BYTES) return undefined;
    const limit =
      count > MAX_GROUPS
        ? `${formatThousands(MAX_GROUPS)} groups`
        : `${formatThousands(MAX_GROUPS_BYTES)} bytes of groups`;
    return `the files declare more than the ${limit} that a commit can have: commit them in parts`;
  };
};

/** The most characters of a file's name that a group stores. */
export const MAX_FILE_NAME_LENGTH = 200;

/**
 * Matches the lines that a boot script prints while it waits or retries (see `keep_trying` and `lacks` in
 * `lib/flavors/node/node.sh`).
 */
const NOTE = /^holdfast: ((?:is trying to|its image lacks) .{1,200}|cannot .{1,200} yet; see \S{1,40}$)/m;

/** Reads the reason for a boot script's wait from the standard error of a health check. */
export const parseBootWaitReason = (stderr = ''): string | undefined => NOTE.exec(stderr)?.[1];

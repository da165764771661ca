/** Matches the notes of `keep_trying` and `lacks` in `lib/flavors/node/node.sh`. */
const NOTE = /^holdfast: ((?:is trying to|its image lacks) .{1,200}|cannot .{1,200} yet; see \S{1,40}$)/m;

/** What a member's boot script waits for, by the standard error of a health check on its node. */
export const bootNoteIn = (stderr = ''): string | undefined => NOTE.exec(stderr)?.[1];

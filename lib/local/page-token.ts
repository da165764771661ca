/** Returns an opaque token with `+`, `/` and `=`. AWS's tokens have these characters, and the base64 of a name hardly ever has the first two. */
export const encodePageToken = (mark: string): string => `+/${Buffer.from(mark).toString('base64')}=`;

/** Returns the position from which `encodePageToken` has created a token. */
export const decodePageToken = (token: string): string =>
  Buffer.from(token.slice(2, -1), 'base64').toString();

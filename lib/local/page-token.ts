/**
 * Encodes a position as an opaque page token that contains `+`, `/` and `=`, as AWS's tokens do. The first two are added on
 * purpose, because the base64 of a name hardly ever has them.
 */
export const encodePageToken = (mark: string): string => `+/${Buffer.from(mark).toString('base64')}=`;

/** Returns the position from which `encodePageToken` has created a token. */
export const decodePageToken = (token: string): string =>
  Buffer.from(token.slice(2, -1), 'base64').toString();

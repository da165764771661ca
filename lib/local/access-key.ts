import { randomBytes, timingSafeEqual } from 'node:crypto';

/** Creates a secret that keeps other users of this machine from using a port on 127.0.0.1. It lasts as long as its process. */
export const newAccessKey = (): string => randomBytes(24).toString('base64url');

/** The address that a browser opens, and that the CLI takes as `HOLDFAST_URL`. */
export const addressWithKey = (origin: string, key: string | undefined): string =>
  `${origin}/${key === undefined ? '' : `?key=${key}`}`;

/** Whether the query of a request's path has the key. */
export const hasAccessKey = (path: string, key: string): boolean => {
  const given = Buffer.from(new URLSearchParams(path.split('?')[1]).get('key') ?? '');
  const wanted = Buffer.from(key);
  return given.length === wanted.length && timingSafeEqual(given, wanted);
};

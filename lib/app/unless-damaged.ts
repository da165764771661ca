import { InvalidInputError, NotFoundError } from '../core/base/errors.js';

/** Reads one group among many. @returns `undefined` if its items are damaged or missing: that must harm no other group. */
export const undefinedIfGroupDamaged = <Value>(read: Promise<Value>): Promise<Value | undefined> =>
  read.catch((error: unknown) => {
    if (error instanceof NotFoundError || error instanceof InvalidInputError) return undefined;
    throw error;
  });

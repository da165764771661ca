import { InvalidInputError, NotFoundError } from '../core/base/errors.js';

/**
 * Awaits the read of one group among many, so that a broken group does not affect the others.
 * @returns `undefined` if its DynamoDB items are damaged or missing.
 */
export const undefinedIfGroupDamaged = <Value>(read: Promise<Value>): Promise<Value | undefined> =>
  read.catch((error: unknown) => {
    if (error instanceof NotFoundError || error instanceof InvalidInputError) return undefined;
    throw error;
  });

import { expect } from 'vitest';
import type { ApiParams } from '../../lib/app/api-types.js';
import type { RealWorld } from './support/real-world.js';

/** A retry would hide why a load has failed. */
const isFinal = ({ message }: Error) => /not all of it was loaded|an unfinished restore/.test(message);

/** Restores a backup as `holdfast flavor restore` does, and returns the last answer once the node has finished. */
export const restoreToEnd = async (
  world: RealWorld,
  request: ApiParams<'Flavor.Restore'>,
  seconds: number,
) => {
  let result = await world.insist('Flavor.Restore', request, seconds, isFinal);
  const hasEnded = async () => {
    const { Resume } = result;
    if (Resume !== undefined) result = await world.api('Flavor.Restore', { ...request, Resume });
    return result.Resume === undefined;
  };
  await world.until('the end of the restore', hasEnded, seconds);
  expect(result.Failed, result.Reason).toBeUndefined();
  return result;
};

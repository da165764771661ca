import type { InstanceId } from '../../core/base/ids.js';
import { forEachConcurrently, splitIntoChunks } from '../../core/base/in-flight.js';
import { ec2ErrorKindOf } from './ec2-errors.js';

const SINGLE_CALLS = 5;

/**
 * Calls EC2 for instances in batches of `atOnce`, and returns an outcome for each. One bad instance fails its whole
 * batch, so a refused batch is retried one instance at a time.
 */
export const callEc2InBatches = async <Outcome>(
  ids: readonly InstanceId[],
  atOnce: number,
  call: (some: readonly InstanceId[]) => Promise<readonly Outcome[]>,
  outcomeOf: (id: InstanceId, error: unknown) => Outcome,
): Promise<readonly Outcome[]> => {
  const outcomes: Outcome[] = [];
  const ask = async (some: readonly InstanceId[]): Promise<void> => {
    try {
      outcomes.push(...(await call(some)));
    } catch (error) {
      const meaning = ec2ErrorKindOf(error);
      const isTransient = meaning === 'throttled' || meaning === 'unanswered';
      if (some.length === 1 || isTransient) outcomes.push(...some.map((id) => outcomeOf(id, error)));
      else await forEachConcurrently(SINGLE_CALLS, some, (id) => ask([id]));
    }
  };
  for (const some of splitIntoChunks([...new Set(ids)], atOnce)) await ask(some);
  return outcomes;
};

import { majoritySize } from '../../core/cluster/quorum-rule.js';
import type { NodeOutput } from '../../ports/flavor.js';
import type { GaleraReports } from './answer.js';

const notes = (output: NodeOutput | undefined, line: string): boolean =>
  output?.stderr.split('\n').includes(`holdfast: ${line}`) ?? false;

/** Whether the member's own check hangs while it is neither a donor nor a joiner; see `look.sh`. */
export const isGaleraCheckStalled = (output: NodeOutput | undefined): boolean => notes(output, 'stalled');

/**
 * Whether all other members of the primary component, a majority of the `declared` ones, get no answer from this address. They must
 * all be Synced: otherwise the member may be the other side of a state transfer.
 */
export const isUnreachableFromAllPeers = (
  address: string | undefined,
  { primary, outputs }: GaleraReports,
  declared: number,
): boolean =>
  primary.length >= majoritySize(declared) &&
  primary.every(
    ({ id, state, members }) =>
      state === 'Synced' &&
      members.size === primary.length + 1 &&
      notes(outputs.get(id), `silent ${address}`),
  );

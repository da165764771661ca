import type { InstanceId } from '../base/ids.js';
import type { RemovalCause, StandIn } from '../wait.js';

/** The reason that a member has a stand-in, or is to get one (docs/internals/protocol/replacement.md#why-an-instance-is-launched). */
export interface Replacement {
  readonly cause: RemovalCause | 'zone-failure' | 'halted' | 'unreached';
  /** Absent while the member keeps its stand-in, but gets no new one. */
  readonly room?: StandIn | undefined;
  /** The member stays beside its stand-in, and neither is surplus. */
  readonly kept?: true;
  /** For the reason of the launch. */
  readonly note?: string | undefined;
}

/** Each plan derives this map. No stored link ties a stand-in to its member, since one order launches many instances. */
export type Replacements = ReadonlyMap<InstanceId, Replacement>;

/** A member gets one stand-in, from the first of the causes that give it the most room. */
export const addReplacement = (
  all: Map<InstanceId, Replacement>,
  id: InstanceId,
  next: Replacement,
): void => {
  const known = all.get(id);
  if (known?.room === undefined || (known.room === 'surge' && next.room === 'beyond'))
    all.set(id, { ...known, ...next });
};

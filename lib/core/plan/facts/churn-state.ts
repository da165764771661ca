import type { Instant } from '../../base/ids.js';
import type { ChurnMemory } from '../../group/group-status.js';
import type { InstanceRecord } from '../../member/instance.js';

/** A terminated instance that failed or ended young. */
export interface EarlyTermination {
  readonly member: InstanceRecord;
  /** When it began to need a successor. */
  readonly lostAt: Instant;
  readonly endedAt: Instant;
  readonly why: string;
}

export interface ChurnState {
  readonly stored: ChurnMemory;
  /** The young ends of a group that is churning, the latest last; otherwise none. */
  readonly ends: readonly EarlyTermination[];
}

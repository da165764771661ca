import type { Instant } from '../../base/ids.js';
import type { ChurnHistory } from '../../group/group-status.js';
import type { InstanceRecord } from '../../member/instance.js';

/** A terminated instance that failed or was terminated soon after its launch. */
export interface EarlyTermination {
  readonly member: InstanceRecord;
  /** When the instance began to need a successor. */
  readonly lostAt: Instant;
  readonly endedAt: Instant;
  readonly why: string;
}

export interface ChurnState {
  readonly stored: ChurnHistory;
  /** The early terminations of a group that is churning, the latest last; otherwise empty. */
  readonly ends: readonly EarlyTermination[];
}

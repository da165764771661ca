import type { NoCauseDetails } from './shared-facts.js';

/** The details of a member that is moving its shards away before it leaves a sharded store. */
export interface ShardMoveDetails {
  /** The config key of the group's network interfaces, set if it no longer has one for this member. */
  readonly key?: string;
}

/** Maps each kind of problem cause that concerns a sharded store to the details that it carries. */
export interface ShardCauseDetails {
  'shard-unavailable': NoCauseDetails;
  /** A failed member may have the last current copy of a part of the data. */
  'last-shard': {
    /** The instance ID of the failed member. */
    readonly resource: string;
  };
  moving: ShardMoveDetails;
  'move-slow': ShardMoveDetails;
  'move-stuck': ShardMoveDetails;
}

import type { NoCauseDetails } from './shared-facts.js';

/** The facts of a member that leaves a sharded store. */
export interface ShardMoveDetails {
  /** The key of the group's network interfaces, if it no longer names one for the member. */
  readonly key?: string;
}

/** The causes that concern a sharded store, each with its facts. */
export interface ShardCauseDetails {
  'shard-unavailable': NoCauseDetails;
  /** A failed member may have the last current copy of a part of the data. */
  'last-shard': {
    /** The member. */
    readonly resource: string;
  };
  moving: ShardMoveDetails;
  'move-slow': ShardMoveDetails;
  'move-stuck': ShardMoveDetails;
}

import type { NoFacts } from './shared-facts.js';

/** The facts of a member that leaves a sharded store. */
export interface MoveFacts {
  /** The key of the group's network interfaces, if it no longer names one for the member. */
  readonly key?: string;
}

/** The causes that concern a sharded store, each with its facts. */
export interface ShardCauseFacts {
  'shard-unavailable': NoFacts;
  /** A failed member may have the last current copy of a part of the data. */
  'last-shard': {
    /** The member. */
    readonly resource: string;
  };
  moving: MoveFacts;
  'move-slow': MoveFacts;
  'move-stuck': MoveFacts;
}

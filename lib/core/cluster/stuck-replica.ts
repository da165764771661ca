import type { InstanceId } from '../base/ids.js';

/** The reasons why a replica can never catch up, as `lib/flavors/postgres/stuck.sh` reports them. */
export const STUCK_REPLICA_REASONS = ['wal-removed', 'rewind-failed'] as const;
export type StuckReplicaReason = (typeof STUCK_REPLICA_REASONS)[number];

/** A replica that neither waiting nor another instance can help: it needs a new copy of the data. */
export interface StuckReplica {
  readonly instance: InstanceId;
  readonly address: string;
  readonly reason: StuckReplicaReason;
}

const TEXTS: Readonly<Record<StuckReplicaReason, string>> = {
  'wal-removed': 'the primary has removed WAL that it needs',
  'rewind-failed': 'it has diverged, and pg_rewind lacks the WAL to undo that',
};

export const stuckReplicaText = (reason: StuckReplicaReason): string =>
  `can never catch up: ${TEXTS[reason]}`;

import type { ClientTokenUse } from './client-tokens.js';
import type { InstanceHistory } from './ground-truth.js';
import type { StoredInstance } from './instance-item.js';
import type { ScheduledEc2Task } from './lifecycle.js';
import type { SavedVolumeStore } from './volumes/volume-store.js';
import type { Ec2AccountResources } from './world.js';

/** Everything that a local EC2 knows, as plain JSON. */
export interface SavedEc2State {
  readonly schemaVersion: 1;
  readonly sequence: number;
  /** The number of IDs issued so far. */
  readonly issued: number;
  readonly world: Ec2AccountResources;
  readonly instances: readonly StoredInstance[];
  readonly tokens: readonly ClientTokenUse[];
  readonly books: readonly InstanceHistory[];
  /** The scheduled tasks. Overdue ones run as soon as possible after a restore. */
  readonly due: readonly ScheduledEc2Task[];
  /** The standalone volumes. Absent in a file that was saved before volumes were emulated. */
  readonly rack?: SavedVolumeStore;
}

/** Parses the output of `snapshot`. The cast is safe, because only the local cloud writes these files. */
export function parseSavedEc2State(value: unknown): SavedEc2State {
  const version =
    typeof value === 'object' && value !== null && 'schemaVersion' in value ? value.schemaVersion : undefined;
  if (version !== 1) {
    throw new Error(
      `the local cloud's state has schema version ${version}, this one reads 1: start with --fresh`,
    );
  }
  return structuredClone(value) as SavedEc2State;
}

import type { NoCauseDetails } from './shared-facts.js';

interface RestoreDetails {
  /** The pet's logical ID. */
  readonly resource: string;
  /** A volume that the pet has now; absent if it has none. */
  readonly volume?: string;
}

/** Maps each kind of problem cause that concerns a restore of volumes to the details that it carries. */
export interface RestoreCauseDetails {
  'restore-open': RestoreDetails & { readonly isFrozen?: true };
  'restored-pet-starting': NoCauseDetails;
  'restore-failed': RestoreDetails & {
    /** The IDs of the snapshots and volumes to restore, separated by spaces. */
    readonly sources: string;
  };
}

import type { Json } from '../base/json.js';
import type { CommittedRevision } from '../group/group-record.js';

/** The change from one revision of the history to the next. */
export interface RevisionStep {
  readonly entry: CommittedRevision;
  readonly before: Json;
  readonly after: Json;
  /** The history has dropped revisions in between, so `entry` may not have made the change. */
  readonly hasGap: boolean;
  /** This revision is known to have changed the instances' config, not just settings such as the size. */
  readonly isRelease: boolean;
}

import type { GroupView } from '../../../lib/app/api-types.js';
import type { Json } from '../../../lib/core/base/json.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import type { Plane } from '../runner/plane.js';
import type { Checks } from './checks.js';
import type { Trouble } from './trouble.js';
import type { Truth } from './truth.js';

/** How often the witnesses ask for the description of each group. */
export const DESCRIBE_MS = 30_000;
/** In a calm world, the control plane knows a change and has acted on it after this time (test/README.md#outcomes). */
export const NOTICED_MS = 180_000;

/** One watched group at one moment: what `describe` says, beside what is true. */
export interface Described extends Checks {
  readonly cloud: LocalCloud;
  readonly truth: Truth;
  readonly trouble: Trouble;
  readonly name: string;
  readonly plane: Plane;
  readonly group: GroupRecord;
  readonly properties: Json;
  readonly view: GroupView;
  readonly members: readonly TrueInstanceState[];
  readonly now: number;
  /** Nothing has hindered the control plane lately, and the group has been watched for that time. */
  readonly isCalm: boolean;
  /** No instance of the group has changed its state for `NOTICED_MS`. */
  readonly isQuiet: boolean;
  /** For how long a condition has held at each description of this group, this one included. It is negative when it does not hold. */
  readonly lasted: (condition: string, holds: boolean) => number;
}

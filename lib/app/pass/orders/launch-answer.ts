import type { LaunchRefusalDetails } from '../../../core/base/errors.js';
import type { InstanceDescription } from '../../../core/member/instance.js';

/** The provider's answer to one launch order. `open`: the answer does not close the order. */
export type LaunchOrderAnswer =
  /** `isListed`: a plugin's list has shown the instances, so their IDs are no longer trusted without it. */
  | {
      readonly kind: 'launched';
      readonly instances: readonly InstanceDescription[];
      readonly isListed?: true;
    }
  | {
      readonly kind: 'refused';
      readonly reason: string;
      /** `no-quota`: this market's quota is used up; the other market has its own. */
      readonly why: 'no-room' | 'no-quota' | 'refused' | 'unwanted';
      readonly refusal?: LaunchRefusalDetails;
    }
  | {
      readonly kind: 'open';
      readonly reason: string;
      readonly throttled: boolean;
      /** The pet's address is still in use. */
      readonly held?: true;
      /** The call may still be on its way to EC2. */
      readonly unanswered?: true;
    };

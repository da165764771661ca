import type { LaunchRefusalDetails } from '../../../core/base/errors.js';
import type { InstanceDescription } from '../../../core/member/instance.js';

/**
 * The provider's answer to one stored launch request (order). `open` means that the outcome is not final, so the request stays
 * pending.
 */
export type LaunchOrderAnswer =
  /**
   * The instances were launched. With `isListed`, an instance plugin's listing has already shown them, so from now on their IDs are
   * trusted only while it lists them.
   */
  | {
      readonly kind: 'launched';
      readonly instances: readonly InstanceDescription[];
      readonly isListed?: true;
    }
  | {
      readonly kind: 'refused';
      readonly reason: string;
      /**
       * The kind of refusal. `no-quota` means that the vCPU quota of this market, Spot or On-Demand, is used up; the other market
       * has a separate quota.
       */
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

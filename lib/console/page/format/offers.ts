import type { GroupDetail, Refusable } from '../../protocol.js';

/** Whether the control plane may accept this action for the group. */
export const offers = ({ refuses = [] }: GroupDetail, action: Refusable): boolean =>
  !refuses.includes(action);

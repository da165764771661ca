import type { GroupDetail, RefusableAction } from '../../protocol.js';

/** Whether the control plane may accept this action for the group. */
export const isActionOffered = ({ refuses = [] }: GroupDetail, action: RefusableAction): boolean =>
  !refuses.includes(action);

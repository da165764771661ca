import type { InstanceRecord } from '../member/instance.js';
import { truncateText } from '../text/issue-path.js';

const MAX_SHOWN_LOGICAL_ID = 40;

export const memberName = ({ id, logicalId }: InstanceRecord): string =>
  logicalId === undefined ? id : `${id} (${truncateText(logicalId, MAX_SHOWN_LOGICAL_ID)})`;

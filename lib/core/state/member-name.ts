import type { InstanceRecord } from '../member/instance.js';
import { clipped } from '../text/issue-path.js';

const LONGEST_NAME = 40;

export const memberName = ({ id, logicalId }: InstanceRecord): string =>
  logicalId === undefined ? id : `${id} (${clipped(logicalId, LONGEST_NAME)})`;

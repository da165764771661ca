import type { InstanceCellStatus } from '../../protocol.js';
import type { IconName } from '../format/group-status.js';
import { Glyph } from './glyph.js';

/** The icon for each instance status. Healthy instances have none, so that the others stand out; the leader has a star. */
const SIGNS: Readonly<Partial<Record<InstanceCellStatus, IconName>>> = {
  surplus: 'plus',
  unhealthy: 'cross',
  'no-quorum': 'alert',
  unknown: 'question',
  absent: 'question',
  waiting: 'pause',
  standby: 'pause',
  stopped: 'dot',
  blocked: 'alert',
  leaving: 'down',
  terminating: 'dash',
};

interface CellMarkProps {
  readonly bucket: InstanceCellStatus;
  readonly isLeader?: boolean;
}

/** The icon inside an instance's square. Statuses without an icon are told apart by the square's fill: full, half, corner or empty. */
export const CellMark = ({ bucket, isLeader = false }: CellMarkProps) => {
  const sign = SIGNS[bucket] ?? (isLeader ? 'star' : undefined);
  return sign === undefined ? null : <Glyph sign={sign} />;
};

import type { GroupDetail } from '../../protocol.js';
import { timeOrDateText, timeUntilText } from '../format/time.js';
import { controlPlaneTime } from '../state/store.js';
import { MessageText } from './message-text.js';

/** Lists the work that is waiting, with its reason and end time. */
export const PendingWorkList = ({ waits = [] }: Pick<GroupDetail, 'waits'>) =>
  waits.length === 0 ? null : (
    <ul class="reasons" aria-label="Waiting">
      {waits.map((wait) => (
        <li key={`${wait.what} ${wait.why}`}>
          <PendingWorkText {...wait} />
        </li>
      ))}
    </ul>
  );

export const PendingWorkText = ({ what, why, until }: NonNullable<GroupDetail['waits']>[number]) => (
  <>
    <MessageText text={`Waiting to ${what}: ${why}`} />
    {until === undefined ? null : (
      <span class="soft">
        {' '}
        until {timeOrDateText(until, controlPlaneTime.value)}, {timeUntilText(until, controlPlaneTime.value)}
      </span>
    )}
  </>
);

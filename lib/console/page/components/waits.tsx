import type { GroupDetail } from '../../protocol.js';
import { momentText, untilText } from '../format/time.js';
import { now } from '../state/store.js';
import { MessageText } from './message-text.js';

/** The work that waits, why, and until when. */
export const Waits = ({ waits = [] }: Pick<GroupDetail, 'waits'>) =>
  waits.length === 0 ? null : (
    <ul class="reasons" aria-label="Waiting">
      {waits.map((wait) => (
        <li key={`${wait.what} ${wait.why}`}>
          <WaitText {...wait} />
        </li>
      ))}
    </ul>
  );

export const WaitText = ({ what, why, until }: NonNullable<GroupDetail['waits']>[number]) => (
  <>
    <MessageText text={`Waiting to ${what}: ${why}`} />
    {until === undefined ? null : (
      <span class="soft">
        {' '}
        until {momentText(until, now.value)}, {untilText(until, now.value)}
      </span>
    )}
  </>
);

import type { ProblemCard } from '../../protocol.js';
import { timeOrDateText } from '../format/time.js';
import { controlPlaneTime } from '../state/store.js';
import { MessageText } from './message-text.js';

/** A problem's cause, since when it has lasted, and what follows from it. */
export const ProblemText = ({
  problem: { serving, cause, since, consequences },
}: {
  readonly problem: ProblemCard;
}) => (
  <p>
    {serving === undefined ? null : (
      <>
        <b>{serving}</b>
        <br />
      </>
    )}
    <MessageText text={cause} />
    {since === undefined ? null : (
      <span class="soft"> · since {timeOrDateText(since, controlPlaneTime.peek())}</span>
    )}
    {consequences === undefined ? null : <span class="soft"> · as a result: {consequences.join(', ')}</span>}
  </p>
);

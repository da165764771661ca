import type { Problem } from '../../protocol.js';
import { momentText } from '../format/time.js';
import { now } from '../state/store.js';
import { MessageText } from './message-text.js';

/** A problem's cause, since when it has lasted, and what follows from it. */
export const ProblemText = ({
  problem: { serving, cause, since, consequences },
}: {
  readonly problem: Problem;
}) => (
  <p>
    {serving === undefined ? null : (
      <>
        <b>{serving}</b>
        <br />
      </>
    )}
    <MessageText text={cause} />
    {since === undefined ? null : <span class="soft"> · since {momentText(since, now.peek())}</span>}
    {consequences === undefined ? null : <span class="soft"> · as a result: {consequences.join(', ')}</span>}
  </p>
);

import { momentText } from '../format/time.js';
import { wordsOf } from '../format/words.js';
import { now } from '../state/store.js';

/** A message of the control plane. Instance ids do not wrap, and times are shown in the reader's time zone. */
export const MessageText = ({ text }: { readonly text: string }) => (
  <>
    {wordsOf(text).map(({ kind, word, at }) =>
      kind === 'text' ? (
        word
      ) : kind === 'id' ? (
        <span key={at} class="code whole">
          {word}
        </span>
      ) : (
        <time key={at} class="whole" dateTime={word} title={word}>
          {momentText(Date.parse(word), now.peek())}
        </time>
      ),
    )}
  </>
);

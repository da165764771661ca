import { timeOrDateText } from '../format/time.js';
import { splitSentenceParts } from '../format/words.js';
import { controlPlaneTime } from '../state/store.js';

/** A message of the control plane. Instance ids do not wrap, and times are shown in the reader's time zone. */
export const MessageText = ({ text }: { readonly text: string }) => (
  <>
    {splitSentenceParts(text).map(({ kind, word, at }) =>
      kind === 'text' ? (
        word
      ) : kind === 'id' ? (
        <span key={at} class="code whole">
          {word}
        </span>
      ) : (
        <time key={at} class="whole" dateTime={word} title={word}>
          {timeOrDateText(Date.parse(word), controlPlaneTime.peek())}
        </time>
      ),
    )}
  </>
);

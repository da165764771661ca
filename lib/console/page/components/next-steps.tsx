import type { Problem } from '../../protocol.js';
import { momentText } from '../format/time.js';
import { tell } from '../state/act.js';
import { now } from '../state/store.js';
import { MessageText } from './message-text.js';

/** The steps that end a problem, safest first. */
export const NextSteps = ({ next }: Pick<Problem, 'next'>) =>
  next.length === 0 ? null : (
    <ol class="next-steps" aria-label="Next steps">
      {next.map(({ command, does, wait, losesData, alternative }) => (
        <li key={does}>
          <div class="next-step">
            {command === undefined ? null : (
              <span class="step-command">
                {alternative ? <strong>or</strong> : null}
                <Command text={command} />
              </span>
            )}
            <span>
              {alternative && command === undefined ? <strong>or </strong> : null}
              {losesData ? <span class="chip bad">can lose data</span> : null}{' '}
              {wait &&
                `wait${wait.until === undefined ? '' : ` until ${momentText(wait.until, now.peek())}`}: `}
              <MessageText text={does} />
            </span>
          </div>
        </li>
      ))}
    </ol>
  );

const Command = ({ text }: { readonly text: string }) => (
  <span class="command">
    <code>{text}</code>
    <button type="button" class="link" aria-label={`Copy ${text}`} onClick={() => copy(text)}>
      Copy
    </button>
  </span>
);

const copy = async (text: string): Promise<void> => {
  try {
    await navigator.clipboard.writeText(text);
    tell(`Copied: ${text}`);
  } catch {
    tell('The browser refused access to the clipboard. Click the command to select it.', true);
  }
};

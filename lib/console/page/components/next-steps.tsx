import { plural } from '../../../core/text/plural.js';
import type { ProblemCard } from '../../protocol.js';
import { timeOrDateText } from '../format/time.js';
import { runActionAndReport } from '../state/act.js';
import { openConfirmation } from '../state/dialogs.js';
import { showNotification } from '../state/notes.js';
import { controlPlaneTime, readOnlyReason } from '../state/store.js';
import { MessageText } from './message-text.js';

/** The steps that end a problem, safest first. */
export const NextSteps = ({ next }: Pick<ProblemCard, 'next'>) =>
  next.length === 0 ? null : (
    <ol class="next-steps" aria-label="Next steps">
      {next.map(({ command, does, wait, losesData, alternative, inCloud }) => (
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
                `wait${wait.until === undefined ? '' : ` until ${timeOrDateText(wait.until, controlPlaneTime.peek())}`}: `}
              <MessageText text={does} />
            </span>
            {inCloud === undefined ? null : <CloudButton {...inCloud} does={does} />}
          </div>
        </li>
      ))}
    </ol>
  );

const VERBS = { start: 'Start', stop: 'Stop', terminate: 'Terminate' } as const;

type CloudButtonProps = NonNullable<ProblemCard['next'][number]['inCloud']> & { readonly does: string };

/** A button that performs a step in the local cloud, for which AWS needs the AWS CLI. */
const CloudButton = ({ kind, instances, does }: CloudButtonProps) => {
  const verb = VERBS[kind];
  const title = `${verb} ${plural(instances.length, 'instance')}`;
  const run = async () => {
    for (const instance of instances) if (!(await runActionAndReport({ kind, instance }))) return false;
    return true;
  };
  return (
    <button
      type="button"
      class="button"
      disabled={readOnlyReason.value !== undefined}
      onClick={() => openConfirmation({ title: `${title}?`, lines: [does], verb, run })}
    >
      {title}…
    </button>
  );
};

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
    showNotification(`Copied: ${text}`);
  } catch {
    showNotification('The browser refused access to the clipboard. Click the command to select it.', true);
  }
};

import { plural } from '../../../core/text/plural.js';
import type { ActionResponse } from '../../protocol.js';
import { StatusLabel } from './status.js';

type Failure = Extract<ActionResponse, { ok: false }>['error'];

interface IssuesProps {
  readonly error: Failure;
  /** The document; the line of each mistake is shown from it. */
  readonly text: string;
}

/** Why a config was refused: every mistake with its place. */
export const ConfigIssues = ({ error: { message, issues }, text }: IssuesProps) => {
  const lines = text.split('\n');
  return (
    <section class="issues" role="alert">
      <StatusLabel
        sign="cross"
        tone="bad"
        word={issues.length === 0 ? message : `The config has ${plural(issues.length, 'error')}`}
      />
      <ol>
        {issues.map(({ path, message: what, line, column }) => (
          <li key={`${path} ${what}`}>
            <p>
              {line === undefined ? null : (
                <span class="soft">
                  {line}:{column}{' '}
                </span>
              )}
              <code>{path || 'the document'}</code>
            </p>
            <p>{what}</p>
            {line === undefined ? null : <pre class="code">{lines[line - 1]?.trim()}</pre>}
          </li>
        ))}
      </ol>
      {issues.length > 0 && issues.every(({ path }) => path === '') ? (
        <p class="soft">The check has stopped here. It goes on once the document can be read.</p>
      ) : null}
    </section>
  );
};

import { type ActionNotification, actionNotifications, dismissNotification } from '../state/notes.js';
import { Glyph } from './glyph.js';
import { MessageText } from './message-text.js';

/** Shows the actions that are under way, and the outcomes of the last ones. */
export const NotificationBar = () => (
  <div class="notes" role="status">
    {actionNotifications.value.map((note) =>
      note.kind === 'pending' ? (
        <div key={note.id} class="pending">
          <Glyph sign="turn" />
          {note.text}
        </div>
      ) : (
        <Outcome key={note.id} note={note} />
      ),
    )}
  </div>
);

const Outcome = ({ note: { id, kind, text } }: { readonly note: ActionNotification }) => (
  <div class={`note is-${kind}`}>
    <Glyph sign={kind === 'failed' ? 'cross' : 'check'} />
    <span>
      <MessageText text={text} />
    </span>
    <button type="button" class="link" onClick={() => dismissNotification(id)}>
      Dismiss
    </button>
  </div>
);

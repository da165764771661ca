import { twoUnitDurationText } from '../format/time.js';
import { pageTime, receivedState, staleReason, streamConnection } from '../state/store.js';
import { StatusLabel } from './status.js';

/** Shows whether the page's data is live. */
export const ConnectionBadge = () => (
  <span class="connection" role="status">
    <Badge />
  </span>
);

const Badge = () => {
  const { kind } = streamConnection.value;
  if (kind === 'connecting') return <StatusLabel sign="turn" tone="still" word="connecting" />;
  if (kind === 'lost') return <StatusLabel sign="cross" tone="bad" word="not connected" />;
  if (receivedState.value.trouble !== undefined)
    return <StatusLabel sign="alert" tone="doubt" word="no response" />;
  return <StatusLabel sign="check" tone="good" word="live" />;
};

/** Warns that the data may be stale, with the duration and the cause. */
export const StaleDataWarning = () => {
  const reason = staleReason.value;
  if (reason === undefined) return null;
  const state = streamConnection.value;
  const since = state.kind === 'lost' ? ` for ${twoUnitDurationText(pageTime.value - state.since)}` : '';
  return (
    <section class="stale-note" aria-label="Connection">
      <StatusLabel
        sign="alert"
        tone="doubt"
        word={`${reason}${since}. Showing the last known state, and retrying.`}
      />
    </section>
  );
};

import { useSignal } from '@preact/signals';
import type { TimelineEvent } from '../../protocol.js';
import { eventStyleOf } from '../format/event-look.js';
import { type FoldedEvents, foldEvents } from '../format/fold-events.js';
import { foldRollouts } from '../format/fold-rollouts.js';
import { summarizeFoldedEvents } from '../format/fold-summary.js';
import { matchingEvents } from '../format/matching-events.js';
import { timeAgoText, timeOfDayText, timeOrDateText } from '../format/time.js';
import { groupsWithAllEvents, loadOlderEvents } from '../state/older-events.js';
import { controlPlaneTime, eventFilter, selectedGroupEvents, selectedGroupId } from '../state/store.js';
import { ChangeAuthor } from './by.js';
import { Glyph } from './glyph.js';
import { MessageText } from './message-text.js';

/** A group's events, newest first. */
export const EventTimeline = () => {
  const matching = matchingEvents(selectedGroupEvents.value, eventFilter.value);
  // Rollouts are not collapsed while a filter is set, so that a search also shows the events inside them.
  const shown = eventFilter.value.trim() === '' ? foldRollouts(matching) : foldEvents(matching);
  return (
    <>
      <div class="filter">
        <label class="unseen" for="event-filter">
          Filter events by instance or word
        </label>
        <input
          id="event-filter"
          class="field"
          type="search"
          placeholder="Filter by instance or word  /"
          value={eventFilter.value}
          onInput={({ currentTarget }) => {
            eventFilter.value = currentTarget.value;
          }}
        />
      </div>
      {shown.length === 0 ? (
        <p class="soft nothing">{eventFilter.value === '' ? 'No events yet' : 'No event matches'}</p>
      ) : (
        <ol class="timeline">
          {shown.map((fold) => (
            <Entry key={fold.key} fold={fold} />
          ))}
        </ol>
      )}
      {selectedGroupEvents.value.length === 0 ||
      groupsWithAllEvents.value.has(selectedGroupId.value ?? '') ? null : (
        <button type="button" class="button older" onClick={loadOlderEvents}>
          Show older events
        </button>
      )}
    </>
  );
};

const Entry = ({ fold }: { readonly fold: FoldedEvents }) => {
  const { newest } = fold;
  const summary = fold.events.length > 1 ? summarizeFoldedEvents(fold) : undefined;
  const event = summary?.event ?? newest.event;
  const { tone, sign } = eventStyleOf(event);
  return (
    <li class="entry">
      <span class={tone}>
        <Glyph sign={sign} />
      </span>
      <div>
        <p class="entry-head">
          <strong>{event}</strong>
          <time
            class="soft"
            dateTime={new Date(newest.time).toISOString()}
            title={timeAgoText(newest.time, controlPlaneTime.peek())}
          >
            {timeOrDateText(newest.time, controlPlaneTime.peek())}
          </time>
        </p>
        {summary === undefined ? (
          <Reason event={newest} />
        ) : (
          <>
            <p class="soft">
              <MessageText text={summary.text} />
            </p>
            <ChangeAuthor by={newest.by} />
            <Folded events={fold.events} />
          </>
        )}
      </div>
    </li>
  );
};

/** A longer reason, such as the plan of a commit, is clipped until the reader asks for all of it. */
const MAX_UNCLIPPED_REASON = 160;

const LongReason = ({ text }: { readonly text: string }) => {
  const isOpen = useSignal(false);
  return (
    <>
      <span class={isOpen.value ? undefined : 'clipped'}>
        <MessageText text={text} />
      </span>{' '}
      <button
        type="button"
        class="link"
        aria-expanded={isOpen.value}
        onClick={() => (isOpen.value = !isOpen.value)}
      >
        {isOpen.value ? 'Less' : 'More'}
      </button>
    </>
  );
};

const Reason = ({ event: { instance, reason, by } }: { readonly event: TimelineEvent }) => (
  <>
    <p class="soft">
      {instance === undefined ? null : (
        <>
          <button
            type="button"
            class="link code whole"
            title={`Show only the events of ${instance}`}
            onClick={() => {
              eventFilter.value = instance;
            }}
          >
            {instance}
          </button>{' '}
        </>
      )}
      {reason.length > MAX_UNCLIPPED_REASON ? <LongReason text={reason} /> : <MessageText text={reason} />}
    </p>
    <ChangeAuthor by={by} />
  </>
);

/**
 * The events inside a collapsed row of the timeline. They are rendered only while the row is expanded, since a rollout can have
 * thousands.
 */
const Folded = ({ events: all }: { readonly events: readonly TimelineEvent[] }) => {
  const isOpen = useSignal(false);
  return (
    <details class="several" onToggle={({ currentTarget }) => (isOpen.value = currentTarget.open)}>
      <summary>{all.length} events</summary>
      {(isOpen.value ? all : []).map((event) => (
        <div key={event.key}>
          <p>
            {event.event} <span class="soft">{timeOfDayText(event.time)}</span>
          </p>
          <Reason event={event} />
        </div>
      ))}
    </details>
  );
};

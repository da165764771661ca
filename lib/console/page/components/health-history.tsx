import type { InstanceCell } from '../../protocol.js';
import { CELL_STATUS_STYLES, statusWord } from '../format/bucket.js';
import { healthSpans } from '../format/health-spans.js';
import { timeOrDateText, twoUnitDurationText } from '../format/time.js';
import { groupsWithAllEvents, loadOlderEvents } from '../state/older-events.js';
import { controlPlaneTime, selectedGroupEvents, selectedGroupId } from '../state/store.js';
import { MessageText } from './message-text.js';
import { TimeAxis } from './time-axis.js';

/** The number of recent changes that are listed with their reasons. */
const MAX_LISTED_HEALTH_CHANGES = 5;

interface HealthHistoryProps {
  readonly instance: string;
  readonly cell: InstanceCell;
}

/** A member's health over time, from the group's loaded events. */
export const HealthHistory = ({ instance, cell }: HealthHistoryProps) => {
  const spans = healthSpans(selectedGroupEvents.value, instance, controlPlaneTime.value);
  const [first] = spans;
  const isPartial =
    (cell.launchedAt ?? 0) < (selectedGroupEvents.value[0]?.time ?? 0) &&
    !groupsWithAllEvents.value.has(selectedGroupId.value ?? '');
  return (
    <section class="health-history" aria-label="Health over time">
      <h3>Health over time</h3>
      {first === undefined ? (
        <p class="soft">Its health has not changed in the loaded events.</p>
      ) : (
        <>
          <div class="health-bar" aria-hidden="true">
            {spans.map(({ bucket, from, until }) => (
              <i
                key={`${from} ${bucket}`}
                class={CELL_STATUS_STYLES[bucket].tone}
                style={{ flexGrow: Math.max(1, until - from) }}
                title={`${statusWord(bucket, cell)} from ${timeOrDateText(from, controlPlaneTime.value)}`}
              />
            ))}
          </div>
          <TimeAxis from={first.from} until={controlPlaneTime.value} />
          <ol>
            {spans
              .slice(-MAX_LISTED_HEALTH_CHANGES)
              .reverse()
              .map(({ bucket, from, until, reason }) => (
                <li key={`${from} ${bucket}`}>
                  <span class="soft">{timeOrDateText(from, controlPlaneTime.value)}</span>{' '}
                  <strong class={CELL_STATUS_STYLES[bucket].tone}>{statusWord(bucket, cell)}</strong> for{' '}
                  {twoUnitDurationText(until - from)}: <MessageText text={reason} />
                </li>
              ))}
          </ol>
        </>
      )}
      {isPartial ? (
        <button type="button" class="link" onClick={loadOlderEvents}>
          Load earlier history
        </button>
      ) : null}
    </section>
  );
};

import { signal } from '@preact/signals';
import type { HistoryMark } from '../../protocol.js';
import { rolloutBadgeOf } from '../format/rollout.js';
import { dateAndTimeText } from '../format/time.js';
import {
  defaultHistorySpan,
  HISTORY_SPANS,
  type PositionedMark,
  positionMarks,
} from '../format/time-span.js';
import { hashOfRoute } from '../state/place.js';
import { controlPlaneTime } from '../state/store.js';
import { GroupName } from './group-name.js';
import { TimeAxis } from './time-axis.js';

export interface HistoryLane {
  readonly group: string;
  readonly marks: readonly HistoryMark[];
}

/** The time span that the reader chose. Without one, it fits the marks. */
const chosen = signal<number | undefined>(undefined);

/** The redraw interval. */
const STEP_MS = 5_000;
const MAX_HISTORY_LANES = 10;

interface TimeLineProps {
  readonly lanes: readonly HistoryLane[];
  /** Shows the name of each lane's group. */
  readonly isNamed?: boolean;
}

/** Commits, rollouts and failures over time, with one lane for each group, most recently active first. */
export const HistoryChart = ({ lanes, isNamed = false }: TimeLineProps) => {
  const until = Math.ceil(controlPlaneTime.value / STEP_MS) * STEP_MS;
  const span =
    chosen.value ??
    defaultHistorySpan(
      lanes.flatMap(({ marks }) => marks),
      until,
    );
  const shown = lanes
    .map(({ group, marks }) => ({ group, placed: positionMarks(marks, until, span) }))
    .filter(({ placed }) => placed.length > 0)
    .sort((a, b) => newestOf(b.placed) - newestOf(a.placed) || (a.group < b.group ? -1 : 1));
  return (
    <section class="block time-line" aria-labelledby="time-line">
      <header>
        <h2 id="time-line">Commits, rollouts and failures</h2>
        <ul class="legend soft" aria-label="Legend">
          <li>
            <i class="mark-commit" />
            commit
          </li>
          {['running', 'succeeded', 'failed'].map(rolloutBadgeOf).map(({ word, tone }) => (
            <li key={word}>
              <i class={`mark-rollout ${tone}`} />
              rollout {word}
            </li>
          ))}
          <li>
            <i class="mark-failure" />
            failure
          </li>
          {shown.length > MAX_HISTORY_LANES ? (
            <li>{shown.length - MAX_HISTORY_LANES} more groups are not shown</li>
          ) : null}
        </ul>
        <Spans span={span} />
      </header>
      {shown.length === 0 ? <p class="soft">Nothing happened in this time range.</p> : null}
      {shown.slice(0, MAX_HISTORY_LANES).map(({ group, placed }) => (
        <div key={group} class={isNamed ? 'lane is-named' : 'lane'}>
          {isNamed ? (
            <a href={hashOfRoute({ group })}>
              <GroupName id={group} />
            </a>
          ) : null}
          <ol class="lane-marks" aria-label={`History of ${group}`}>
            {placed.map((it, index) => (
              <MarkItem key={`${it.mark.kind} ${it.mark.time} ${index}`} placed={it} />
            ))}
          </ol>
        </div>
      ))}
      <div class={isNamed ? 'lane-axis' : undefined}>
        <TimeAxis from={until - span} until={until} />
      </div>
    </section>
  );
};

const newestOf = (placed: readonly PositionedMark[]): number => placed.at(-1)?.mark.time ?? 0;

const Spans = ({ span }: { readonly span: number }) => (
  <fieldset class="spans" aria-label="Time range">
    {HISTORY_SPANS.map(({ label, ms }) => (
      <button
        key={label}
        type="button"
        class="link"
        aria-pressed={ms === span}
        onClick={() => {
          chosen.value = ms;
        }}
      >
        {label}
      </button>
    ))}
  </fieldset>
);

const MarkItem = ({ placed: { mark, left, width } }: { readonly placed: PositionedMark }) => {
  const { kind, status, time, text } = mark;
  const look = status === undefined ? undefined : rolloutBadgeOf(status);
  const words = `${dateAndTimeText(time)}: ${text}${look === undefined ? '' : `, ${look.word}`}`;
  return (
    <li
      class={`mark-${kind} ${look?.tone ?? ''}`}
      title={words}
      style={{ left: `${left * 100}%`, ...(kind === 'rollout' ? { width: `${width * 100}%` } : {}) }}
    >
      <span class="unseen">{words}</span>
    </li>
  );
};

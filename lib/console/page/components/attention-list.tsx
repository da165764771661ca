import { useSignal } from '@preact/signals';
import type { AttentionItem } from '../../protocol.js';
import { statusBadgeOf } from '../format/group-status.js';
import { timeUntilText } from '../format/time.js';
import { hashOfRoute } from '../state/place.js';
import { controlPlaneTime, groupSummaries as fleet } from '../state/store.js';
import { CommitMessage } from './commit-message.js';
import { NextSteps } from './next-steps.js';
import { ProblemText } from './problem-text.js';
import { StatusLabel } from './status.js';

/** The number of items that a list shows until the reader asks for all. */
const FIRST_ITEMS = 6;

/** The entries of `holdfast status`, one card for each cause, worst first. */
export const AttentionList = ({ items }: { readonly items: readonly AttentionItem[] }) => {
  const showsAll = useSignal(false);
  if (items.length === 0) return null;
  const sorted = [...items].sort((a, b) => Number(a.level === 'notice') - Number(b.level === 'notice'));
  const shown = showsAll.value ? sorted : sorted.slice(0, FIRST_ITEMS);
  return (
    <section class="attention" aria-label="Status">
      <ul>
        {shown.map((item) => (
          <Item key={[item.name, item.stack, item.group, item.zone, item.file].join(' ')} item={item} />
        ))}
      </ul>
      {shown.length === items.length ? null : (
        <button type="button" class="button" onClick={() => (showsAll.value = true)}>
          Show all {items.length}
        </button>
      )}
    </section>
  );
};

const Item = ({ item }: { readonly item: AttentionItem }) => {
  const { level, name, stack, group, groups, zone, file, until, next } = item;
  const look = statusBadgeOf(name, level);
  const isFailure =
    group !== undefined && groups === undefined && ['rollout failed', 'rolled back'].includes(name);
  return (
    <li class={`alarm is-${look.tone}`}>
      <p class="alarm-head">
        <strong>
          {groups !== undefined && file === undefined ? (
            `${groups.length} groups`
          ) : group === undefined || file !== undefined ? (
            `${file === undefined ? (zone ?? 'All groups') : 'Config bucket'}${stack === undefined ? '' : ` in ${stack}`}`
          ) : (
            <a href={hashOfRoute({ group })}>{group}</a>
          )}
        </strong>
        <StatusLabel {...look} />
        {groups === undefined || group === undefined ? null : (
          <span class="soft">
            for example <a href={hashOfRoute({ group })}>{group}</a>
          </span>
        )}
        {until === undefined ? null : (
          <span class="soft">expires {timeUntilText(until, controlPlaneTime.value)}</span>
        )}
      </p>
      <ProblemText problem={item} />
      <CommitMessage text={isFailure ? fleet.value?.get(group)?.failedMessage : undefined} />
      <NextSteps next={next} />
    </li>
  );
};

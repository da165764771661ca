import { plural } from '../../../core/text/plural.js';
import type { GroupDetail, GroupSizeHistoryView, PlannedGrowth } from '../../protocol.js';
import { buildSizeChart, CHART_VIEW_BOX, sizesSinceCreation } from '../format/size-chart.js';
import { timeOrDateText } from '../format/time.js';
import { TimeAxis } from './time-axis.js';

/** A scaling group's desired size, running instances, limits, and needed and expected size over time. */
export const SizeHistoryChart = ({ group }: { readonly group: GroupDetail }) =>
  group.sizes === undefined ? null : (
    <Drawn
      sizes={sizesSinceCreation(group.sizes)}
      hasLoad={group.scaling?.unknownSince === undefined}
      nextGrowth={group.scaling?.short?.pattern?.nextGrowth}
    />
  );

interface DrawnProps {
  readonly sizes: GroupSizeHistoryView;
  readonly hasLoad: boolean;
  readonly nextGrowth: PlannedGrowth | undefined;
}

const Drawn = ({ sizes, hasLoad, nextGrowth }: DrawnProps) => {
  const { top, limits, size, running, need, expected, end, present, growth } = buildSizeChart(
    sizes,
    nextGrowth,
  );
  const needed = hasLoad ? sizes.needs?.instances.slice(-2).findLast((known) => known !== null) : undefined;
  const ticks = [0, Math.round(top / 2), top];
  const now = sizes.sizes.at(-1)?.size;
  const allowed = sizes.limits.at(-1);
  return (
    <section class="block size-history" aria-labelledby="size-history">
      <h2 id="size-history">Size over time</h2>
      <ul class="keys">
        <li class="key-size">declared {now}</li>
        {sizes.running === undefined ? null : (
          <li class="key-running">instances {sizes.running.at(-1)?.count}</li>
        )}
        {sizes.needs === undefined ? null : (
          <li class="key-need">{needed === undefined ? 'needed: no data' : `needed ${needed}`}</li>
        )}
        {sizes.expected === undefined ? null : <li class="key-expected">expected load</li>}
        {nextGrowth === undefined ? null : (
          <li class="key-growth">
            next planned growth at {timeOrDateText(nextGrowth.at, sizes.until)}, for a load of{' '}
            {nextGrowth.instances}
          </li>
        )}
        {allowed === undefined ? null : (
          <li class="key-limits">
            limits {allowed.min} to {allowed.max}
          </li>
        )}
      </ul>
      <div class="size-chart">
        <div class="size-axis soft" aria-hidden="true">
          {ticks.map((count) => (
            <span key={count} style={{ bottom: `${(100 * count) / top}%` }}>
              {count}
            </span>
          ))}
        </div>
        <svg
          viewBox={`0 0 ${CHART_VIEW_BOX.width} ${CHART_VIEW_BOX.height}`}
          preserveAspectRatio="none"
          aria-hidden="true"
        >
          <path class="draws-limits" d={limits} />
          <path
            class="draws-grid"
            d={ticks
              .map((count) => `M0 ${(1 - count / top) * CHART_VIEW_BOX.height}H${CHART_VIEW_BOX.width}`)
              .join('')}
          />
          <path class="draws-grid" d={present} />
          <path class="draws-growth" d={growth} />
          <path class="draws-running" d={running} />
          <path class="draws-expected" d={expected} />
          <path class="draws-need" d={need} />
          <path class="draws-size" d={size} />
        </svg>
        {end > sizes.until ? (
          <AxisAhead from={sizes.from} until={sizes.until} end={end} />
        ) : (
          <TimeAxis from={sizes.from} until={sizes.until} />
        )}
      </div>
      <p class="unseen">{changesText(sizes)}</p>
    </section>
  );
};

/** The time axis of a chart that goes on after the present. */
const AxisAhead = ({
  from,
  until,
  end,
}: {
  readonly from: number;
  readonly until: number;
  readonly end: number;
}) => {
  const past = (until - from) / (end - from);
  return (
    <p class="lane-times soft" style={{ gridTemplateColumns: `${past}fr auto ${1 - past}fr` }}>
      <span>{timeOrDateText(from, until)}</span>
      <span>now</span>
      <span>{timeOrDateText(end, until)}</span>
    </p>
  );
};

/** The desired sizes as text, for screen readers. */
const changesText = ({ sizes, until }: GroupSizeHistoryView): string =>
  sizes.map(({ at, size }) => `${plural(size, 'instance')} from ${timeOrDateText(at, until)}`).join(', ');

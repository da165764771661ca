import { plural } from '../../../core/text/plural.js';
import type { GroupDetail, ScalingView } from '../../protocol.js';
import { statusWord } from '../format/bucket.js';
import { timeOrDateText, timeUntilText } from '../format/time.js';
import { controlPlaneTime } from '../state/store.js';
import { ScalingForecast } from './forecast.js';
import { MessageText } from './message-text.js';
import { StatusLabel } from './status.js';

/** Shows a group's scaling limits, its disruption budget, and the circuit breaker that pauses repairs. */
export const LimitsPanel = ({ group }: { readonly group: GroupDetail }) => {
  const { budget, breaker } = group;
  const standIns = group.cells.filter(({ standIn }) => standIn !== undefined).length;
  return (
    <section class="block limits" aria-labelledby="limits">
      <h2 id="limits">{group.scaling === undefined ? '' : 'Size, '}budget and breaker</h2>
      <dl class="pairs">
        {group.scaling === undefined ? null : <Size declared={group.declared} scaling={group.scaling} />}
        {group.scaling?.short === undefined ? null : <ScalingForecast short={group.scaling.short} />}
        {group.spot === undefined ? null : (
          <Share name="Spot" text={spotText(group.spot, group.instances)} {...group.spot} />
        )}
        {group.warm === undefined ? null : (
          <Share
            name="Warm pool"
            text={`${group.warm.ready} ready (${group.warm.wanted} wanted)`}
            {...group.warm}
          />
        )}
        <div>
          <dt>Budget</dt>
          <dd>
            <Gauge floor={budget.floor} ceiling={budget.ceiling} healthy={group.healthy} />
            {group.healthy} {statusWord('healthy', group)}, minimum available {budget.floor}
            <p class="soft">
              During replacements: at most {budget.maxUnavailable} unavailable, at most {budget.ceiling}{' '}
              running{standIns === 0 ? '' : `, plus ${plural(standIns, 'stand-in')}`}
            </p>
          </dd>
        </div>
        <div>
          <dt>Breaker</dt>
          <dd>
            {breaker.open ? (
              <StatusLabel sign="alert" tone="bad" word="open" />
            ) : (
              <StatusLabel sign="check" tone="good" word="closed" />
            )}
            {breaker.limit === undefined ? null : (
              <span class="soft">
                ; opens when more than {plural(breaker.limit, 'instance fails', 'instances fail')} within 10
                minutes
              </span>
            )}
            {breaker.overrideUntil !== undefined && breaker.overrideUntil > controlPlaneTime.value ? (
              <span class="doubt">
                {' '}
                overridden; the override expires{' '}
                {timeUntilText(breaker.overrideUntil, controlPlaneTime.value)}
              </span>
            ) : null}
          </dd>
        </div>
      </dl>
    </section>
  );
};

interface SizeProps {
  readonly declared: number;
  readonly scaling: ScalingView;
}

/** The current size, its limits and its reason. */
const Size = ({
  declared,
  scaling: { min, max, until, because, becauseAt, unknownSince, smallerAt },
}: SizeProps) => (
  <div>
    <dt>Size</dt>
    <dd>
      {declared}
      <span class="soft">
        , between {min} and {max}
        {until === undefined ? '' : `; the limits change ${timeUntilText(until, controlPlaneTime.value)}`}
      </span>
      {because === undefined ? null : (
        <p>
          <MessageText text={because} />
          {becauseAt === undefined ? null : (
            <span class="soft"> (as of {timeOrDateText(becauseAt, controlPlaneTime.peek())})</span>
          )}
        </p>
      )}
      {unknownSince === undefined ? null : (
        <p class="doubt">
          Too little or no load data since {timeOrDateText(unknownSince, controlPlaneTime.peek())}
        </p>
      )}
      {smallerAt === undefined ? null : (
        <p class="soft">
          Next scale-in: {timeUntilText(smallerAt, controlPlaneTime.value)}, unless the load rises
        </p>
      )}
    </dd>
  </div>
);

const spotText = ({ instances: spot, wanted }: NonNullable<GroupDetail['spot']>, instances: number): string =>
  `${spot} Spot (${wanted} wanted), ${Math.max(0, instances - spot)} on-demand`;

interface ShareProps {
  readonly name: string;
  readonly text: string;
  readonly because?: string;
}

/** A count against its target, with the reason for a shortfall. */
const Share = ({ name, text, because }: ShareProps) => (
  <div>
    <dt>{name}</dt>
    <dd>
      {text}
      {because === undefined ? null : (
        <p class="doubt">
          <MessageText text={because} />
        </p>
      )}
    </dd>
  </div>
);

interface GaugeProps {
  readonly floor: number;
  readonly ceiling: number;
  readonly healthy: number;
}

/** A gauge of the healthy instances, up to the maximum size, with the minimum available marked. */
const Gauge = ({ floor, ceiling, healthy }: GaugeProps) => {
  const share = (count: number) => `${(100 * Math.min(count, ceiling)) / Math.max(1, ceiling)}%`;
  return (
    <span class={healthy < floor ? 'gauge is-below' : 'gauge'} aria-hidden="true">
      <span class="gauge-full" style={{ width: share(healthy) }} />
      <span class="gauge-floor" style={{ left: share(floor) }} />
    </span>
  );
};

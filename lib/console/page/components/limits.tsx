import { plural } from '../../../core/text/plural.js';
import type { GroupDetail, ScalingView } from '../../protocol.js';
import { momentText, untilText } from '../format/time.js';
import { now } from '../state/store.js';
import { Forecast } from './forecast.js';
import { MessageText } from './message-text.js';
import { Status } from './status.js';

/** The scaling limits, the disruption budget and the breaker. */
export const Limits = ({ group }: { readonly group: GroupDetail }) => {
  const { budget, breaker } = group;
  const standIns = group.cells.filter(({ standIn }) => standIn !== undefined).length;
  return (
    <section class="block limits" aria-labelledby="limits">
      <h2 id="limits">{group.scaling === undefined ? '' : 'Size, '}budget and breaker</h2>
      <dl class="pairs">
        {group.scaling === undefined ? null : <Size declared={group.declared} scaling={group.scaling} />}
        {group.scaling?.short === undefined ? null : <Forecast short={group.scaling.short} />}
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
            {group.healthy} healthy, minimum available {budget.floor}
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
              <Status sign="alert" tone="bad" word="open" />
            ) : (
              <Status sign="check" tone="good" word="closed" />
            )}
            {breaker.limit === undefined ? null : (
              <span class="soft">
                ; opens when more than {plural(breaker.limit, 'instance fails', 'instances fail')} within 10
                minutes
              </span>
            )}
            {breaker.overrideUntil !== undefined && breaker.overrideUntil > now.value ? (
              <span class="doubt">
                {' '}
                overridden; the override expires {untilText(breaker.overrideUntil, now.value)}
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
        {until === undefined ? '' : `; the limits change ${untilText(until, now.value)}`}
      </span>
      {because === undefined ? null : (
        <p>
          <MessageText text={because} />
          {becauseAt === undefined ? null : (
            <span class="soft"> (as of {momentText(becauseAt, now.peek())})</span>
          )}
        </p>
      )}
      {unknownSince === undefined ? null : (
        <p class="doubt">Too little or no load data since {momentText(unknownSince, now.peek())}</p>
      )}
      {smallerAt === undefined ? null : (
        <p class="soft">Next scale-in: {untilText(smallerAt, now.value)}, unless the load rises</p>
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

/** Healthy instances on a scale up to the ceiling, with the floor marked. */
const Gauge = ({ floor, ceiling, healthy }: GaugeProps) => {
  const share = (count: number) => `${(100 * Math.min(count, ceiling)) / Math.max(1, ceiling)}%`;
  return (
    <span class={healthy < floor ? 'gauge is-below' : 'gauge'} aria-hidden="true">
      <span class="gauge-full" style={{ width: share(healthy) }} />
      <span class="gauge-floor" style={{ left: share(floor) }} />
    </span>
  );
};

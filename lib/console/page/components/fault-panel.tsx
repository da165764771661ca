import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { type FaultSwitch, type FaultsView, MAX_CLOCK_SPEED } from '../../protocol.js';
import { timeUntilText } from '../format/time.js';
import { runActionAndReport } from '../state/act.js';
import {
  activeFaults,
  controlPlaneTime,
  isFaultPanelShown,
  receivedState,
  selectedGroupDetail,
} from '../state/store.js';

const SPEEDS = [
  { speed: 0, label: 'Stop' },
  { speed: 1, label: '× 1' },
  { speed: MAX_CLOCK_SPEED / 2, label: `× ${MAX_CLOCK_SPEED / 2}` },
  { speed: MAX_CLOCK_SPEED, label: `× ${MAX_CLOCK_SPEED}` },
] as const;

const THROTTLE_SECONDS = 60;

/** The panel that injects faults into the local cloud. */
export const FaultPanel = () => {
  const view = activeFaults.value;
  const panel = useRef<HTMLElement>(null);
  // Scrolls the panel into view, because its button can be pressed while the page is scrolled down.
  useEffect(() => {
    panel.current?.scrollIntoView({ block: 'start' });
  }, [isFaultPanelShown.value]);
  if (!isFaultPanelShown.value || view === undefined) return null;
  return (
    <aside ref={panel} class="faults" aria-label="Faults of the local cloud">
      <header>
        <h2>Inject faults</h2>
        <p class="soft">Local cloud only. Open a group or an instance to inject faults into instances.</p>
        <button
          type="button"
          class="button plain"
          aria-label="Close faults"
          onClick={() => {
            isFaultPanelShown.value = false;
          }}
        >
          Close
        </button>
      </header>
      <div class="fault-columns">
        <div class="fault-groups">
          {view.clockIsReal ? null : (
            <Row name="Clock">
              {SPEEDS.map(({ speed, label }) => (
                <button
                  key={speed}
                  type="button"
                  class="button"
                  aria-pressed={receivedState.value.clock?.speed === speed}
                  onClick={() => runActionAndReport({ kind: 'clock', speed })}
                >
                  {label}
                </button>
              ))}
            </Row>
          )}
          <Row name="Insufficient capacity in">
            {view.zones.map((zone) => (
              <Switch key={zone} view={view} makes={{ kind: 'fill-zone', zone }} label={zone} />
            ))}
          </Row>
          <Row name="EC2">
            <Switch view={view} makes={{ kind: 'lose-events' }} label="Drop events" />
            <button
              type="button"
              class="button"
              onClick={() => runActionAndReport({ kind: 'throttle', seconds: THROTTLE_SECONDS })}
            >
              Throttle for {THROTTLE_SECONDS} s
            </button>
          </Row>
          <AnyInstance cutOff={view.cutOff} />
        </div>
        <div class="fault-active">
          <Active view={view} />
        </div>
      </div>
    </aside>
  );
};

interface SwitchProps {
  readonly view: FaultsView;
  readonly makes: FaultSwitch;
  readonly label: string;
}

/** Toggles a fault. */
const Switch = ({ view, makes, label }: SwitchProps) => {
  const made = view.active.find(({ by }) => JSON.stringify(by) === JSON.stringify(makes));
  return (
    <button
      type="button"
      class="button"
      aria-pressed={made !== undefined}
      onClick={() => runActionAndReport(made === undefined ? makes : { kind: 'remove-fault', id: made.id })}
    >
      {label}
    </button>
  );
};

const WAYS = [
  { kind: 'terminate', label: 'Terminate' },
  { kind: 'kill', label: 'Kill its software' },
  { kind: 'cut-off', label: 'Cut off' },
] as const;

/** Injects a fault into a random healthy instance of the open group. */
const AnyInstance = ({ cutOff }: { readonly cutOff: readonly string[] }) => {
  const group = selectedGroupDetail.value;
  if (group === undefined) return null;
  const healthy = group.cells.flatMap(({ instance, bucket }) =>
    instance !== undefined && bucket === 'healthy' && !cutOff.includes(instance) ? [instance] : [],
  );
  const one = healthy[Math.floor(Math.random() * healthy.length)];
  return (
    <Row name={`Random instance of ${group.id}`}>
      {WAYS.map(({ kind, label }) => (
        <button
          key={kind}
          type="button"
          class="button"
          disabled={one === undefined}
          onClick={() => one !== undefined && runActionAndReport({ kind, instance: one })}
        >
          {label}
        </button>
      ))}
    </Row>
  );
};

const Row = ({ name, children }: { readonly name: string; readonly children: ComponentChildren }) => (
  <fieldset class="fault-row">
    <legend>{name}</legend>
    <div class="buttons">{children}</div>
  </fieldset>
);

const Active = ({ view: { active, cutOff } }: { readonly view: FaultsView }) => {
  if (active.length + cutOff.length === 0) return <p class="soft">No active faults.</p>;
  return (
    <>
      <ul class="fault-list">
        {active.map(({ id, text, usesLeft, until }) => (
          <li key={id}>
            <span>
              {text}
              <span class="soft">
                {usesLeft === undefined ? '' : ` · ${usesLeft} left`}
                {until === undefined ? '' : ` · expires ${timeUntilText(until, controlPlaneTime.value)}`}
              </span>
            </span>
            <button
              type="button"
              class="button"
              aria-label={`Remove: ${text}`}
              onClick={() => runActionAndReport({ kind: 'remove-fault', id })}
            >
              Remove
            </button>
          </li>
        ))}
        {cutOff.map((instance) => (
          <li key={instance}>
            <span>
              <span class="code">{instance}</span> is cut off
            </span>
            <button
              type="button"
              class="button"
              aria-label={`Reconnect ${instance}`}
              onClick={() => runActionAndReport({ kind: 'reconnect', instance })}
            >
              Reconnect
            </button>
          </li>
        ))}
      </ul>
      {active.length + cutOff.length > 1 ? (
        <button type="button" class="button" onClick={() => runActionAndReport({ kind: 'clear-faults' })}>
          Remove all
        </button>
      ) : null}
    </>
  );
};

import { displayTimeZoneName, timeOfDayText } from '../format/time.js';
import { openDialog } from '../state/dialogs.js';
import { openPlanDialog } from '../state/draft.js';
import {
  activeFaults,
  controlPlaneTime,
  isFaultPanelShown,
  isLocalCloud,
  readOnlyReason,
  receivedState,
  serverHello,
} from '../state/store.js';
import { selectedTheme, switchTheme } from '../state/theme.js';
import { showsUtc, toggleUtcDisplay } from '../state/zone.js';
import { ConnectionBadge } from './connection-badge.js';

const THEME_WORDS = { system: 'system', dark: 'dark', light: 'light' } as const;
const THEME_FILLS = {
  system: 'M8 3a5 5 0 0 1 0 10z',
  dark: 'M8 3a5 5 0 0 1 0 10a5 5 0 0 1 0-10z',
  light: 'M8 8z',
} as const;

/** The target's name, the connection's state and the global buttons. */
export const TopBar = () => (
  <header class="bar">
    <a class="name" href="#/">
      <Mark />
      <span class="name-word">Holdfast</span>
    </a>
    <span class="target">{serverHello.value?.target}</span>
    {readOnlyReason.value === undefined ? null : <span class="chip still">read-only</span>}
    <span class="space" />
    <Clock />
    <ConnectionBadge />
    <button type="button" class="button" onClick={() => openPlanDialog()}>
      <span>
        Plan<span class="wide"> a config</span>
      </span>
    </button>
    {isLocalCloud.value ? <FaultsButton /> : null}
    <button
      type="button"
      class="button plain"
      aria-label={`Theme: ${THEME_WORDS[selectedTheme.value]}`}
      title={`Theme: ${THEME_WORDS[selectedTheme.value]}`}
      onClick={switchTheme}
    >
      <ThemeSign />
    </button>
    <button
      type="button"
      class="button plain"
      aria-label="Help and shortcuts"
      onClick={() => openDialog('help')}
    >
      ?
    </button>
  </header>
);

const Mark = () => (
  <svg class="mark" viewBox="0 0 18 18" aria-hidden="true">
    <path
      d="M3 1v16M15 1v16M3 9h12M6.500 4.500h5M6.500 13.500h5"
      fill="none"
      stroke="currentColor"
      stroke-width="2"
    />
  </svg>
);

/** The icon is half filled for the system's theme, filled for dark and empty for light. */
const ThemeSign = () => (
  <svg class="glyph" viewBox="0 0 16 16" aria-hidden="true">
    <circle cx="8" cy="8" r="5" />
    <path class="fill" d={THEME_FILLS[selectedTheme.value]} />
  </svg>
);

/** The control plane's time, and the displayed time zone. A click switches between local time and UTC. */
const Clock = () => {
  const speed = receivedState.value.clock?.speed ?? 1;
  const zone = displayTimeZoneName(controlPlaneTime.value);
  const other = showsUtc.value ? 'local time' : 'UTC';
  return (
    <button
      type="button"
      class="button plain clock"
      title={`Times are in ${zone}. Click to switch to ${other}.`}
      onClick={toggleUtcDisplay}
    >
      <span class="wide">{timeOfDayText(controlPlaneTime.value)}</span> {zone}
      {speed === 1 ? null : <span class="doubt wide">{speed === 0 ? 'stopped' : `× ${speed}`}</span>}
    </button>
  );
};

const FaultsButton = () => {
  const count = (activeFaults.value?.active.length ?? 0) + (activeFaults.value?.cutOff.length ?? 0);
  return (
    <button
      type="button"
      class="button"
      aria-expanded={isFaultPanelShown.value}
      onClick={() => {
        isFaultPanelShown.value = !isFaultPanelShown.value;
      }}
    >
      Faults {count === 0 ? null : <span class="doubt">{count}</span>}
    </button>
  );
};

import { currentDialog, openDialog } from './dialogs.js';
import { openPlanDialog } from './draft.js';
import { hashOfRoute } from './place.js';
import {
  isFaultPanelShown,
  isLocalCloud,
  selectedCellKey,
  selectedGroupId,
  shownGroups,
  sideTab,
} from './store.js';
import { switchTheme } from './theme.js';
import { toggleUtcDisplay } from './zone.js';

/** Every shortcut, as the help lists it. */
export const KEYBOARD_SHORTCUTS: readonly { readonly keys: readonly string[]; readonly does: string }[] = [
  { keys: ['j', 'k'], does: 'next or previous group' },
  { keys: ['g'], does: 'show all groups' },
  { keys: ['p'], does: 'plan a config' },
  { keys: ['/'], does: 'filter the events or the groups' },
  { keys: ['f'], does: 'inject faults into the local cloud' },
  { keys: ['t'], does: 'switch the theme: dark, light or system' },
  { keys: ['u'], does: 'switch between UTC and local time' },
  { keys: ['←', '→', '↑', '↓'], does: 'move between the squares of a group' },
  { keys: ['Enter'], does: 'open the selected instance, or the only group that the filter matches' },
  { keys: ['Esc'], does: 'close the dialog or panel; the draft of a config is kept' },
  { keys: ['?'], does: 'show this help' },
];

const go = (group?: string): void => {
  location.hash = hashOfRoute(group === undefined ? {} : { group });
};

const step = (by: number): void => {
  const ids = shownGroups.value.map(({ id }) => id);
  if (ids.length === 0) return;
  const at = ids.indexOf(selectedGroupId.value ?? '');
  go(ids[at === -1 ? (by > 0 ? 0 : ids.length - 1) : (at + by + ids.length) % ids.length]);
};

const focusFilter = (): void => {
  sideTab.value = 'events';
  // The filter of another tab exists only after the page is drawn again.
  queueMicrotask(() =>
    document.querySelector<HTMLInputElement>('#event-filter, #main #group-filter')?.focus(),
  );
};

const DOES: Readonly<Record<string, () => void>> = {
  j: () => step(1),
  k: () => step(-1),
  g: () => go(),
  p: () => openPlanDialog(),
  '/': focusFilter,
  f: () => {
    if (isLocalCloud.value) isFaultPanelShown.value = !isFaultPanelShown.value;
  },
  t: switchTheme,
  u: toggleUtcDisplay,
  '?': () => openDialog('help'),
};

/** Handles shortcuts, except in an input or while a dialog is open. */
export const listenForShortcuts = (): void => {
  addEventListener('keydown', (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key === 'Escape' && currentDialog.value === undefined) {
      // Prevents the browser's default for Escape, which would clear a search field.
      if (isTyping(event.target)) event.preventDefault();
      else selectedCellKey.value = undefined;
      return;
    }
    if (currentDialog.value !== undefined || isTyping(event.target)) return;
    const does = DOES[event.key];
    if (does === undefined) return;
    event.preventDefault();
    does();
  });
};

const isTyping = (target: EventTarget | null): boolean =>
  target instanceof HTMLElement && target.matches('input, textarea, select');

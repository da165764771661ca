import { effect } from '@preact/signals';
import { render } from 'preact';
import { App } from './components/app.js';
import { ignoreDoubleClicks } from './state/act.js';
import { connectToServer } from './state/connection.js';
import { closeDialog } from './state/dialogs.js';
import { persistDrafts } from './state/draft.js';
import { routeFromHash } from './state/place.js';
import { listenForShortcuts } from './state/shortcuts.js';
import { currentRoute, eventFilter, groupFilter, pageTitle, selectedCellKey } from './state/store.js';
import { applyTheme } from './state/theme.js';

const root = document.querySelector('#root');
if (root === null) throw new Error('the page has no #root');

applyTheme();
persistDrafts();
listenForShortcuts();
ignoreDoubleClicks();
addEventListener('hashchange', () => {
  currentRoute.value = routeFromHash(location.hash);
  selectedCellKey.value = undefined;
  eventFilter.value = '';
  closeDialog();
  scrollTo(0, 0);
});
connectToServer();
effect(() => {
  document.title = pageTitle.value;
});
effect(() => {
  // Reading the route makes this effect run again when the route changes, because each entry of the browser's history has its own
  // URL.
  void currentRoute.value;
  const url = new URL(location.href);
  if (groupFilter.value === '') url.searchParams.delete('filter');
  else url.searchParams.set('filter', groupFilter.value);
  history.replaceState(null, '', url);
});
root.replaceChildren();
render(<App />, root);

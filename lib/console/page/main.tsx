import { effect } from '@preact/signals';
import { render } from 'preact';
import { App } from './components/app.js';
import { connect } from './state/connection.js';
import { closeDialog } from './state/dialogs.js';
import { keepDrafts } from './state/draft.js';
import { placeOf } from './state/place.js';
import { listenForShortcuts } from './state/shortcuts.js';
import { eventFilter, groupFilter, openCell, pageTitle, place } from './state/store.js';
import { applyTheme } from './state/theme.js';

const root = document.querySelector('#root');
if (root === null) throw new Error('the page has no #root');

applyTheme();
keepDrafts();
listenForShortcuts();
addEventListener('hashchange', () => {
  place.value = placeOf(location.hash);
  openCell.value = undefined;
  eventFilter.value = '';
  closeDialog();
  scrollTo(0, 0);
});
connect();
effect(() => {
  document.title = pageTitle.value;
});
effect(() => {
  // An earlier entry of the browser's history has its own URL, so this also runs when the route changes.
  void place.value;
  const url = new URL(location.href);
  if (groupFilter.value === '') url.searchParams.delete('filter');
  else url.searchParams.set('filter', groupFilter.value);
  history.replaceState(null, '', url);
});
root.replaceChildren();
render(<App />, root);

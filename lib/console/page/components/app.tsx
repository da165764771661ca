import { dialog, opening } from '../state/dialogs.js';
import { groups, isStale, selected } from '../state/store.js';
import { CompareDialog } from './compare-dialog.js';
import { StaleNote } from './connection-badge.js';
import { DropTarget } from './drop-target.js';
import { FaultPanel } from './fault-panel.js';
import { Fleet } from './fleet.js';
import { GroupPage } from './group-page.js';
import { HelpDialog } from './help-dialog.js';
import { NoteBar } from './note-bar.js';
import { PlanDialog } from './plan-dialog.js';
import { QuestionDialog } from './question-dialog.js';
import { Rail } from './rail.js';
import { ScaleDialog } from './scale-dialog.js';
import { Skeleton } from './skeleton.js';
import { Tip } from './tip.js';
import { TopBar } from './top-bar.js';

export const App = () => (
  <div class={isStale.value ? 'page is-stale' : 'page'}>
    <button type="button" class="skip" onClick={() => document.getElementById('main')?.focus()}>
      Skip to the main content
    </button>
    <TopBar />
    <StaleNote />
    <FaultPanel />
    <Place />
    <Tip />
    {dialog.value === undefined ? <NoteBar /> : null}
    <DropTarget />
    <OpenDialog key={opening.value} />
  </div>
);

const Place = () => {
  if (groups.value === undefined) {
    return (
      <main id="main" tabIndex={-1}>
        <Skeleton label="Loading" />
      </main>
    );
  }
  if (selected.value === undefined) {
    return (
      <main id="main" tabIndex={-1}>
        <Fleet />
      </main>
    );
  }
  return (
    <div class="split">
      <Rail />
      <main id="main" tabIndex={-1}>
        <GroupPage />
      </main>
    </div>
  );
};

const OpenDialog = () => {
  const open = dialog.value;
  if (open === undefined) return null;
  if (open === 'help') return <HelpDialog />;
  if ('editor' in open) return <PlanDialog {...open.editor} />;
  if ('scale' in open) return <ScaleDialog id={open.scale} given={open.size} />;
  if ('compare' in open) return <CompareDialog {...open.compare} />;
  return <QuestionDialog question={open.question} />;
};

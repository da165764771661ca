import { currentDialog, dialogOpenCount } from '../state/dialogs.js';
import { groupSummaries, isDataStale, selectedGroupId } from '../state/store.js';
import { CompareDialog } from './compare-dialog.js';
import { StaleDataWarning } from './connection-badge.js';
import { ConfigDropTarget } from './drop-target.js';
import { FaultPanel } from './fault-panel.js';
import { FleetPage } from './fleet.js';
import { GroupPage } from './group-page.js';
import { HelpDialog } from './help-dialog.js';
import { NotificationBar } from './note-bar.js';
import { PlanDialog } from './plan-dialog.js';
import { ConfirmationDialog } from './question-dialog.js';
import { GroupSidebar } from './rail.js';
import { ScaleDialog } from './scale-dialog.js';
import { Skeleton } from './skeleton.js';
import { CellTooltip } from './tip.js';
import { TopBar } from './top-bar.js';

export const App = () => (
  <div class={isDataStale.value ? 'page is-stale' : 'page'}>
    <button type="button" class="skip" onClick={() => document.getElementById('main')?.focus()}>
      Skip to the main content
    </button>
    <TopBar />
    <StaleDataWarning />
    <FaultPanel />
    <Place />
    <CellTooltip />
    {currentDialog.value === undefined ? <NotificationBar /> : null}
    <ConfigDropTarget />
    <OpenDialog key={dialogOpenCount.value} />
  </div>
);

const Place = () => {
  if (groupSummaries.value === undefined) {
    return (
      <main id="main" tabIndex={-1}>
        <Skeleton label="Loading" />
      </main>
    );
  }
  if (selectedGroupId.value === undefined) {
    return (
      <main id="main" tabIndex={-1}>
        <FleetPage />
      </main>
    );
  }
  return (
    <div class="split">
      <GroupSidebar />
      <main id="main" tabIndex={-1}>
        <GroupPage />
      </main>
    </div>
  );
};

const OpenDialog = () => {
  const open = currentDialog.value;
  if (open === undefined) return null;
  if (open === 'help') return <HelpDialog />;
  if ('editor' in open) return <PlanDialog {...open.editor} />;
  if ('scale' in open) return <ScaleDialog id={open.scale} given={open.size} />;
  if ('compare' in open) return <CompareDialog {...open.compare} />;
  return <ConfirmationDialog question={open.question} />;
};

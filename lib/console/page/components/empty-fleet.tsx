import { openPlanDialog } from '../state/draft.js';
import { serverHello } from '../state/store.js';

/** Explains how to commit the first group. */
export const EmptyFleet = () => {
  const option = serverHello.value?.where === 'aws' ? ` --stack ${serverHello.value.stack}` : '';
  return (
    <div class="empty">
      <div class="picture large" aria-hidden="true">
        <span class="cell is-missing" />
        <span class="cell is-missing" />
        <span class="cell is-missing" />
      </div>
      <h1>No groups yet</h1>
      <p>Drop a config file on this page to see its plan, or commit one from a shell:</p>
      <pre class="code">holdfast group commit examples/quickstart.json{option}</pre>
      <button type="button" class="button main" onClick={() => openPlanDialog()}>
        Plan a config
      </button>
    </div>
  );
};

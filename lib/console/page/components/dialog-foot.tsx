import { closeDialog } from '../state/dialogs.js';

interface DialogFootProps {
  readonly verb: string;
  readonly isReady: boolean;
  readonly isDanger?: boolean;
  readonly onCancel?: (() => void) | undefined;
}

/** A dialog's submit and cancel buttons. */
export const DialogFooter = ({ verb, isReady, isDanger = false, onCancel }: DialogFootProps) => (
  <div class="buttons dialog-foot">
    <button type="submit" class={isDanger ? 'button main danger' : 'button main'} disabled={!isReady}>
      {verb}
    </button>
    <button
      type="button"
      class="button"
      onClick={() => {
        onCancel?.();
        closeDialog();
      }}
    >
      Cancel
    </button>
  </div>
);

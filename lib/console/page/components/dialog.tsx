import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { closeDialog } from '../state/dialogs.js';
import { NotificationBar } from './note-bar.js';

interface DialogProps {
  readonly title: string;
  readonly isWide?: boolean;
  readonly children: ComponentChildren;
}

/** Restores the focus. The action may have removed the button that opened the dialog. */
const giveBack = (before: Element | null): void => {
  if (before instanceof HTMLElement && before !== document.body) before.focus();
  if (document.activeElement === before && before !== document.body) return;
  document.querySelector<HTMLElement>('#main')?.focus({ preventScroll: true });
};

/** The browser's own modal dialog: it traps the focus, closes by Escape and gives the focus back. */
export const Dialog = ({ title, isWide = false, children }: DialogProps) => {
  const box = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const before = document.activeElement;
    const opened = box.current;
    opened?.showModal();
    const field = opened?.querySelector<HTMLInputElement>('input:not([type="file"]), textarea');
    // A long text would open at its end, and a field below a plan would hide the plan's first lines.
    if (field instanceof HTMLTextAreaElement) field.setSelectionRange(0, 0);
    else field?.select();
    field?.focus({ preventScroll: true });
    return () => {
      opened?.close();
      giveBack(before);
    };
  }, []);
  return (
    <dialog
      ref={box}
      class={isWide ? 'dialog is-wide' : 'dialog'}
      aria-labelledby="dialog-title"
      onClose={({ currentTarget }) => {
        // The event is ignored if this dialog was already removed, which happens when another dialog has replaced it.
        if (currentTarget.isConnected) closeDialog();
      }}
      onCancel={(event) => {
        event.preventDefault();
        closeDialog();
      }}
    >
      <header class="dialog-head">
        <h2 id="dialog-title">{title}</h2>
        <button type="button" class="button plain" onClick={closeDialog}>
          Close
        </button>
      </header>
      {children}
      <NotificationBar />
    </dialog>
  );
};

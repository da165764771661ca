import { useSignal } from '@preact/signals';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { openPlanDialog } from '../state/draft.js';
import { showNotification } from '../state/notes.js';

/** The size limit of a dropped file. A larger file is assumed not to be a config. */
const LARGEST_BYTES = 1_000_000;

/** Shows the plan of a config file that is dropped anywhere on the page. It commits nothing. */
export const ConfigDropTarget = () => {
  const isOver = useSignal(false);
  useEffect(() => {
    const over = (event: DragEvent) => {
      if (!event.dataTransfer?.types.includes('Files')) return;
      event.preventDefault();
      isOver.value = true;
    };
    const leave = (event: DragEvent) => {
      if (event.relatedTarget === null) isOver.value = false;
    };
    const drop = async (event: DragEvent) => {
      const file = event.dataTransfer?.files[0];
      if (file === undefined) return;
      event.preventDefault();
      isOver.value = false;
      if (file.size > LARGEST_BYTES) {
        showNotification(`"${file.name}" is larger than 1 MB, the limit for a config`, true);
        return;
      }
      openPlanDialog({ key: `file ${file.name}`, base: '' }, await file.text());
    };
    addEventListener('dragover', over);
    addEventListener('dragleave', leave);
    addEventListener('drop', drop);
    return () => {
      removeEventListener('dragover', over);
      removeEventListener('dragleave', leave);
      removeEventListener('drop', drop);
    };
  }, []);
  return isOver.value ? <Hint /> : null;
};

/** The hint that is shown while a file is dragged. It is a popover, so that it also covers an open dialog. */
const Hint = () => {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => box.current?.showPopover(), []);
  return (
    <div ref={box} class="drop" popover="manual">
      Drop the config to see its plan; nothing is committed
    </div>
  );
};

import { useSignal } from '@preact/signals';
import { useRef } from 'preact/hooks';
import type { GroupDetail, InstanceCell } from '../../protocol.js';
import { cellForArrowKey } from '../format/next-cell.js';
import {
  cellKey,
  cellSize,
  squareAriaLabel,
  squaresByZone,
  zoneFlexGrow,
  zoneLabel,
} from '../format/zones.js';
import { selectedCellKey } from '../state/store.js';
import { CellMark } from './cell-mark.js';
import { hideTooltip, showTooltip } from './tip.js';

/** Draws a group's instances as a grid of squares, by zone. The grid is one stop for the Tab key, and the arrow keys move inside it. */
export const CellGrid = ({ group: { id, cells, declared, unchecked } }: { readonly group: GroupDetail }) => {
  const root = useRef<HTMLDivElement>(null);
  const at = useSignal('');
  const zones = squaresByZone(cells, declared);
  const places = zones.flatMap((zone) => zone.places);
  const keys = new Map(places.map((place) => [cellKey(place.cell, place.index), place]));
  const stop = keys.has(at.value) ? at.value : keys.keys().next().value;
  const onKeyDown = (event: KeyboardEvent) => {
    const buttons = [...(root.current?.querySelectorAll<HTMLElement>('button.cell') ?? [])];
    const { activeElement } = document;
    const from = activeElement instanceof HTMLElement ? buttons.indexOf(activeElement) : -1;
    const next = cellForArrowKey(buttons.map(pointOf), from, event.key);
    if (next === undefined) return;
    event.preventDefault();
    buttons[next]?.focus();
  };
  const tell = (button: HTMLElement | undefined) => {
    const place = keys.get(button?.dataset.key ?? '');
    if (button !== undefined && place !== undefined) showTooltip(button, place);
  };
  return (
    // The cells are the controls; one listener for all of them keeps a thousand cheap.
    // biome-ignore lint/a11y/noStaticElementInteractions: see above
    // biome-ignore lint/a11y/useKeyWithMouseEvents: focus does the same, by onFocusIn
    <div
      ref={root}
      class={`picture ${cellSize(places.length)}`}
      data-unchecked={unchecked}
      onKeyDown={onKeyDown}
      onFocusIn={({ target }) => {
        const button = buttonOf(target);
        at.value = button?.dataset.key ?? at.value;
        tell(button);
      }}
      onFocusOut={hideTooltip}
      onMouseOver={({ target }) => tell(buttonOf(target))}
      onMouseOut={hideTooltip}
    >
      {zones.map(({ zone, places: inZone }) => (
        <fieldset
          key={zone}
          class="zone"
          style={{ flexGrow: zoneFlexGrow(inZone.length, places.length) }}
          aria-label={`${id} in ${zoneLabel(zone, zones.length)}`}
        >
          <legend class="zone-name">
            {zoneLabel(zone, zones.length)} <span class="soft">({inZone.length})</span>
          </legend>
          <div class="cells">
            {inZone.map(({ cell, beside, index }) => {
              const name = cellKey(cell, index);
              return <CellButton key={name} name={name} cell={cell} beside={beside} isStop={name === stop} />;
            })}
          </div>
        </fieldset>
      ))}
    </div>
  );
};

const buttonOf = (target: EventTarget | null): HTMLElement | undefined =>
  (target instanceof Element && target.closest<HTMLElement>('button.cell')) || undefined;

const pointOf = (element: HTMLElement) => {
  const { left, top, width } = element.getBoundingClientRect();
  return { x: left + width / 2, y: top };
};

interface CellButtonProps {
  readonly name: string;
  readonly cell: InstanceCell;
  /** The other instance that shares the square. */
  readonly beside: InstanceCell | undefined;
  readonly isStop: boolean;
}

/** The button of one square. It reads a signal, so it is drawn again only when that signal or one of its props changes. */
const CellButton = ({ name, cell, beside, isStop }: CellButtonProps) => {
  const isOpen = selectedCellKey.value === name;
  const marks = `${cell.spot ? ' is-spot' : ''}${cell.leader ? ' leads' : ''}${cell.proving ? ' is-proving' : ''}${beside === undefined ? '' : ` is-shared with-${beside.bucket}`}`;
  return (
    <button
      type="button"
      class={`cell is-${cell.bucket}${marks}`}
      data-key={name}
      aria-label={squareAriaLabel({ cell, ...(beside === undefined ? {} : { beside }) })}
      aria-pressed={isOpen}
      tabIndex={isStop ? 0 : -1}
      onClick={() => {
        hideTooltip();
        selectedCellKey.value = isOpen ? undefined : name;
      }}
    >
      <CellMark bucket={cell.bucket} isLeader={cell.leader === true} />
    </button>
  );
};

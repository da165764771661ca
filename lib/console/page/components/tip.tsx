import { signal } from '@preact/signals';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { GridSquare } from '../../places.js';
import { CELL_STATUS_STYLES, cellStatusLabel } from '../format/bucket.js';
import { leaderLabel } from '../format/cluster.js';
import { describeSecondInstanceInSquare } from '../format/zones.js';
import { MessageText } from './message-text.js';

const tip = signal<{ readonly at: DOMRect; readonly place: GridSquare } | undefined>(undefined);

export const showTooltip = (element: Element, place: GridSquare): void => {
  tip.value = { at: element.getBoundingClientRect(), place };
};

export const hideTooltip = (): void => {
  tip.value = undefined;
};

const EDGE = 8;

/** A cell's tooltip. Screen readers get the same text from the cell's label. */
export const CellTooltip = () => {
  const box = useRef<HTMLDivElement>(null);
  const shown = tip.value;
  useLayoutEffect(() => {
    if (box.current === null || shown === undefined) return;
    const { width, height } = box.current.getBoundingClientRect();
    const { left, top, bottom } = shown.at;
    const below = bottom + EDGE;
    box.current.style.left = `${Math.max(EDGE, Math.min(left, innerWidth - width - EDGE))}px`;
    box.current.style.top = `${below + height > innerHeight - EDGE ? top - height - EDGE : below}px`;
  }, [shown]);
  if (shown === undefined) return null;
  const { cell, beside } = shown.place;
  return (
    <div ref={box} class="tip" aria-hidden="true">
      <p class="tip-head">
        <span class="code">{cell.instance ?? cell.logicalId ?? 'no instance'}</span>
        <span class={CELL_STATUS_STYLES[cell.bucket].tone}>{cellStatusLabel(cell)}</span>
        {cell.spot ? <span>Spot</span> : null}
        {cell.leader ? (
          <span>{leaderLabel(cell.role)}</span>
        ) : cell.role === undefined ? null : (
          <span>{cell.role}</span>
        )}
      </p>
      <p>
        <MessageText text={cell.reason} />
      </p>
      {beside === undefined ? null : (
        <p class="soft">
          Shares its square with <MessageText text={describeSecondInstanceInSquare(beside)} />
        </p>
      )}
    </div>
  );
};

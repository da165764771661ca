import type { ComponentChildren } from 'preact';

/** Lets a table scroll sideways on a narrow screen. It takes the focus, because its table has no control by which a keyboard could scroll it. */
export const ScrollableTable = ({
  label,
  children,
}: {
  readonly label: string;
  readonly children: ComponentChildren;
}) => (
  // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard
  <section class="table-scroll" aria-label={`${label} table`} tabIndex={0}>
    <table class="table" aria-label={label}>
      {children}
    </table>
  </section>
);

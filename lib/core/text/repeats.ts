/**
 * Whether a message already contains another one, so that showing both would repeat it. It is a plain substring test, and relies on
 * no particular wording.
 */
export const containsMessage = (whole: string, part: string): boolean => whole.includes(part);

/** A message without its leading label, for a view that shows the label beside it. */
export const withoutLabel = (whole: string, label: string): string =>
  whole.startsWith(`${label}: `) ? whole.slice(label.length + 2) : whole;

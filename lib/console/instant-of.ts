/** Milliseconds since 1970 of a time as the API writes it. */
export const parseIsoInstant = (iso: string): number => Date.parse(iso);

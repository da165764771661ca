/** The API's time format: `2026-11-22T13:56:05.000Z`. */
export const isoTimestamp = (time: number): string => new Date(time).toISOString();

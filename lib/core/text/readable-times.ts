/** Writes each ISO time in a message as `2026-11-22 13:56:05 UTC`, for display. Events and JSON keep the ISO form. */
export const formatIsoTimesForDisplay = (message: string): string =>
  message.replace(/\b(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)(?:\.\d{3})?Z\b/g, '$1 $2 UTC');

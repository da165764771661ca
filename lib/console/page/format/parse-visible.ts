/** The controls that change the direction of the text after them. */
const DIRECTION = /[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/g;

/** Parses the server's JSON, and writes direction controls out as JSON escapes. A spec's text then still means the same. */
export const parseJsonEscapingBidi = (json: string): unknown =>
  JSON.parse(json, (_, value) =>
    typeof value === 'string'
      ? value.replace(DIRECTION, (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`)
      : value,
  );

import { usageError } from '../failure.js';

/** Parses the value of a port option, from 1 to 65535. */
export function parsePortOption(text: string): number {
  const port = Number(text);
  if (!/^\d+$/.test(text) || port < 1 || port > 65_535) {
    throw usageError(`"${text}" is not a port; give a number from 1 to 65535`);
  }
  return port;
}

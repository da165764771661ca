import { readFileSync } from 'node:fs';

/** The number of alarms or metrics that the published price includes. */
export const pricedCount = (what: 'alarms' | 'metrics'): number => {
  const text = readFileSync(new URL('../../docs/reference/figures.md', import.meta.url), 'utf8');
  return Number(new RegExp(`Most of that is .*?(\\d+) ${what}`).exec(text)?.[1]);
};

import { isNumericCell } from './csv-numbers.js';

/** A number with a suffix, as Grafana's formatted export writes it: `15.3 K`, `1.2K req/s` or `3 MiB`. */
export interface CellQuantity {
  readonly digits: string;
  readonly factor: number;
  /** The unit without its multiplier; it may be empty. */
  readonly unit: string;
}

const MAX_QUANTITY_CELL_LENGTH = 60;
/** Powers of 1,000. `Mil`, `Bil` and `Tri` are from Grafana's unit `short`. A lone `m` or `B` has several meanings, and stays a unit. */
const POWERS: ReadonlyMap<string, number> = new Map(
  ['k K thousand', 'M Mil Mio million', 'G Bil billion', 'T Tri'].flatMap((names, index) =>
    names.split(' ').map((name): [string, number] => [name, index + 1]),
  ),
);
const SUFFIX = /^[\p{L}/][\p{L}/ ]{0,30}$/u;
/** A multiplier as a word, or as the SI or binary prefix of bytes, bits, packets or requests. */
const WORD = /^([A-Za-z]{1,8})(?: |$|(?=\/))/;
const PREFIX = /^([kKMGT])(i?)(?=[Bb]|p\/s|pps|req|rp[sm]|ops)/;

/** Parses a number with a suffix. It returns `undefined` for text, and for a number without a suffix. */
export const parseCellQuantity = (cell: string): CellQuantity | undefined => {
  const at = cell.length > MAX_QUANTITY_CELL_LENGTH ? -1 : cell.search(/[\p{L}/]/u);
  if (at < 1) return undefined;
  const [digits, suffix] = [cell.slice(0, at).trim(), cell.slice(at).replace(/\s/g, ' ')];
  if (!SUFFIX.test(suffix) || !isNumericCell(digits)) return undefined;
  const [multiplier = '', name = '', binary] =
    [WORD.exec(suffix), PREFIX.exec(suffix)].find((found) => POWERS.has(found?.[1] ?? '')) ?? [];
  return {
    digits,
    factor: (binary ? 1_024 : 1_000) ** (POWERS.get(name) ?? 0),
    unit: suffix.slice(multiplier.length),
  };
};

export const isQuantityCell = (cell: string): boolean => parseCellQuantity(cell) !== undefined;

export const isDurationCell = (cell: string): boolean =>
  /^(?:[nµμum]?s|secs?|mins?|h|hours?|days?)$/.test(parseCellQuantity(cell)?.unit ?? '');

const RATES = [
  [/(?:(?:\/|per )(?:s|sec|second)|^(?:[rqtbpc]|io)ps)$/i, 1],
  [/(?:(?:\/|per )(?:m|min|minute)|^[rqtoc]pm)$/i, 60],
  [/(?:\/|per )(?:h|hr|hour)$/i, 3_600],
] as const;

/** The period of a rate in seconds: 1 for `req/s`. */
export const ratePeriodSeconds = (unit: string): number | undefined =>
  RATES.find(([pattern]) => pattern.test(unit))?.[1];

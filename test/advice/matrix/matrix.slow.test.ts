import { describe, expect, it, onTestFinished } from 'vitest';
import { ADVICE_BY_CAUSE } from '../../../lib/core/state/advice/steps-for.js';
import { LIMIT_MS } from '../../support/scenario/scenario.js';
import { CELLS, cellOf, coveringSample } from './cells.js';
import { listedReason } from './listed.js';
import { playCell, summaryOf } from './play-cell.js';

const SAMPLE = coveringSample();
/** These cells have each found a fault. */
const REGRESSIONS = ['galera/stopped/soldOut', 'pet/config/windowClosed'];

it('has every kind, outage and obstacle in its sample', () => {
  const partsOf = (cells: typeof CELLS) => new Set(cells.flatMap(({ name }) => name.split('/')));
  expect(partsOf(SAMPLE)).toEqual(partsOf(CELLS));
});

describe('an operator who follows `status` ends the outage', () => {
  for (const cell of new Set([...SAMPLE, ...REGRESSIONS.map(cellOf)]))
    it(
      cell.name,
      async () => {
        const played = await playCell(cell);
        const unlisted = played.broken.filter((law) => listedReason(cell.name, law, played) === undefined);
        expect(unlisted, summaryOf(played)).toEqual([]);
      },
      LIMIT_MS,
    );
});

it(
  'fails a cell whose only step loses writes',
  async () => {
    const original = { ...ADVICE_BY_CAUSE };
    onTestFinished(() => void Object.assign(ADVICE_BY_CAUSE, original));
    Object.assign(ADVICE_BY_CAUSE, {
      'majority-stopped': original['majority-terminated'],
      'cluster-stopped': () => [],
    });
    expect((await playCell(cellOf('etcd3/stopped/none'))).broken).toEqual(['order', 'service']);
  },
  LIMIT_MS,
);

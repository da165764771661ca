import type { Colorizer, TextStyle } from '../../lib/cli/render/paint.js';
import { renderTable } from '../../lib/cli/render/table.js';
import type { Expected, Finding, Verdict } from './judge.js';
import type { Trail } from './trail.js';

export const expectedText = (expected: Expected): string => {
  if (typeof expected === 'string') return expected;
  if ('is' in expected) return String(expected.is);
  const [word, limit] = 'atMost' in expected ? ['at most', expected.atMost] : ['at least', expected.atLeast];
  return `${word} ${limit} ${expected.unit}`.trim();
};

const seenText = ({ expected, seen }: Finding): string => {
  if (seen === undefined) return '';
  const unit = typeof expected === 'object' && 'unit' in expected ? expected.unit : '';
  return `${seen} ${unit}`.trim();
};

const STYLES: Readonly<Record<Verdict, TextStyle>> = {
  'as believed': 'good',
  DIFFERS: 'bad',
  answered: 'doubtful',
  'not seen': 'faint',
};

/** A table of what was seen, and what differed in full. */
export function reportText(
  findings: readonly Finding[],
  { failures, skipped }: Pick<Trail, 'failures' | 'skipped'>,
  look: { readonly width: number; readonly paint: Colorizer },
): string {
  const seen = findings.filter(({ verdict }) => verdict !== 'not seen');
  const unseen = findings.filter(({ verdict }) => verdict === 'not seen').map(({ name }) => name);
  const table = renderTable(
    [{ header: 'belief' }, { header: 'expected' }, { header: 'seen' }, { header: 'verdict' }],
    seen.map((it) => ({
      cells: [
        it.name,
        expectedText(it.expected),
        seenText(it),
        { text: it.verdict, style: STYLES[it.verdict] },
      ],
    })),
    look,
  );
  const differing = findings
    .filter(({ verdict }) => verdict === 'DIFFERS')
    .map(
      (it) => `${it.name}: we believe that ${it.says}.\n  source: ${it.source}\n  observed: ${it.observed}`,
    );
  const failed = failures.map(({ step, error }) => `${step} failed: ${error}`);
  return [
    ...(seen.length > 0 ? [table] : []),
    ...(unseen.length > 0 ? [`It did not come to: ${unseen.join(', ')}.`] : []),
    ...skipped.map(({ step, why }) => `${step} was skipped, because the account denies it: ${why}`),
    ...differing,
    ...failed,
  ].join('\n\n');
}

/** All that was seen, too: events of AWS as they came, for whoever wants to judge again. */
export const reportJson = (run: object, findings: readonly Finding[], trail: Trail): string =>
  `${JSON.stringify({ ...run, findings, trail }, undefined, 2)}\n`;

/** Whether AWS is as we believe, as far as was seen. */
export const isAsBelieved = (findings: readonly Finding[], { failures }: Pick<Trail, 'failures'>): boolean =>
  failures.length === 0 && findings.every(({ verdict }) => verdict !== 'DIFFERS');

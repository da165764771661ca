import type { MetricPoints } from '../../core/scaling/read-points.js';
import { roundUpInstances } from '../../core/scaling/whole-instances.js';
import type { Colorizer } from '../render/paint.js';

const HEIGHT = 10;
const WIDEST = 120;

export interface ReplayChartData {
  readonly needs: MetricPoints;
  readonly serving: readonly number[];
  /** The labels of the first and the last minute. */
  readonly from: string;
  readonly until: string;
}

/**
 * Draws a text chart of the load and the instances in service over time. Each column shows the peak of its minutes, and is marked
 * if capacity fell short of the load in any of them.
 */
export function replayChart(
  { needs, serving, from, until }: ReplayChartData,
  width: number,
  paint: Colorizer,
): string {
  const peak = (values: MetricPoints): number =>
    values.reduce<number>((most, value) => Math.max(most, value ?? 0), 0);
  const top = Math.max(1, roundUpInstances(peak(needs)), peak(serving));
  const margin = String(top).length;
  const count = Math.min(needs.length, Math.max(10, Math.min(WIDEST, width) - margin - 2));
  const columns = Array.from({ length: count }, (_, index) => {
    const [first, end] = [index, index + 1].map((edge) => Math.floor((edge * needs.length) / count));
    const [load, had] = [needs.slice(first, end), serving.slice(first, end)];
    const isShort = load.some((need, minute) => roundUpInstances(need ?? 0) > (had[minute] ?? 0));
    return { load: peak(load), serving: peak(had), isShort };
  });
  const rows = Array.from({ length: HEIGHT }, (_, row) => {
    const level = ((HEIGHT - row - 0.5) / HEIGHT) * top;
    const cells = columns.map((column) =>
      column.load >= level ? (column.serving >= level ? '█' : '▒') : column.serving >= level ? '░' : ' ',
    );
    return `${(row === 0 ? String(top) : '').padStart(margin)} │${cells.join('')}`.trimEnd();
  });
  const axis = columns.map(({ isShort }) => (isShort ? paint('bad', '!') : '─')).join('');
  const indent = ' '.repeat(margin + 2);
  return [
    ...rows,
    `${'0'.padStart(margin)} └${axis}`,
    `${indent}${from} ${until.padStart(count - from.length - 1)}`,
    paint('faint', `${indent}█ load  ░ spare instances  ▒ load above them  ! a short minute`),
  ].join('\n');
}

import type { GroupSizeHistoryView, PlannedGrowth } from '../../protocol.js';

/** The size of the SVG's view box, which is stretched to fit. */
export const CHART_VIEW_BOX = { width: 288, height: 60 };

export interface SizeChart {
  /** The instance count at the chart's upper edge. */
  readonly top: number;
  /** SVG paths. `limits` is the filled area between minimum and maximum. */
  readonly limits: string;
  readonly size: string;
  readonly running: string;
  readonly need: string;
  readonly expected: string;
  /** The time at the right edge. It lies in the future if a load is expected. */
  readonly end: number;
  /** Vertical lines at the present and at the next planned growth, if the chart reaches them. */
  readonly present: string;
  readonly growth: string;
}

/** Drops the time before the group existed, which would squeeze a young group into a corner. */
export const sizesSinceCreation = (view: GroupSizeHistoryView): GroupSizeHistoryView => {
  const first = view.sizes[0]?.at ?? view.from;
  const { needs, expected } = view;
  if (needs === undefined) return { ...view, from: first };
  const left = Math.floor((first - view.from) / needs.everyMs);
  return {
    ...view,
    from: view.from + left * needs.everyMs,
    needs: { ...needs, instances: needs.instances.slice(left) },
    ...(expected && { expected: { ...expected, instances: expected.instances.slice(left) } }),
  };
};

/** Returns the time at the chart's right edge. The future gets a quarter of the chart, or more to show the next growth. */
const endOf = (
  { from, until, expected }: GroupSizeHistoryView,
  growth: PlannedGrowth | undefined,
): number => {
  if (expected === undefined) return until;
  const known = from + expected.instances.length * expected.everyMs;
  const wanted = Math.max((until - from) / 3, 1.5 * ((growth?.at ?? until) - until));
  return Math.max(until, Math.min(known, until + wanted));
};

/**
 * Computes the chart's SVG paths. The scale fits the sizes and needs. Limits far above them are cut off, because they would flatten
 * the lines.
 */
export const buildSizeChart = (view: GroupSizeHistoryView, growth?: PlannedGrowth): SizeChart => {
  const { from, until, sizes, running = [], limits, needs } = view;
  const end = endOf(view, growth);
  const expected = view.expected && {
    ...view.expected,
    instances: view.expected.instances.slice(0, Math.ceil((end - from) / view.expected.everyMs)),
  };
  const known = [...(needs?.instances ?? []), ...(expected?.instances ?? [])].flatMap((need) => need ?? []);
  const most = Math.max(...sizes.map(({ size }) => size), ...running.map(({ count }) => count), ...known, 1);
  const top = Math.ceil(most * 1.15);
  const x = (at: number): number => round(((at - from) / (end - from)) * CHART_VIEW_BOX.width);
  const y = (count: number): number => round((1 - Math.min(count, top) / top) * CHART_VIEW_BOX.height);
  const steps = <T extends { readonly at: number }>(all: readonly T[], of: (one: T) => number): string =>
    all
      .map((one, index) => {
        const next = all[index + 1]?.at ?? until;
        return `${index === 0 ? 'M' : 'L'}${x(one.at)} ${y(of(one))}H${x(next)}`;
      })
      .join('');
  const lineAt = (at: number | undefined): string =>
    at !== undefined && at >= until && at < end ? `M${x(at)} 0V${CHART_VIEW_BOX.height}` : '';
  return {
    top,
    limits: limits
      .map(({ at, min, max }, index) => {
        const next = limits[index + 1]?.at ?? until;
        return `M${x(at)} ${y(max)}H${x(next)}V${y(min)}H${x(at)}Z`;
      })
      .join(''),
    size: steps(sizes, ({ size }) => size),
    running: steps(running, ({ count }) => count),
    need: needPath(needs, { x, y, from, until }),
    expected: needPath(expected, { x, y, from, until: end }),
    end,
    present: lineAt(until),
    growth: lineAt(growth?.at),
  };
};

interface Scale {
  readonly x: (at: number) => number;
  readonly y: (count: number) => number;
  readonly from: number;
  readonly until: number;
}

/** Returns the SVG path of the needed sizes, with a gap where there is no data. */
const needPath = (needs: GroupSizeHistoryView['needs'], { x, y, from, until }: Scale): string =>
  (needs?.instances ?? [])
    .map((need, index, all) => {
      if (need === null || needs === undefined) return '';
      const begin = from + index * needs.everyMs;
      const isOn = index > 0 && all[index - 1] !== null;
      return `${isOn ? 'L' : 'M'}${x(begin)} ${y(need)}H${x(Math.min(until, begin + needs.everyMs))}`;
    })
    .join('');

const round = (value: number): number => Math.round(value * 10) / 10;

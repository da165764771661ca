/** One line of the bench: a number, and what it must not exceed. */
export interface Figure {
  readonly what: string;
  readonly value: number;
  /** Such as `calls` or `ms CPU`; a dollar amount has `$`. */
  readonly unit: string;
  /** Absent when nothing was promised: the line informs. */
  readonly limit?: Limit;
  /** Why the product misses the limit on purpose. The row is published as missed, with this reason. */
  readonly missedBecause?: string;
  /** What InfraKit needs for the same. */
  readonly infrakit?: number;
  /** What the number is made of. */
  readonly detail?: string;
}

export type Limit = { readonly atMost: number; readonly atLeast?: number } | { readonly below: number };

/** A group of lines that are measured together, in a world of their own. */
export interface Measurement {
  readonly name: string;
  readonly title: string;
  readonly run: (options: MeasureOptions) => Promise<Measured>;
}

export interface MeasureOptions {
  /** Virtual hours of the load; its own default when absent. */
  readonly hours?: number;
  /** A folder of CSV files of real load; generated load when absent. */
  readonly traces?: string;
}

export interface Measured {
  readonly figures: readonly Figure[];
  /** Conditions and assumptions that the numbers rest on. */
  readonly notes: readonly string[];
}

export const isMissed = ({ value, limit }: Figure): boolean => {
  if (limit === undefined) return false;
  return 'atMost' in limit ? value > limit.atMost || value < (limit.atLeast ?? value) : value >= limit.below;
};

export const isUnexplainedMiss = (figure: Figure): boolean =>
  isMissed(figure) && figure.missedBecause === undefined;

/** Names the shortest possible time. */
export const bestTimeText = (seconds: number): string => `limit ${seconds} s`;

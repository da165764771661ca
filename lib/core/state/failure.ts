/** The repeated failures of the control plane's own calls (docs/internals/protocol/calls.md). */

import type { Instant } from '../base/ids.js';
import type { FunctionName } from '../deployment.js';

/** How a call has failed. `refused`: any other error of a service. `error`: an error of Holdfast's own code or data. */
export type CallFailureKind = 'denied' | 'throttled' | 'unanswered' | 'refused' | 'error';

/** A failure in one invocation. */
export interface ControlPlaneFailure {
  /** An IAM action, such as `ssm:SendCommand`; for an `error`, the step that failed. */
  readonly action: string;
  readonly kind: CallFailureKind;
  readonly message: string;
  /** The failure ended the pass or the invocation. */
  readonly isFatal?: boolean;
  readonly groups?: readonly string[];
}

/** A series of failures of one action in one function. */
export interface ControlPlaneFailureSeries extends Omit<ControlPlaneFailure, 'groups'> {
  readonly function: FunctionName;
  readonly since: Instant;
  readonly at: Instant;
  /** The series is over if no failure is stored by then. */
  readonly until: Instant;
  /** The number of failures in the series, counting at most one per `REFRESH_MS`. */
  readonly times: number;
  /** The affected groups, each with the time at which it no longer counts as affected. */
  readonly groups: readonly { readonly id: string; readonly until: Instant }[];
}

/**
 * How long a series of failures lasts without a further failure. It exceeds a reconcile pass's back-off and the wait for a
 * rollout's next execution, so that retries continue the series.
 */
export const FAILURE_SERIES_TTL_MS = 5 * 60_000;
const LASTING = { ms: 2 * 60_000, times: 3 };
/**
 * The least time between two counted failures. Together with `MAX_AFFECTED_GROUPS`, it bounds the writes and the item's size,
 * however many groups fail.
 */
const REFRESH_MS = 30_000;
const MAX_AFFECTED_GROUPS = 25;

export const isDynamoDbAction = (action: string): boolean => action.startsWith('dynamodb:');

export const isLastingFailure = (
  { since, at, until, times }: ControlPlaneFailureSeries,
  now: Instant,
): boolean => now < until && at - since >= LASTING.ms && times >= LASTING.times;

/** The affected groups; `undefined` if none is known, or there are too many to store. */
export const affectedGroups = (
  { groups }: ControlPlaneFailureSeries,
  now: Instant,
): readonly string[] | undefined => {
  const ids = groups.filter(({ until }) => now < until).map(({ id }) => id);
  return ids.length === 0 || groups.length >= MAX_AFFECTED_GROUPS ? undefined : ids.sort();
};

/** Continues or begins a series. @returns `known` itself if the failure is not worth a write. */
export const addFailureToSeries = (
  known: ControlPlaneFailureSeries | undefined,
  {
    groups: ids = [],
    ...failure
  }: ControlPlaneFailure & Pick<ControlPlaneFailureSeries, 'function' | 'at' | 'until'>,
): ControlPlaneFailureSeries => {
  const { at, until } = failure;
  const series = known !== undefined && at < known.until ? known : undefined;
  const listed = series?.groups.filter((group) => at < group.until) ?? [];
  const groups = [...ids.map((id) => ({ id, until })), ...listed.filter(({ id }) => !ids.includes(id))].slice(
    0,
    MAX_AFFECTED_GROUPS,
  );
  if (series === undefined || at - series.at >= REFRESH_MS)
    return { ...failure, since: series?.since ?? at, times: (series?.times ?? 0) + 1, groups };
  const isFresh = (id: string) => listed.some((group) => group.id === id && until - group.until < REFRESH_MS);
  return listed.length >= MAX_AFFECTED_GROUPS || ids.every(isFresh) ? series : { ...series, groups };
};

/**
 * Returns the series of failures after a call has succeeded for `group`; `undefined` if that ends the series. A denial may concern
 * only some groups, but throttling ends for all at once.
 */
export const failureSeriesAfterSuccess = (
  known: ControlPlaneFailureSeries,
  group: string | undefined,
): ControlPlaneFailureSeries | undefined => {
  const groups = known.groups.filter(({ id }) => id !== group);
  if (group === undefined || known.kind === 'throttled' || groups.length === 0) return undefined;
  return groups.length === known.groups.length ? known : { ...known, groups };
};

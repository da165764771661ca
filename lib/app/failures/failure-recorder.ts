import type { Instant } from '../../core/base/ids.js';
import type { FunctionName } from '../../core/deployment.js';
import {
  addFailureToSeries,
  type CallFailureKind,
  type ControlPlaneFailureSeries,
  FAILURE_SERIES_TTL_MS,
  failureSeriesAfterSuccess,
  isDynamoDbAction,
  isLastingFailure,
} from '../../core/state/failure.js';
import type { AwsCallOutcomes } from '../../ports/failure-watch.js';
import type { FailureStore } from '../../ports/group-store.js';
import type { Runtime } from '../runtime.js';

export interface FailureRecorderRuntime extends Pick<Runtime, 'clock' | 'failures'> {
  readonly store: FailureStore;
}

/** The maximum number of expired failures that one write removes, to stay within DynamoDB's 4 KB for an expression. */
const MAX_PRUNED_FAILURES = 20;

/**
 * Creates a wrapper for a Lambda function's invocations that stores their failures for `holdfast status`; `everyMs` is the longest
 * regular pause between two attempts. A successful invocation causes no table access, unless it resolves a failure that this
 * process has stored. If the failures cannot be stored, or table calls keep failing, the invocation throws, so that the function's
 * alarm fires.
 */
export const createFailureRecorder = (
  { clock, failures: watch, store }: FailureRecorderRuntime,
  name: FunctionName,
  everyMs = 0,
) => {
  /** The actions that have failed in this process, by group. */
  const open = new Map<string | undefined, ReadonlyMap<string, CallFailureKind>>();

  const record = async ({ group, failures, answered }: AwsCallOutcomes): Promise<void> => {
    const before = [...(open.get(group) ?? [])].filter(
      ([action]) => !failures.some((it) => it.action === action),
    );
    const recovered = before.filter(([action, kind]) => kind === 'error' || answered.has(action));
    if (failures.length === 0 && recovered.length === 0) return;
    open.set(
      group,
      new Map([
        ...before.filter((it) => !recovered.includes(it)),
        ...failures.map(({ action, kind }) => [action, kind] as const),
      ]),
    );
    const stored = await store.failures();
    const at = clock.now();
    const until = at + Math.max(FAILURE_SERIES_TTL_MS, 2 * everyMs);
    const known = (action: string) => stored.find((it) => it.function === name && it.action === action);
    const failing = failures.map((it) =>
      addFailureToSeries(known(it.action), {
        ...it,
        ...(group !== undefined && { groups: [group] }),
        function: name,
        at,
        until,
      }),
    );
    const next: ControlPlaneFailureSeries[] = [...failing];
    const ended = stored.filter((it) => it.until <= at).slice(0, MAX_PRUNED_FAILURES);
    for (const series of recovered.flatMap(([action]) => known(action) ?? [])) {
      const rest = failureSeriesAfterSuccess(series, group);
      (rest ? next : ended).push(rest ?? series);
    }
    const changed = next.filter((it) => !stored.includes(it));
    if (changed.length + ended.length > 0) await store.putFailures(changed, ended);
    const table = failing.find((it) => isDynamoDbAction(it.action) && isLastingFailure(it, at));
    if (table) throw new Error(`${table.action} keeps failing: ${table.message}`);
  };

  return <T>(deadline: Instant, work: () => Promise<T>): Promise<T> =>
    watch.during(deadline, async (outcomes) => {
      const result = await work().catch(async (error: unknown) => {
        watch.report(error, { step: 'invocation', isFatal: true });
        // An error while storing the failures is ignored, because the invocation fails anyway, and its original error is more
        // informative.
        await record(outcomes()).catch(() => undefined);
        throw error;
      });
      await record(outcomes());
      return result;
    });
};

import { raceAgainstDeadline } from '../../core/base/before-deadline.js';
import type { Instant } from '../../core/base/ids.js';
import {
  adviceForControlPlaneFailure,
  adviceToReadFunctionLog,
} from '../../core/state/advice/failure-advice.js';
import {
  affectedGroups,
  type ControlPlaneFailureSeries,
  isLastingFailure,
} from '../../core/state/failure.js';
import type { FailingFunction, FunctionAlarms } from '../../ports/function-alarms.js';
import { isoTimestamp } from '../api/iso.js';
import type { Runtime } from '../runtime.js';
import type { FleetProblemView } from '../views/api-views.js';
import { adviceStepView } from '../views/problem-views.js';

/**
 * Returns a problem for each persistent failure of the control plane's Lambda functions, and for each function whose error alarm is
 * raised without such a failure on record.
 */
export const functionFailureProblems = async (runtime: Runtime): Promise<readonly FleetProblemView[]> => {
  const now = runtime.clock.now();
  const lasting = (await runtime.store.failures()).filter((it) => isLastingFailure(it, now));
  const unexplained = (await raisedAlarms(runtime)).filter(
    ({ name }) => !lasting.some((it) => it.function === name),
  );
  return [
    ...lasting
      .toSorted((a, b) => a.since - b.since || a.action.localeCompare(b.action))
      .map((it) => failureView(it, now)),
    ...unexplained.map(alarmView),
  ];
};

const failureView = (record: ControlPlaneFailureSeries, now: Instant): FleetProblemView => {
  const { function: name, action, kind, message, since, isFatal } = record;
  const Groups = affectedGroups(record, now);
  const isCall = kind !== 'error';
  return {
    Level: isFatal && kind !== 'throttled' ? 'blocked' : 'warning',
    Name: isCall ? 'call failing' : 'function failing',
    Cause: isCall
      ? `the function ${name} calls ${action}, which is ${kind}: ${message}`
      : `the function ${name} keeps failing (${action}): ${message}`,
    ...(isCall && { Call: { Function: name, Action: action, Error: message } }),
    ...(Groups && { Groups }),
    Diagnosis: {
      Kind: isCall ? `call-${kind}` : 'function-error',
      Resource: `${name} ${action}`,
      Since: isoTimestamp(since),
    },
    Next: [],
    Steps: adviceForControlPlaneFailure(record).map(adviceStepView),
  };
};

const alarmView = ({ name, since }: FailingFunction): FleetProblemView => ({
  Level: 'warning',
  Name: 'function failing',
  Cause: `the alarm of the function ${name} is raised and no cause is stored: it cannot write the table, is killed, or has only just recovered`,
  Diagnosis: {
    Kind: 'function-error',
    Resource: name,
    ...(since !== undefined && { Since: isoTimestamp(since) }),
  },
  Next: [],
  Steps: [adviceStepView(adviceToReadFunctionLog(name))],
});

/** How long the functions' alarm states are cached. The console lists groups every few seconds, and CloudWatch bills each read. */
const FRESH_MS = 30_000;
const READ_MS = 2_000;
const lastRead = new WeakMap<
  FunctionAlarms,
  { readonly at: Instant; readonly raised: readonly FailingFunction[] }
>();

/** Returns the functions whose alarm is raised, or none if CloudWatch does not answer: `status` must work without it. */
const raisedAlarms = async ({ functionAlarms, clock, log }: Runtime): Promise<readonly FailingFunction[]> => {
  const at = clock.now();
  const known = lastRead.get(functionAlarms);
  if (known !== undefined && at - known.at < FRESH_MS) return known.raised;
  const raised = await raceAgainstDeadline(clock, at + READ_MS, functionAlarms.raised(), 'CloudWatch').catch(
    (error: unknown) => {
      log.warn("the functions' alarms were not read", { error: String(error) });
      return [];
    },
  );
  lastRead.set(functionAlarms, { at, raised });
  return raised;
};

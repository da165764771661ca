import { runClusterRecovery, runTokenRotation } from '../lib/app/api/recover.js';
import { runClusterRestore } from '../lib/app/api/restore.js';
import { runMemberRetirement } from '../lib/app/api/retire.js';
import { launchSingleInstance, terminateSingleInstances } from '../lib/app/api/single-instances.js';
import type { ApiParams } from '../lib/app/api-types.js';
import { runDryRuns } from '../lib/app/commit/check/check-launches.js';
import { finishInterruptedCommit } from '../lib/app/commit/finish-commit.js';
import { errorForCaller } from '../lib/app/failures/for-caller.js';
import { runReconcilePass } from '../lib/app/pass/run-pass.js';
import { stepRollout } from '../lib/app/pass/step-rollout.js';
import type { LambdaInvocation, Runtime } from '../lib/app/runtime.js';
import { API_PARAMS } from '../lib/config/requests/api-params.js';
import {
  reconcileInputSchema,
  rolloutStepSchema,
  wakeMessageSchema,
} from '../lib/config/requests/lambda-events.js';
import { groupId, instanceId } from '../lib/core/base/ids.js';
import { type LambdaContext, once } from './once.js';
import { recorded, watched } from './recorded.js';
import { awsRuntime, invocationOf } from './runtime.js';

type KeysOf<Union> = Union extends unknown ? keyof Union : never;
type Event = ReturnType<typeof reconcileInputSchema.parse>;
type Requests = { [Key in KeysOf<Event>]: Extract<Event, Record<Key, unknown>>[Key] };

/** The handler of each request, by the request's only key. A request of `reconcileInputSchema` does not compile without a row. */
const HANDLERS: {
  readonly [Key in keyof Requests]: (
    runtime: Runtime,
    body: Requests[Key],
    invocation: LambdaInvocation,
  ) => Promise<unknown>;
} = {
  Records: async (runtime, records, invocation) => {
    for (const { body } of records) await handleWake(runtime, body, invocation);
  },
  step: (runtime, body, invocation) => {
    const { group, rollout, execution, turn } = rolloutStepSchema.parse(body);
    return stepRollout(runtime, { group, rollout, execution, turn }, invocation);
  },
  dryRun: (runtime, body) => runDryRuns(runtime, body),
  provision: (runtime, body) =>
    launchSingleInstance(
      runtime,
      API_PARAMS['Instance.Provision'].parse(body) as ApiParams<'Instance.Provision'>,
    ),
  destroy: (runtime, ids) => terminateSingleInstances(runtime, ids),
  recover: (runtime, body, invocation) =>
    runClusterRecovery(runtime, API_PARAMS['Flavor.Recover'].parse(body), invocation),
  restore: (runtime, body, invocation) =>
    runClusterRestore(runtime, API_PARAMS['Flavor.Restore'].parse(body), invocation),
  retire: (runtime, body, invocation) =>
    runMemberRetirement(runtime, API_PARAMS['Flavor.Retire'].parse(body), invocation),
  rotate: (runtime, body, invocation) =>
    runTokenRotation(runtime, API_PARAMS['Flavor.RotateTokens'].parse(body), invocation),
};

const handleWake = async (runtime: Runtime, body: string, invocation: LambdaInvocation): Promise<void> => {
  const { group, expects, commit, ...hints } = wakeMessageSchema.parse(JSON.parse(body));
  if (commit !== undefined) return finishInterruptedCommit(runtime, commit, invocation);
  const expected =
    expects === undefined ? {} : { expects: { ...expects, instance: instanceId(expects.instance) } };
  await runReconcilePass(runtime, { group: groupId(group), ...hints, ...expected }, invocation);
};

/**
 * Reconciles one group: it compares the desired state in DynamoDB with DescribeInstances and the health checks, stores its decisions,
 * and then launches or terminates instances. A message from SQS or a step of a rolling update invokes it.
 *
 * Only this function's role may change instances, so it also runs the dry runs and node commands of the group API.
 */
export const task = (runtime: Runtime) => {
  const handle = (event: Requests, context: LambdaContext) => {
    const by = <Key extends keyof Requests>(key: Key) =>
      HANDLERS[key](runtime, event[key], invocationOf(runtime, context));
    return by(Object.keys(event)[0] as keyof Requests);
  };
  const pass = recorded(runtime, 'reconcile', handle);
  const command = watched(runtime, handle);
  return async (input: unknown, context: LambdaContext): Promise<unknown> => {
    const event = reconcileInputSchema.parse(input) as Requests;
    if ('Records' in event || 'step' in event) return pass(event, context);
    return command(event, context).catch((error: unknown) => Promise.reject(errorForCaller(runtime, error)));
  };
};

export const handler = once(() => task(awsRuntime(process.env)));

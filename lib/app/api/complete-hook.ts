import { InvalidInputError, ThrottledError } from '../../core/base/errors.js';
import { groupId, type Instant, instanceId } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import {
  answerToHookWait,
  HOOK_ANSWER_FIELDS,
  type HookName,
  hookTimesOutAt,
  isHookWaitOpen,
} from '../../core/member/hooks.js';
import type { HookAnswer, HookWait } from '../../core/member/instance.js';
import { type InstanceRecord, isLiveMember } from '../../core/member/instance.js';
import { terminatesInstance } from '../../core/order.js';
import type { ApiParams, ApiResult } from '../api-types.js';
import type { Runtime } from '../runtime.js';
import { requestReconcilePass } from '../wake-group.js';
import { isoTimestamp } from './iso.js';
import { requireKnownGroup } from './require-group.js';

type HookParams = ApiParams<'Group.CompleteHook'>;
type CompleteHookResult = ApiResult<'Group.CompleteHook'>;

/** The attempts to store an answer, since other callers may answer for the same instance concurrently. */
const MAX_ATTEMPTS = 5;

/**
 * The equivalent of EC2 Auto Scaling's CompleteLifecycleAction and RecordLifecycleActionHeartbeat. A caller with a token gets
 * `Accepted: false` when the wait is over; a caller without one may answer before the wait begins. The answer is written to the
 * instance's record, not the group's, so that hundreds can arrive at once.
 * @throws {NotFoundError} {InvalidInputError} without a token, for an unknown group or instance.
 */
export const completeLifecycleHook = async (
  runtime: Runtime,
  params: HookParams,
): Promise<CompleteHookResult> => {
  const { ID, Instance, Hook, Result, Reason, RequestId } = params;
  const echoed = { ID, Instance, Hook, Result };
  for (let tries = 0; tries < MAX_ATTEMPTS; tries += 1) {
    const known = await findHookTarget(runtime, params);
    if (known === undefined) return { ...echoed, Accepted: false, Reason: NO_HOOK_WAIT_TEXT };
    const { group, member } = known;
    const wait = waitOf(Hook, group, member);
    const now = runtime.clock.now();
    const before = member[HOOK_ANSWER_FIELDS[Hook]];
    const final = finalAnswer(params, wait, before);
    const isRepeated = RequestId !== undefined && before?.requestId === RequestId;
    if (final?.result === Result || isRepeated)
      return { ...echoed, Accepted: true, ...extendedDeadlineView(wait, before) };
    const refusal = final ? `it was answered before: ${final.result}` : refusalOf(params, known, wait, now);
    if (refusal !== undefined) return { ...echoed, Accepted: false, Reason: refusal };
    const answer: HookAnswer = {
      result: Result,
      at: now,
      ...(Reason === undefined ? {} : { reason: Reason }),
      ...(wait === undefined ? {} : { token: wait.token }),
      ...(runtime.by === undefined ? {} : { by: runtime.by }),
      ...(RequestId === undefined ? {} : { requestId: RequestId }),
    };
    if (!(await runtime.store.putHook(group.id, member.id, HOOK_ANSWER_FIELDS[Hook], answer, before)))
      continue;
    if (await runtime.store.wake(group.id)) await requestReconcilePass(runtime, group.id);
    return { ...echoed, Accepted: true, ...extendedDeadlineView(wait, answer) };
  }
  throw new ThrottledError(`others answer for ${Instance} at the same time: answer again`);
};

const extendedDeadlineView = (
  wait: HookWait | undefined,
  answer: HookAnswer | undefined,
): Pick<CompleteHookResult, 'Until'> =>
  answer?.result === 'more' && isHookWaitOpen(wait)
    ? { Until: isoTimestamp(hookTimesOutAt(wait, answer)) }
    : {};

/**
 * The one message for an unknown group, instance or token, so that the holder of one instance's token cannot find out which others
 * exist.
 */
const NO_HOOK_WAIT_TEXT =
  'no instance is waiting for this token: its hook has timed out, or the instance is terminated';

interface HookTarget {
  readonly group: GroupRecord;
  readonly member: InstanceRecord;
}

const findHookTarget = async (
  runtime: Runtime,
  { ID, Instance, Token }: HookParams,
): Promise<HookTarget | undefined> => {
  const group = await (Token === undefined
    ? requireKnownGroup(runtime, ID)
    : runtime.store.read(groupId(ID)));
  const found = await runtime.store.findInstance(instanceId(Instance));
  if (group !== undefined && found?.group === group.id) return { group, member: found.record };
  if (Token !== undefined) return undefined;
  const message = `"${Instance}" is not a member of group "${ID}"`;
  throw new InvalidInputError([{ path: 'Instance', message }]);
};

/**
 * Returns the state of an instance's wait for a lifecycle hook. A `BeforeEnd` wait is stored in the instance's drain request
 * (order), where it remains after the drain has begun.
 */
const waitOf = (
  hook: HookName,
  { orders }: GroupRecord,
  { id, serviceWait }: InstanceRecord,
): HookWait | undefined =>
  hook === 'BeforeService'
    ? serviceWait
    : orders.flatMap((order) =>
        order.kind === 'drain' && order.instance === id && order.hook !== undefined ? [order.hook] : [],
      )[0];

/** The final answer that is already stored for this caller, if any. Only `more` may be followed by another answer. */
const finalAnswer = (
  { Token }: HookParams,
  wait: HookWait | undefined,
  before: HookAnswer | undefined,
): HookAnswer | undefined => {
  const stored = wait === undefined ? before : answerToHookWait(wait, before);
  if (stored === undefined || stored.result === 'more') return undefined;
  return Token === undefined || Token === (stored.token ?? wait?.token) ? stored : undefined;
};

/** Why an answer would have no effect; `undefined` if it is accepted. */
const refusalOf = (
  { Token, Result, Hook }: HookParams,
  { group, member }: HookTarget,
  wait: HookWait | undefined,
  now: Instant,
): string | undefined => {
  if (Token !== undefined && wait?.token !== Token) return NO_HOOK_WAIT_TEXT;
  if (!isLiveMember(member)) return 'the instance is terminated';
  const ends = group.orders.some((order) => terminatesInstance(order) && order.instance === member.id);
  const serves = Hook === 'BeforeService' && member.everHealthy;
  if (serves) return `${Hook} is no longer pending: the instance is in service`;
  if (wait?.over !== undefined || (ends && (wait === undefined || Hook === 'BeforeService')))
    return `${Hook} is no longer pending: the instance is being terminated`;
  if (isHookWaitOpen(wait)) {
    const end = hookTimesOutAt(wait, member[HOOK_ANSWER_FIELDS[Hook]]);
    return now < end ? undefined : `it timed out at ${isoTimestamp(end)}`;
  }
  return Result === 'more' ? 'the instance is not waiting yet: there is no timeout to extend' : undefined;
};

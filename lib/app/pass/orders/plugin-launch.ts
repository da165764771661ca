import {
  InsufficientCapacityError,
  LaunchRefusedError,
  PluginError,
  ThrottledError,
} from '../../../core/base/errors.js';
import { isLiveMember, MAX_READ_LAG_MS } from '../../../core/member/instance.js';
import { ABSENT_TO_GONE_MS } from '../../../core/member/stale-reads.js';
import type { LaunchOrder, SentPluginLaunch } from '../../../core/order.js';
import type { PluginCapabilities } from '../../../core/spec/capabilities.js';
import { isInconclusiveError } from '../../health/start-command.js';
import { type PassState, saveGroupRecord } from '../pass-state.js';
import type { LaunchOrderAnswer } from './launch-answer.js';

/** For how long an unanswered launch request is sent again to a plugin that deduplicates by token. */
const RESEND_MS = 5 * 60_000;

/**
 * Sends a stored launch request to an instance plugin. The request is marked as sent before the call, so a plugin that cannot
 * deduplicate (no capability `Token`) is called at most once. If the answer is lost, a later listing finds the instance by its tag.
 */
export const sendLaunchToPlugin = async (
  state: PassState,
  order: LaunchOrder,
  capabilities: PluginCapabilities,
): Promise<LaunchOrderAnswer> => {
  const { runtime, group, invocation } = state;
  const { sent } = order;
  if (state.records.some(({ token }) => token === order.id)) return { kind: 'launched', instances: [] };
  const now = runtime.clock.now();
  const resends = capabilities.token && group.watch === 'watched' && now < (sent?.resendsUntil ?? 0);
  if (sent !== undefined && !resends) return settleUnansweredLaunch(state, order, sent);
  const request = await runtime.store.launch(group.id, order.launch);
  if (request === undefined) return openLaunchAnswer(`request ${order.launch} is not stored`);
  const marked: SentPluginLaunch = {
    ...(sent ?? { at: now, ...(capabilities.token ? { resendsUntil: now + RESEND_MS } : {}) }),
    failsAt: invocation.deadline + capabilities.provisionSeconds * 1000 + MAX_READ_LAG_MS,
    why: `${state.revision.spec.instance.plugin} has not answered`,
  };
  await markOrderSent(state, order, marked);
  try {
    const call = { token: order.id, request, count: 1, orderedAt: marked.at };
    return { kind: 'launched', instances: await runtime.instances.launch(call) };
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    // After a repeated call fails, the request stays pending, because an earlier call may still create the instance.
    if (sent !== undefined) return staysOpen(error);
    return answerToFirstCall(state, order, marked, error);
  }
};

const answerToFirstCall = async (
  state: PassState,
  order: LaunchOrder,
  marked: SentPluginLaunch,
  error: Error,
): Promise<LaunchOrderAnswer> => {
  const reason = error.message;
  if (error instanceof InsufficientCapacityError) return { kind: 'refused', reason, why: 'no-room' };
  if (error instanceof LaunchRefusedError) return { kind: 'refused', reason, why: 'refused' };
  if (error instanceof PluginError) {
    // The plugin may have failed after creating the instance. The launch counts as failed only if neither this listing nor one a
    // minute later shows it.
    const instances = await state.runtime.instances.byTokens([order.id]);
    if (instances.length > 0) return { kind: 'launched', instances, isListed: true };
    await markOrderSent(state, order, {
      at: marked.at,
      failsAt: state.runtime.clock.now() + ABSENT_TO_GONE_MS,
      why: reason,
    });
  } else
    await markOrderSent(
      state,
      order,
      error instanceof ThrottledError ? undefined : { ...marked, why: reason },
    );
  return staysOpen(error);
};

/**
 * Decides the outcome of a launch whose call may have created an instance. It stays pending while the plugin's listing omits a
 * known member, because such a listing cannot prove that no instance was created.
 */
const settleUnansweredLaunch = async (
  state: PassState,
  order: LaunchOrder,
  { failsAt, why }: SentPluginLaunch,
): Promise<LaunchOrderAnswer> => {
  const isIncomplete = state.records.some(
    (record) => isLiveMember(record) && record.absentSince !== undefined,
  );
  if (isIncomplete || state.runtime.clock.now() < failsAt) return openLaunchAnswer(why);
  const instances = await state.runtime.instances.byTokens([order.id]);
  if (instances.length > 0) return { kind: 'launched', instances, isListed: true };
  return { kind: 'refused', reason: `${why}; no instance has appeared`, why: 'refused' };
};

const openLaunchAnswer = (reason: string): LaunchOrderAnswer => ({ kind: 'open', reason, throttled: false });

const staysOpen = (error: Error): LaunchOrderAnswer => {
  const isRefusal = error instanceof InsufficientCapacityError || error instanceof LaunchRefusedError;
  if (!isRefusal && !isInconclusiveError(error)) throw error;
  // Throttling is not reported to the pass, which would then skip its other actions and make a rollout step again at once. The
  // launch request's own timer backs off instead.
  return openLaunchAnswer(error.message);
};

const markOrderSent = (
  state: PassState,
  { id }: LaunchOrder,
  sent: SentPluginLaunch | undefined,
): Promise<void> => {
  const orders = state.group.orders.map((order) => {
    if (order.id !== id || order.kind !== 'launch') return order;
    const { sent: _, ...unsent } = order;
    return sent === undefined ? unsent : { ...unsent, sent };
  });
  return saveGroupRecord(state, { orders }, false);
};

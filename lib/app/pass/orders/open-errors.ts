import type { OrderId } from '../../../core/base/ids.js';
import type { StatusReport } from '../../../core/group/group-status.js';
import type { Cause } from '../../../core/problem/cause.js';
import { truncateText } from '../../../core/text/issue-path.js';
import type { PassState } from '../pass-state.js';

const MAX_OPEN_ERROR_LENGTH = 300;
const CALL_BY_ORDER_KIND = {
  launch: 'ec2:RunInstances',
  start: 'ec2:StartInstances',
  terminate: 'ec2:TerminateInstances',
  volume: 'ec2:CreateVolume',
};

/**
 * Logs the provider's error that leaves a request (order) pending, and keeps it for this reconcile pass's status. It is not stored
 * with the request, because each pass sends the request again and gets a current error.
 */
export const recordPendingOrderError = (
  state: PassState,
  order: OrderId,
  action: keyof typeof CALL_BY_ORDER_KIND,
  error: string,
): void => {
  state.runtime.log.warn(`${action} order stays open`, { group: state.group.id, order, error });
  const text = `a ${action} order is open and will be sent again: ${truncateText(error, MAX_OPEN_ERROR_LENGTH)}`;
  state.openErrors = new Map(state.openErrors).set(order, { text, call: CALL_BY_ORDER_KIND[action] });
};

/**
 * Returns the status's reasons with an added line about the requests that a provider error keeps pending. That line comes first,
 * because short views show only one.
 */
export const prependPendingOrderErrors = (
  { group, openErrors }: Pick<PassState, 'group' | 'openErrors'>,
  { reasons, reasonTags = [] }: StatusReport,
): Partial<StatusReport> => {
  const open = [...group.orders, ...(group.volumeOrders ?? [])];
  const [first, ...others] = open.flatMap(({ id }) => openErrors?.get(id) ?? []);
  if (first === undefined) return {};
  const more = others.length === 0 ? '' : `; ${others.length} more like it`;
  return { reasons: [`${first.text}${more}`, ...reasons], reasonTags: [{ kind: 'other' }, ...reasonTags] };
};

/** Returns the cause to report when the group's launches or terminations stay pending because their AWS calls fail. */
export const causeOfFailingOrderCalls = ({ openErrors }: Pick<PassState, 'openErrors'>): Cause | undefined =>
  openErrors && {
    kind: 'unknown',
    calls: [...new Set([...openErrors.values()].map(({ call }) => call))].join(' '),
  };

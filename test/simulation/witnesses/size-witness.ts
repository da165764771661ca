import { parseDuration } from '../../../lib/core/base/duration.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { isRolloutRunning } from '../../../lib/core/rollout.js';
import { currentInvocation } from '../../../lib/local/lambda/invocation.js';
import type { GroupStore } from '../../../lib/ports/group-store.js';
import type { QueueDepthReader } from '../../../lib/ports/queues.js';
import type { MemoryTable } from '../../support/memory-store.js';
import { limitsAbout, propertiesOf, type SizeLimits, soonMinOf, within } from './budget.js';
import type { Checks } from './checks.js';
import { followsSignals, witnessResizes } from './signal-witness.js';
import type { Signals } from './signals.js';
import type { Trouble } from './trouble.js';
import { SKEW_MS } from './trouble.js';

export interface SizeWitnessParts extends Checks {
  readonly stack: string;
  readonly signals: Signals;
  readonly trouble: Trouble;
  readonly messagesIn: (queueUrl: string) => number;
  readonly now: () => number;
}

export interface SizeWitness {
  readonly watchQueues: (queues: QueueDepthReader) => QueueDepthReader;
  readonly watchStore: (store: GroupStore, table: MemoryTable) => GroupStore;
}

/** The true length of a queue when it was read; `undefined` when the read got no answer. */
interface Reading {
  readonly at: number;
  readonly messages: number | undefined;
}

/** No reading of the period exceeded `most`, including the one that was in force at its start. */
const wereEnough = (all: readonly Reading[], most: number, since: number): boolean => {
  const first = all.findLastIndex(({ at }) => at <= since + SKEW_MS);
  return first >= 0 && all.slice(first).every(({ messages = Number.NaN }) => messages <= most);
};

const isLeaving = (group: GroupRecord | undefined, instance: string): boolean =>
  group?.orders.some((order) => 'context' in order && order.instance === instance) ?? false;

/** Checks sizes that follow a load against the readings of that load. */
export const witnessSizes = (parts: SizeWitnessParts): SizeWitness => {
  const { stack, messagesIn, now, check } = parts;
  const checkResize = witnessResizes(parts);
  const invocation = () => currentInvocation()?.requestId ?? '';
  /** The last reading of each invocation. */
  const readings = new Map<string, Reading>();
  /** The readings that a pass has acted on, for each group, oldest first. */
  const known = new Map<string, Reading[]>();

  const isHeldAt = ({ held }: GroupRecord, size: number, limits: readonly SizeLimits[]): boolean =>
    held !== undefined &&
    now() < held.until + SKEW_MS &&
    limits.some((limit) => size === within(held.size, limit));

  /** The largest size that each group has had. */
  const largest = new Map<string, number>();
  /** Groups whose last change of size was forced by a lower `Max`. */
  const capped = new Set<string>();
  /** When a rollout last chose a member of each group for replacement. */
  const replacedAt = new Map<string, number>();
  const remember = (group: string): readonly Reading[] => {
    const all = known.get(group) ?? [];
    known.set(group, all);
    const reading = readings.get(invocation());
    if (reading !== undefined && all.at(-1) !== reading) all.push(reading);
    return all;
  };

  const checkSize = (table: MemoryTable, before: GroupRecord, after: GroupRecord): void => {
    const properties = propertiesOf(table, before);
    const limits = limitsAbout(properties, now());
    const { Scaling, Allocation } = Object(properties);
    if (
      (Scaling?.Track ?? Scaling?.Rules) === undefined ||
      Scaling.Short !== undefined ||
      limits === undefined
    )
      return;
    const all = remember(before.id);
    const [was, is] = [before.scaled?.size ?? Allocation.Size, after.scaled?.size];
    if (is === undefined || is === was) return;
    largest.set(before.id, Math.max(was, largest.get(before.id) ?? 0));
    const what = `${stack} "${before.id}": from ${was} to ${is}, ${after.scaled?.because}`;
    check(
      'limits',
      limits.some(({ min, max }) => min <= is && is <= max),
      () => what,
    );
    const isKept =
      is >= Math.min(before.scaled?.size ?? 0, soonMinOf(properties)) || isHeldAt(before, is, limits);
    check('limits', isKept, () => `${what}; a schedule needs them again`);
    const wasCapped = capped.delete(before.id);
    if (is < was && limits.some(({ max }) => is === max)) capped.add(before.id);
    if (limits.some((limit) => is === within(was, limit)) || isHeldAt(before, is, limits)) return;
    if (followsSignals(properties)) {
      checkResize({ properties, before, was, is, wasCapped, largest: largest.get(before.id) ?? 0, what });
      return;
    }
    const [{ PerInstance }] = Scaling.Track;
    const After = parseDuration(Scaling.ScaleIn.After) ?? Number.NaN;
    const messages = readings.get(invocation())?.messages;
    if (is > was) {
      const needed = Math.ceil((messages ?? 0) / PerInstance);
      // A swinging load returns to its earlier size, and a climbing one gets a fifth more, but only when it needs more instances than exist.
      const most = Math.max(needed, Math.ceil(was * 1.2), largest.get(before.id) ?? 0);
      const isNeeded = limits.some((limit) => within(needed, limit) > was && within(needed, limit) <= is);
      check('growth', isNeeded && is <= most, () => `${what}; ${messages} there`);
      return;
    }
    check('unread', messages !== undefined, () => what);
    if (messages === undefined) return;
    const isReplacing =
      isRolloutRunning(before.rollout) && (replacedAt.get(before.id) ?? 0) > now() - After + 2 * SKEW_MS;
    const mayShrink = Scaling.ScaleIn.Enabled !== false && !isReplacing;
    check(
      'reset',
      mayShrink && wereEnough(all, is * PerInstance, now() - After),
      () => `${what}; read: ${JSON.stringify(all.slice(-5))}`,
    );
  };

  return {
    watchQueues: (queues) => ({
      messages: async (url) => {
        const asked = invocation();
        readings.set(asked, { at: now(), messages: undefined });
        const answer = await queues.messages(url);
        readings.set(asked, { at: now(), messages: messagesIn(url) });
        return answer;
      },
    }),
    watchStore: (store, table) => ({
      ...store,
      update: async (id, change, guard) => {
        const before = table.groups.get(id);
        const after = await store.update(id, change, guard);
        for (const order of after.orders)
          if ('context' in order && order.context === 'rolling_update' && !isLeaving(before, order.instance))
            replacedAt.set(id, Math.max(order.at, replacedAt.get(id) ?? 0));
        if (before !== undefined && (change.scaled !== undefined || change.status !== undefined))
          checkSize(table, before, after);
        return after;
      },
    }),
  };
};
